#!/usr/bin/env node
// Forwards each new message to the node's neighbors, and retries until they acknowledge it.
// With the argument `no-retries` it sends each message once, so a partition loses messages.
import { node, on, rpc } from './node.mjs';

const retries = !process.argv.includes('no-retries');
const messages = new Set();
let neighbors = [];

function forward(neighbor, message) {
  rpc(neighbor, { type: 'broadcast', message }).catch(() => {
    if (retries) forward(neighbor, message);
  });
}

on('topology', ({ topology }) => {
  neighbors = topology[node.id];
});

on('broadcast', ({ message }, sender) => {
  if (messages.has(message)) return;
  messages.add(message);
  for (const neighbor of neighbors) if (neighbor !== sender) forward(neighbor, message);
});

on('read', () => ({ messages: [...messages] }));
