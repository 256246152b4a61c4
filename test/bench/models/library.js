/**
 * `node library.js CHECKERS MODEL FILE`: checks a file with the library at the path `CHECKERS`, and prints the
 * verdict. In TypeScript, it would add the time and memory of Node's type stripper.
 */
import { readFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';

const [checkers, model, file] = process.argv.slice(2);
const library = await import(pathToFileURL(checkers).href);

const checker = checkerOf(model);
const limits = { timeMs: 60_000, memoryBytes: 2 ** 32, now: () => performance.now() };
const verdict = checker?.check(library.readHistory(readFileSync(file)).history, limits).verdict.kind;
console.log(JSON.stringify({ verdict: verdict ?? 'not exported' }));

function checkerOf(name) {
  if (library.models.has(name)) return library.linearizable(name);
  if (name === 'list-append' || name === 'rw-register') return library.isolated(name);
  if (name === 'definite-hold') return library.definiteHoldOverlap();
  return library[name.replace(/-(.)/g, (_, letter) => letter.toUpperCase())]?.();
}
