import { expect, test } from 'vitest';
import { usesOnlyOwnCode } from '../../../../harness/campaign/work/clone-bundle.ts';
import { defaults } from '../../../../harness/run/plan.ts';

const request = { ...defaults, system: 'raft-kv', workload: 'register', seed: 1, bugs: [], options: {} };

test.for([
  [{}, true],
  [{ environment: 'docker' }, false],
  [{ environment: 'simulated' }, false],
  [{ system: 'etcd' }, true],
  [{ system: './mine.yaml' }, true],
  [{ system: './mine.ts' }, false],
  [{ workload: './mine.ts' }, false],
] as const)('a run with %j can start from the bundle: %s', ([change, expected]) => {
  expect(usesOnlyOwnCode({ ...request, ...change })).toBe(expected);
});
