import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { rolldown } from 'rolldown';
import { afterAll, expect, test } from 'vitest';
import { temporaryStore } from '../../../support/command-line.ts';
import { needsNode20, node20 } from '../../../support/oldest-node.ts';
import { runOnRealNode } from './run-program.ts';

const directory = join(import.meta.dirname, 'programs');
const output = temporaryStore();
afterAll(output.remove);

test('on the oldest supported Node, every contract program behaves as it does there', async (context) => {
  needsNode20(context);
  const input = join(import.meta.dirname, 'simulate-programs.ts');
  const file = join(output.path, 'simulate.mjs');
  const bundle = await rolldown({ input, platform: 'node', transform: { target: 'node20' } });
  await bundle.write({ file, format: 'esm', codeSplitting: false });
  const programs = readdirSync(directory)
    .filter((name) => /\.[cm]?[jt]s$/.test(name))
    .map((name) => join(directory, name));
  const simulated = JSON.parse((await execa(node20!, [file, ...programs])).stdout);
  for (const [at, program] of programs.entries()) {
    // Node 20 itself cannot run TypeScript.
    const real = await runOnRealNode(program, program.endsWith('ts') ? process.execPath : node20!);
    expect(simulated[at], program).toEqual(real);
  }
});
