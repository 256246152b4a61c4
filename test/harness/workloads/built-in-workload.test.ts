import { expect, onTestFinished, test } from 'vitest';
import { builtInWorkload, defineWorkload } from '../../../harness/api/index.ts';
import { simulatedRun } from '../../../harness/extensions/simulation/seeds/one-run.ts';
import { defaults } from '../../../harness/run/plan.ts';
import { registerUserWorkloads, workloadNamed } from '../../../harness/workloads/catalogue.ts';
import { parseWorkload } from '../../../harness/workloads/workload-file.ts';

function register(definition: unknown): void {
  registerUserWorkloads([parseWorkload(definition, 'the workload')]);
  onTestFinished(() => registerUserWorkloads([]));
}

test('an adjusted copy of a built-in workload runs, and leaves the original unchanged', async () => {
  register(defineWorkload({ ...builtInWorkload('register'), name: 'slow-register', timeoutMs: 5000 }));
  const request = { ...defaults, workload: 'slow-register', nodes: 3, timeLimit: '4s', seed: 1, bugs: [], options: {} };
  const { record, verdict } = await simulatedRun({ ...request, environment: 'simulated' });
  expect([record.workload, verdict.verdict]).toEqual(['slow-register', 'pass']);
  expect(['slow-register', 'register'].map((name) => workloadNamed(name).timeoutMs)).toEqual([5000, 1500]);
});

test("a user's workload takes precedence over a built-in one of the same name", () => {
  register({ ...builtInWorkload('register'), name: 'idempotency' });
  expect(workloadNamed('idempotency').operations).toContain('cas');
  expect(builtInWorkload('idempotency').operations).toContain('idempotent-request');
});

test('an unknown name is an error that suggests the right one', () => {
  expect(() => builtInWorkload('registr')).toThrow(/registr.*register/s);
});
