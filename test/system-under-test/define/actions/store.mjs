// A log-structured store with two files. With `drop-tombstones`, compacting the newer file drops its tombstones,
// although the older file may still hold their keys.
import { appendFileSync, existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';

const [host, port, directory, compaction] = process.argv.slice(2);
const older = `${directory}/older`;
const newer = `${directory}/newer`;
const lineOf = (entry) => `${JSON.stringify(entry)}\n`;
const entriesIn = (path) =>
  existsSync(path)
    ? readFileSync(path, 'utf8')
        .split('\n')
        .slice(0, -1)
        .map((line) => JSON.parse(line))
    : [];
const load = () => new Map([...entriesIn(older), ...entriesIn(newer)]);
let values = load();

function put(key, value) {
  appendFileSync(newer, lineOf([key, value]));
  values.set(key, value);
  return true;
}

function compact() {
  const latest = [...new Map(entriesIn(newer))];
  const kept = compaction === 'drop-tombstones' ? latest.filter(([, value]) => value !== null) : latest;
  writeFileSync(`${older}.next`, [...entriesIn(older), ...kept].map(lineOf).join(''));
  renameSync(`${older}.next`, older);
  writeFileSync(newer, '');
  values = load();
  return kept.length;
}

const routes = {
  '/v1/read': ({ key }) => values.get(key) ?? null,
  '/v1/write': ({ key, value }) => put(key, value) && null,
  '/v1/delete': ({ key }) => put(key, null),
  '/compact': compact,
};

createServer(async (request, response) => {
  const route = routes[request.url];
  const body = await json(request).catch(() => undefined);
  if (route === undefined || body === undefined) return response.writeHead(404).end();
  response.setHeader('content-type', 'application/json').end(JSON.stringify({ ok: true, value: route(body) }));
}).listen(Number(port), host);
