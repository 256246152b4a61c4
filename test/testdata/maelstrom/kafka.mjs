#!/usr/bin/env node
// Logs that n0 keeps for all nodes. The argument selects a legal variant or a bug.
import { node, on, rpc } from '../../../examples/maelstrom/node.mjs';

const variant = process.argv[2];
const logs = {};
const committed = {};

const atOwner = (type, handler) =>
  on(type, async (body) => {
    if (node.id === node.ids[0] || variant === 'unshared') return handler(body);
    const { in_reply_to: _, ...reply } = await rpc(node.ids[0], body);
    return reply;
  });

atOwner('send', ({ key, msg }) => {
  logs[key] ??= [];
  const offset = variant === 'sparse' ? 10 * logs[key].length + 1 : logs[key].length;
  logs[key].push([offset, msg]);
  return { offset };
});

function recordsFrom(key, from) {
  const records = (logs[key] ?? []).filter(([offset]) => offset >= from);
  if (variant === 'sparse') return records.length === 0 ? null : records.slice(0, 1);
  if (variant === 'lagging') return performance.now() < 8000 ? [] : records;
  if (variant === 'hides-last') return records.slice(0, -1);
  if (variant === 'exclusive') return records.slice(1);
  return variant === 'ignores-offset' ? (logs[key] ?? []) : records;
}

atOwner('poll', ({ offsets }) => ({
  msgs: Object.fromEntries(Object.entries(offsets).map(([key, from]) => [key, recordsFrom(key, from)])),
}));

atOwner('commit_offsets', ({ offsets }) => void Object.assign(committed, offsets));

atOwner('list_committed_offsets', ({ keys }) => ({
  offsets: Object.fromEntries(keys.map((key) => [key, variant === 'lists-end' ? logs[key]?.length : committed[key]])),
}));
