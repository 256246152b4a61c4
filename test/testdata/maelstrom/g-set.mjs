#!/usr/bin/env node
// Bugs: `deaf-n2` makes n2 ignore its peers; `strings` returns the elements as strings.
// `repeats` returns every element twice, which is allowed.
import { node, on, send } from '../../../examples/maelstrom/node.mjs';

const bug = process.argv[2];
const elements = new Set();

on('add', ({ element }) => void elements.add(element));

// An empty set reads as null, as in Go.
on('read', () => {
  const all = bug === 'repeats' ? [...elements, ...elements] : [...elements];
  return { value: all.length === 0 ? null : all.map(bug === 'strings' ? String : Number) };
});

on('merge', ({ all }) => {
  if (bug !== 'deaf-n2' || node.id !== 'n2') for (const element of all) elements.add(element);
});

setInterval(() => {
  for (const peer of node.peers) send(peer, { type: 'merge', all: [...elements] });
}, 500);
