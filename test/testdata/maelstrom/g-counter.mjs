#!/usr/bin/env node
// Keeps the counter in seq-kv. Bug: `no-cas` overwrites concurrent additions.
import { node, on, rpc } from '../../../examples/maelstrom/node.mjs';

const key = 'counter';
let reads = 0;

/** Handles the error with this code by returning `fallback`. */
const except = (code, fallback) => (error) => (error.code === code ? fallback : Promise.reject(error));
const read = async () => (await rpc('seq-kv', { type: 'read', key }).catch(except(20, { value: 0 }))).value;

on('add', async ({ delta }) => {
  for (;;) {
    const from = await read();
    const update =
      process.argv[2] === 'no-cas'
        ? { type: 'write', key, value: from + delta }
        : { type: 'cas', key, from, to: from + delta, create_if_not_exists: true };
    if (await rpc('seq-kv', update).catch(except(22, false))) return;
  }
});

on('read', async () => {
  // A write that changes the store moves this node to its newest state.
  await rpc('seq-kv', { type: 'write', key: node.id, value: ++reads });
  return { value: await read() };
});
