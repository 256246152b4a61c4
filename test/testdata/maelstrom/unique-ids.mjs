#!/usr/bin/env node
// Bug: `counter-only` leaves the node's name out of its ids.
import { node, on } from '../../../examples/maelstrom/node.mjs';

let count = 0;

on('generate', () => ({ id: process.argv[2] === 'counter-only' ? count++ : [node.id, count++] }));
