import { describe, expect, test } from 'vitest';
import { allowedOptions, allowsFault } from '../../../harness/workloads/exclusions.ts';
import { exceededLimit } from '../../../harness/workloads/known-limits.ts';

const clocks = { why: 'it trusts clocks', source: 'its manual', faults: ['clock'] };
const forgetful = { why: 'it forgets', source: 'its manual', faults: ['kill'], options: { persistence: 'none' } };
const stale = { why: 'it serves old values', source: 'its manual', faults: [], options: { reads: 'local' } };
const counter = { why: 'holders may be paused', source: 'its manual', faults: ['pause'], workloads: ['counter'] };
const system = {
  knownLimits: [clocks, forgetful, stale, counter],
  options: {
    persistence: { summary: '', default: 'always', values: ['always', 'none'] },
    reads: { summary: '', default: 'leader', values: ['leader', 'local'] },
  },
};
const run = { workload: 'lock', faults: [] as string[], options: {} };

describe('known limits', () => {
  test.each([
    ['a fault alone', { ...run, faults: ['pause', 'clock'] }, clocks],
    ['a fault with an option', { ...run, faults: ['kill'], options: { persistence: 'none' } }, forgetful],
    ['the same fault with the default', { ...run, faults: ['kill'] }, undefined],
    ['an option alone', { ...run, options: { reads: 'local' } }, stale],
    ['a workload', { ...run, workload: 'counter', faults: ['pause'] }, counter],
    ['another workload', { ...run, faults: ['pause'] }, undefined],
  ])('%s', (_, tried, limit) => {
    expect(exceededLimit(system, tried)).toBe(limit);
  });

  test('restricting a run to them keeps its other faults and options', () => {
    const options = { persistence: 'none', reads: 'local' };
    const context = { system: system as never };
    const kept = allowedOptions(options, context);
    expect(kept).toEqual({ persistence: 'none' });
    const faults = ['clock', 'pause', 'kill'].filter((fault) => allowsFault(fault, { ...context, options: kept }));
    expect(faults).toEqual(['pause']);
    expect(allowedOptions(options, context, ['kill'])).toEqual({});
    expect(allowedOptions({}, { ...context, options })).toEqual(options);
    expect(allowedOptions(options, { system: { options: {} } as never })).toEqual(options);
  });
});
