import { writeFileSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { expect, test } from 'vitest';
import { checksOfRun } from '../../../harness/cli/check/run-checks.ts';
import { simulatedRun } from '../../../harness/extensions/simulation/seeds/one-run.ts';
import { commandOf, defaults, plan, type RunRequest } from '../../../harness/run/plan.ts';
import { writeRunRecord } from '../../../harness/store/layout.ts';
import { workloadNamed } from '../../../harness/workloads/catalogue.ts';
import { fitToSystem } from '../../../harness/workloads/fit-to-system.ts';
import { list, without } from '../../../harness/workloads/generator/combinators.ts';
import type { Context, Generator } from '../../../harness/workloads/generator/generator.ts';
import { raftKv } from '../../../system-under-test/reference/raft-kv/system.ts';
import { scratchDirectory } from '../../system-under-test/kit/world/scratch.ts';
import { sampleRun } from '../store/sample-run.ts';

const file = 'test/testdata/workloads/few-registers.ts';
const request: RunRequest = {
  ...defaults,
  workload: file,
  environment: 'simulated',
  nodes: 3,
  timeLimit: '4s',
  seed: 1,
  bugs: [],
  options: {},
};

test('a run loads its workload from a module, omits unsupported operations, and is reproduced by its command', async () => {
  const { record, verdict, history } = await simulatedRun(request);
  expect(verdict.verdict).toBe('pass');
  expect(Object.keys(record.operations.load!).sort()).toEqual(['read', 'write']);
  expect(history).not.toContain('swap');
  expect(record).toMatchObject({ workload: 'few-registers', workloadFile: file });
  expect(commandOf(plan(request)).join(' ')).toContain(`--workload ${file}`);
});

test.each([
  ['nothing', 'export default undefined;', /its default export needs a 'name'/],
  ['no operations', "export default { name: 'x' };", /needs 'operations'/],
  ['no load', "export default { name: 'x', operations: ['read'] };", /needs a function 'load'/],
  ['no checkers', "export default { name: 'x', operations: ['read'], load() {} };", /needs a function 'checkers'/],
  [
    'only optional operations',
    "export default { name: 'x', operations: ['read'], optional: ['read'], load() {}, checkers() {} };",
    /needs an operation that is not 'optional'/,
  ],
  ['a syntax error', 'export default {', /workload file .*x\.mjs: /],
])('a module with %s is refused with the reason', (_, source, why) => {
  const path = join(scratchDirectory(), 'x.mjs');
  writeFileSync(path, source);
  expect(() => workloadNamed(path)).toThrow(why);
});

test('a stored run is rechecked with the module, and reports when the module is missing', async () => {
  const directory = scratchDirectory();
  const store = async (workloadFile: string): Promise<string> => {
    await writeRunRecord(directory, sampleRun({ workload: 'few-registers', workloadFile }));
    return join(directory, 'history.jsonl');
  };
  const questions = await checksOfRun(await store(relative(directory, resolve(file))));
  expect(questions).toContainEqual(expect.objectContaining({ kind: 'linearizable' }));
  await expect(checksOfRun(await store('gone.ts'))).rejects.toThrow(/its file .*gone\.ts is missing/);
});

test('the register workload requires reads but not compare-and-set', () => {
  const { cas: _, ...withoutCas } = raftKv.operations;
  const { read: __, ...withoutRead } = raftKv.operations;
  expect(fitToSystem({ ...raftKv, operations: withoutCas }, workloadNamed('register')).operations).toEqual([
    'read',
    'write',
  ]);
  expect(() => fitToSystem({ ...raftKv, operations: withoutRead }, workloadNamed('register'))).toThrow(
    /does not support 'read'/,
  );
});

test('a dropped operation fails immediately, so that the generator continues', () => {
  const updates: string[] = [];
  const operations = ['a', 'b', 'a', 'c'].map((f) => ({ f }));
  const listening = (inner: Generator): Generator => ({
    next(context) {
      const next = inner.next(context);
      return next.kind === 'done' ? next : { ...next, rest: listening(next.rest) };
    },
    update(completed) {
      updates.push(`${completed.operation.f} ${completed.type}`);
      return listening(inner.update(completed));
    },
  });
  const context: Context = { nowNs: 0, free: [0], workers: 1, processOf: () => 0, random: () => 0 };
  const done: string[] = [];
  let generator = without(['a'], listening(list(operations)));
  for (;;) {
    const next = generator.next(context);
    if (next.kind !== 'operation') break;
    done.push(next.operation.f);
    generator = next.rest;
  }
  expect(done).toEqual(['b', 'c']);
  expect(updates).toEqual(['a fail', 'a fail']);
});
