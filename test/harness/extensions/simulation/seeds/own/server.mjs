// A register store on one node. Each flag plants a defect.
import { execSync } from 'node:child_process';
import { createServer } from 'node:http';

const [port, flag] = process.argv.slice(2);
const values = new Map();
let writes = 0;

createServer((request, response) => {
  const { key, value } = Object.fromEntries(new URL(request.url, 'http://node').searchParams);
  if (value !== undefined) {
    writes++;
    if (flag === 'spawns') execSync('true');
    if (flag === 'crashes' && writes === 3) throw new Error('the third write');
    if (flag !== 'forgets' || writes % 3 !== 0) values.set(key, Number(value));
  }
  response.end(JSON.stringify(values.get(key) ?? null));
}).listen(Number(port), '127.0.0.1');
