// A key-value store that saves all its keys in one file.
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout } from 'node:timers/promises';

const [host, port, directory, mode] = process.argv.slice(2);
const file = `${directory}/keys.json`;
const saved = existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : [];
const keys = new Map(mode.startsWith('keeps-') ? saved.slice(-Number(mode.slice('keeps-'.length))) : saved);

createServer(async (request, response) => {
  if (mode === 'slow' && /\d$/.test(request.url)) await setTimeout(1200);
  if (request.method === 'GET') return response.end(keys.get(request.url) ?? 'null');
  keys.set(request.url, await text(request));
  writeFileSync(`${file}.new`, JSON.stringify([...keys]), { flush: true });
  renameSync(`${file}.new`, file);
  response.end();
}).listen(Number(port), host);
