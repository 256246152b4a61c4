/** A correct store that shuts down after a failed write, but only seven seconds after its disk has space again. */
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';

const [host, port, directory] = process.argv.slice(2);
const file = `${directory}/sets.json`;
const sets = existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : {};

function save() {
  try {
    writeFileSync(`${file}.tmp`, JSON.stringify(sets), { flush: true });
    renameSync(`${file}.tmp`, file);
    return true;
  } catch {
    return false;
  }
}

const server = createServer(async (request, response) => {
  const [, key, element] = request.url.split('/');
  if (element === undefined) return response.end(JSON.stringify(sets[key] ?? []));
  sets[key] = [...(sets[key] ?? []), Number(element)];
  if (save()) return response.end();
  server.close().closeAllConnections();
  while (!save()) await sleep(50);
  await sleep(7000);
  console.error('fatal: no space left on device');
  process.exit(1);
}).listen(Number(port), host);
