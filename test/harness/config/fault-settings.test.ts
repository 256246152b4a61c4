import { expect, test } from 'vitest';
import { capabilitiesUsedBy } from '../../../harness/config/fault-settings.ts';

test.each([
  ['none', []],
  ['partition:leader=5s, pause', ['partitioning', 'processes']],
  ['link:delay', ['linkQualities']],
  ['skewed-leader', ['partitioning', 'clocks']],
  ['all', undefined],
  ['stale-leader', undefined],
  ['kill,a-fault-of-the-user', undefined],
])('%s uses only the capabilities %j', (nemesis, capabilities) => {
  expect(capabilitiesUsedBy(nemesis)).toEqual(capabilities);
});
