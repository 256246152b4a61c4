import { expect, test } from 'vitest';
import { scratchDirectory } from '../traced.ts';
import { runOnArm64 } from './machine.ts';

/** The others need compilers, loop devices or clusters with deadlines. */
const names = 'attributes clock disk durability languages preallocated sockets sync-errors transparency'.split(' ');

test("the tracer's tests pass on an arm64 kernel", { timeout: 3_600_000 }, async ({ signal }) => {
  const files = names.map((name) => `tracer/${name}.slow`).join(' ');
  const vitest =
    'node node_modules/vitest/vitest.mjs run --config test/harness/environments/tracer/arm64/vitest.config.ts';
  const output = await runOnArm64(`uname -m; CLOCK_PROGRAMS=/built ${vitest} ${files}`, scratchDirectory(), signal);
  expect(output, output).toMatch(new RegExp(`aarch64.*Test Files +${names.length} passed.*exit code 0`, 's'));
});
