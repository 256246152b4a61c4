#!/usr/bin/env node
// A totally available store of lists and registers. The argument selects a legal variant or a bug.
import { node, on, rpc } from '../../../examples/maelstrom/node.mjs';

const variant = process.argv[2];
const values = new Map();
const stamps = new Map();
const received = new Set();
let clock = 0;

const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

function apply([f, key, value], stamp) {
  if (f === 'r') return [f, key, values.get(key) ?? null];
  if (variant !== 'last-write-wins' || stamp >= (stamps.get(key) ?? 0)) {
    values.set(key, f === 'w' ? value : [...(values.get(key) ?? []), value]);
    stamps.set(key, stamp);
  }
  return [f, key, value];
}

function replicate(peer, body) {
  rpc(peer, body).catch(() => variant === 'last-write-wins' && replicate(peer, body));
}

on('replicate', ({ writes, stamp }) => {
  clock = Math.max(clock, Math.floor(stamp / 100));
  if (!received.has(stamp)) for (const write of writes) apply(write, stamp);
  received.add(stamp);
});

on('txn', async ({ txn }) => {
  const stamp = 100 * ++clock + node.ids.indexOf(node.id);
  const writes = txn.filter(([f]) => f !== 'r');
  const steps = [];
  for (const step of txn) {
    steps.push(apply(step, stamp));
    if (variant === 'interleaved' && writes.length === txn.length) await sleep(20);
  }
  if (writes.length > 0) for (const peer of node.peers) replicate(peer, { type: 'replicate', writes, stamp });
  if (variant === 'drops-writes') return { txn: steps.filter(([f]) => f === 'r') };
  if (variant === 'string-keys') return { txn: steps.map(([f, key, value]) => [f, String(key), value]) };
  if (variant === 'alters-writes') return { txn: steps.map(([f, key, value]) => [f, key, f === 'r' ? value : 0]) };
  return { txn: steps };
});
