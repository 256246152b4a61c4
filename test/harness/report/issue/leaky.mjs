// A store that returns values that were never written, and leaks its secrets.
import { appendFileSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';

const config = readFileSync(process.argv[2], 'utf8');
const { port, directory, key } = JSON.parse(config);
console.log('leaky version 1.2.3');
console.log(process.argv.join(' '), process.env.LICENSE, config, readFileSync(key, 'utf8'));

createServer((request, response) => {
  const echo = Object.values(request.headers).join(' ');
  console.log(request.method, request.url, echo);
  appendFileSync(join(directory, 'journal'), `${echo}\n`);
  response.end(JSON.stringify(request.url === '/init' ? { issued: 'planted-by-init' } : { value: -1, echo }));
}).listen(Number(port), '127.0.0.1');
