// The nodes share their values through the parent directory. One that has lost its journal accepts a write, and then stops
// permanently.
import { appendFileSync, existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';

const [host, port, directory] = process.argv.slice(2);
const isWiped = existsSync(`${directory}.started`) && !existsSync(`${directory}/journal`);
if (existsSync(`${directory}/stopped`)) process.exit(1);
writeFileSync(`${directory}.started`, '');

createServer((request, response) => {
  const [, key, value] = request.url.split('/');
  const shared = `${directory}/../key-${key}`;
  if (value === undefined) return response.end(existsSync(shared) ? readFileSync(shared) : 'null');
  appendFileSync(`${directory}/journal`, `${key} ${value}\n`);
  writeFileSync(`${directory}.new`, value);
  renameSync(`${directory}.new`, shared);
  if (!isWiped) return response.end();
  writeFileSync(`${directory}/stopped`, '');
  console.error('fatal: the journal was truncated');
  response.end(() => process.exit(1));
}).listen(Number(port), host);
