#!/usr/bin/env node
// Gossips each node's subtotal with a version. Bug: `max` keeps the larger subtotal, which loses subtractions.
import { node, on, send } from '../../../examples/maelstrom/node.mjs';

const order = process.argv[2] === 'max' ? 'sum' : 'version';
const own = { sum: 0, version: 0 };
const others = new Map();

on('add', ({ delta }) => {
  own.sum += delta;
  own.version++;
});

on('read', () => ({ value: [...others.values()].reduce((total, { sum }) => total + sum, own.sum) }));

on('merge', (subtotal, sender) => {
  if (subtotal[order] > (others.get(sender)?.[order] ?? 0)) others.set(sender, subtotal);
});

setInterval(() => {
  for (const peer of node.peers) send(peer, { type: 'merge', ...own });
}, 500);
