#!/usr/bin/env node
// Bugs: `deaf-n2` makes n2 ignore its peers; `strings` returns the elements as strings.
import { node, on, send } from '../../../examples/maelstrom/node.mjs';

const bug = process.argv[2];
const elements = new Set();

on('add', ({ element }) => void elements.add(element));

// An empty set reads as null, as in Go.
on('read', () => ({ value: elements.size === 0 ? null : Array.from(elements, bug === 'strings' ? String : Number) }));

on('merge', ({ all }) => {
  if (bug !== 'deaf-n2' || node.id !== 'n2') for (const element of all) elements.add(element);
});

setInterval(() => {
  for (const peer of node.peers) send(peer, { type: 'merge', all: [...elements] });
}, 500);
