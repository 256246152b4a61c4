// Registers and sets on a library that offers only a replicated log. Reads go through the log like all else, so they are
// linearizable if every node commits the same commands in the same order.
import { randomUUID } from 'node:crypto';

/**
 * @typedef {import('./gateway.mjs').Json} Json
 * @typedef {import('./gateway.mjs').Asked} Asked
 * @typedef {{ id: string, name: keyof typeof operations, asked: Asked }} Command
 */

const patienceMs = 5000;
/** @type {Map<string, Json>} */
const values = new Map();
/** @type {Map<string, (result: Json) => void>} */
const waiting = new Map();
const applied = new Set();

/** @param {Asked} asked */
const read = ({ key }) => values.get(key) ?? null;
/** @param {Asked} asked */
const elements = (asked) => /** @type {Json[]} */ (read(asked) ?? []);

/** @type {(key: string, value: Json) => null} */
function write(key, value) {
  values.set(key, value);
  return null;
}

/** @satisfies {Record<string, (asked: Asked) => Json>} */
const operations = {
  read,
  elements,
  write: ({ key, value }) => write(key, value),
  cas(asked) {
    if (read(asked) !== asked.from) return false;
    write(asked.key, asked.to);
    return true;
  },
  append: (asked) => write(asked.key, [...elements(asked), asked.value]),
};

/**
 * For every command that the library reports as committed. One that it reports twice is applied once.
 *
 * @param {Command} command
 */
export function apply({ id, name, asked }) {
  if (applied.has(id)) return;
  applied.add(id);
  const result = operations[name](asked);
  waiting.get(id)?.(result);
}

/**
 * Each answers when this node applies its command.
 *
 * @param {(command: Command) => Promise<unknown>} propose
 * @returns {import('./gateway.mjs').Routes}
 */
export function routesThrough(propose) {
  /** @type {(name: Command['name'], asked: Asked) => Promise<Json>} */
  function perform(name, asked) {
    const id = randomUUID();
    return new Promise((resolve, reject) => {
      waiting.set(id, resolve);
      setTimeout(reject, patienceMs, new Error('the command was not committed in time'));
      propose({ id, name, asked }).catch(reject);
    }).finally(() => waiting.delete(id));
  }
  const names = /** @type {Command['name'][]} */ (Object.keys(operations));
  return Object.fromEntries(names.map((name) => [name, (asked) => perform(name, asked)]));
}
