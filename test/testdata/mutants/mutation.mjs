// The rules by which a mutant differs from a correct server. Each call of `when`, `step` and `stored`, and each entry of
// `writes`, is a site; MUTANT names a rule and one site.
import { appendFileSync, closeSync, existsSync, fsyncSync, openSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

const [host, port, directory, mutant] = process.argv.slice(2);
const splitMs = 5;
/** One of this many requests is applied again, a little later, as by a proxy that retries. */
const repeatInterval = 10;
const repeatMs = 20;

/** drop: the condition always holds. never: it never does. */
export const when = (site, holds) => mutant === `drop-${site}` || (holds && mutant !== `never-${site}`);

/** split: other requests may run before the rest of this one. */
export const step = (site, rest) => (mutant === `split-${site}` ? sleep(splitMs).then(rest) : rest());

/** forget: the map is empty after a restart. Setting a key to undefined deletes it. */
export function stored(site) {
  const path = `${directory}/${site}`;
  const lines = existsSync(path) && mutant !== `forget-${site}` ? readFileSync(path, 'utf8').split('\n') : [];
  const map = new Map(lines.slice(0, -1).map((line) => Object.values(JSON.parse(line))));
  const file = openSync(path, 'a');
  const parent = openSync(directory, 'r');
  fsyncSync(parent);
  closeSync(parent);
  return {
    get: (key) => map.get(key),
    set(key, value) {
      appendFileSync(file, `${JSON.stringify({ key, value })}\n`);
      fsyncSync(file);
      map.set(key, value);
    },
  };
}

/** twice: some requests of one kind are applied again. */
export function serve({ reads = {}, writes }) {
  let count = 0;
  createServer(async (request, response) => {
    const name = request.url.slice(1);
    const body = await json(request).catch(() => undefined);
    const handle = reads[name] ?? writes[name];
    if (handle === undefined || body === undefined) return response.end('{}');
    if (mutant === `twice-${name}` && count++ % repeatInterval === 0) setTimeout(() => handle(body), repeatMs);
    response.end(JSON.stringify({ value: (await handle(body)) ?? null }));
  }).listen(Number(port), host);
}
