import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runOnRealNode, simulateProgram } from './run-program.ts';

/** Each program prints events, their order and error codes, and nothing that may differ between two real runs. */
const directory = join(import.meta.dirname, 'programs');
const programs = readdirSync(directory).filter((name) => /\.[cm]?[jt]s$/.test(name));

test.each(programs)('%s behaves as on real Node', async (name) => {
  const file = join(directory, name);
  const real = await runOnRealNode(file);
  expect(real.lines.length).toBeGreaterThan(0);
  for (const seed of [1, 2, 3]) expect(await simulateProgram(file, seed), `seed ${seed}`).toEqual(real);
});
