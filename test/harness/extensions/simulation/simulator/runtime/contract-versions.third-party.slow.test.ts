import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { rolldown } from 'rolldown';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { temporaryStore } from '../../../../../support/command-line.ts';
import { needsNode20, oldestNode } from '../../../../../support/oldest-node.ts';
import { runOnRealNode } from './run-program.ts';

const directory = join(import.meta.dirname, 'programs');
const output = temporaryStore();
afterAll(output.remove);

const file = join(output.path, 'simulate.mjs');
beforeAll(async () => {
  const input = join(import.meta.dirname, 'simulate-programs.ts');
  const bundle = await rolldown({ input, platform: 'node', transform: { target: 'node20' } });
  await bundle.write({ file, format: 'esm', codeSplitting: false });
});

const versions = [20, 22, 26];

test.for(versions)('on Node %i, the contract holds and every API is classified', async (major, context) => {
  if (major === 20) needsNode20(context);
  const node = oldestNode(major) ?? context.skip(`there is no Node ${major} on the PATH`);
  const programs = readdirSync(directory)
    .filter((name) => /\.[cm]?[jt]s$/.test(name))
    .map((name) => join(directory, name));
  const { results, apis } = JSON.parse((await execa(node, [file, ...programs])).stdout);
  expect.soft(apis.problems).toEqual([]);
  for (const [at, program] of programs.entries()) {
    // Node 20 itself cannot run TypeScript.
    const real = await runOnRealNode(program, program.endsWith('ts') ? process.execPath : node);
    expect.soft(results[at], program).toEqual(real);
  }
});
