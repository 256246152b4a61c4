import { expect, test } from 'vitest';
import type { Generator } from '../../../harness/workloads/generator/generator.ts';
import { lockCycle } from '../../../harness/workloads/lock-cycle.ts';
import { bound, head } from '../../system-under-test/plug-in/bound.ts';

const context = { nowNs: 0, free: [0], workers: 1, processOf: () => 0, random: () => 0.9 };

/** The next operation of a holder that always renews, after a renewal with this outcome. */
function after(renewal: { type: 'ok' | 'fail'; result?: boolean }, toleratesFailedRenewal: boolean): string {
  let script: Generator = lockCycle(0, {
    locks: ['l'],
    ttlMs: 1000,
    cycles: 1,
    toleratesFailedRenewal,
    critical: () => ({ kind: 'operation', operation: { f: 'renew', key: 'l' }, afterMs: 0 }),
  });
  const next = () => {
    const step = script.next(context);
    if (step.kind !== 'operation') throw new Error(`it does nothing: ${step.kind}`);
    return step;
  };
  for (const outcome of [{ type: 'ok', result: 7 } as const, renewal]) {
    const { operation, rest } = next();
    script = rest.update({ operation, worker: 0, process: 0, ...outcome });
  }
  return next().operation.f;
}

test('a holder that tolerates failed renewals renews again after a failure, but not after a refusal', () => {
  expect(after({ type: 'fail' }, true)).toBe('renew');
  expect(after({ type: 'ok', result: false }, true)).toBe('release');
  expect(after({ type: 'fail' }, false)).toBe('release');
});

test.each([
  ['/lock?ttl={{ttlMs}}', '', { mayBeCapped: true }],
  ['/lock', '', { session: true }],
  ['/lock', 'leases: { min: 5s, max: 5s }', { min: '5s', max: '5s' }],
])('the leases of an acquire at %s with "%s" are %o', (path, declared, leases) => {
  expect(bound(`${head}  acquire:\n    request: { path: '${path}' }\n${declared}`).leases).toEqual(leases);
});
