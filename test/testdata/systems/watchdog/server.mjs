// Sets in memory. `watchdog` exits once its clock is far ahead of the real time, which it learns from a new file.
import { statSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';

const [port, directory, defect] = process.argv.slice(2);
const sets = new Map();
let additions = 0;

function aheadMs() {
  const nowMs = Date.now();
  writeFileSync(`${directory}/probe`, 'x');
  return nowMs - statSync(`${directory}/probe`).mtimeMs;
}

createServer((request, response) => {
  const [, key, value] = request.url.split('/');
  const items = sets.get(key) ?? [];
  if (request.method === 'PUT') {
    const isDue = ++additions >= 5;
    if (isDue && (defect === 'crash' || (defect === 'watchdog' && aheadMs() > 100))) process.exit(1);
    if (!isDue || defect !== 'loss') sets.set(key, [...items, Number(value)]);
  }
  response.end(JSON.stringify(items));
}).listen(Number(port), '127.0.0.1');
