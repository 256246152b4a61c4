#!/usr/bin/env node
// Bug: `upper-case` alters the text.
import { on } from '../../../examples/maelstrom/node.mjs';

on('echo', ({ echo }) => ({ echo: process.argv[2] === 'upper-case' ? echo.toUpperCase() : echo }));
