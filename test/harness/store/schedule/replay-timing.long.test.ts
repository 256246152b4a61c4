import fc from 'fast-check';
import { expect, test } from 'vitest';
import { builtInSystems } from '../../../../harness/config/built-in-systems.ts';
import { systemNamed } from '../../../../harness/config/systems.ts';
import { requiredOperations, workloads } from '../../../../harness/workloads/catalogue.ts';
import { exceededLimit } from '../../../../harness/workloads/known-limits.ts';
import type { Workload } from '../../../../harness/workloads/workload.ts';
import { simulate } from '../../environments/simulation.ts';

const faults = ['partition'];

const systemFor = (workload: Workload) =>
  ['raft-kv', ...builtInSystems].find((name) => {
    const system = systemNamed(name);
    return (
      system.simulation !== undefined &&
      requiredOperations(workload).every((operation) => Object.hasOwn(system.operations, operation)) &&
      exceededLimit(system, { workload: workload.name, faults, options: {} }) === undefined
    );
  });

// No reference system supports these, and none of their operations carries an identity or a token from a response.
const unsupported = ['requests', 'log', 'idempotency', 'job-queue'];
const cases = workloads
  .filter(({ name }) => !unsupported.includes(name))
  .map((workload) => [workload.name, systemFor(workload)!] as const);

test.each(cases)('a schedule of %s on %s shows no violation when its timing changes', async (workload, system) => {
  expect(system).toBeDefined();
  const verdicts: string[][] = [];
  await fc.assert(
    fc.asyncProperty(fc.nat(1000), fc.integer({ min: -700, max: 700 }), async (seed, shiftMs) => {
      const request = { system, workload, nemesis: faults.join(), nodes: 3, rate: 60, timeLimit: '6s', seed };
      const { verdict, schedule } = await simulate(request, { verdictOnly: true });
      expect(verdict.verdict, verdict.why).not.toBe('violation');
      // Other operations then time out, so clients get other process numbers and tokens.
      const actions = schedule!.actions.map((action) => ({
        ...action,
        atMs: Math.max(0, action.atMs + shiftMs),
        untilMs: Math.min(schedule!.endedMs, Math.max(1, action.untilMs + shiftMs)),
      }));
      const shifted = { ...schedule!, actions: actions.filter(({ atMs, untilMs }) => atMs < untilMs) };
      const replay = await simulate({ ...request, seed: seed + 1 }, { schedule: shifted, verdictOnly: true });
      expect(replay.verdict.verdict, replay.verdict.why).not.toBe('violation');
      verdicts.push([verdict.verdict, replay.verdict.verdict]);
      // raft-kv refuses a wrong owner, but a system that knows only tokens would seem to have two holders.
      const events = replay.history
        .trim()
        .split('\n')
        .map((line) => JSON.parse(line));
      const ofOwners = events.filter(({ type, value }) => type === 'invoke' && value?.owner !== undefined);
      const ofOthers = ofOwners.filter(({ process, value }) => value.owner.split('.')[0] !== `p${process}`);
      // Only a holder that changes clients uses another client's name, and then with the token of that owner's grant.
      const grants = events.filter(({ type, f }) => type === 'ok' && f === 'acquire');
      for (const { f, key, value } of ofOthers) {
        expect({ f, key }).toEqual({ f: 'renew', key: expect.stringContaining('roaming') });
        expect(grants.filter((grant) => grant.key === key && grant.value.owner === value.owner)).toContainEqual(
          expect.objectContaining({ result: value.token }),
        );
      }
    }),
    { seed: 1, numRuns: workload.includes('lock') ? 6 : 2, endOnFailure: true },
  );
  // Undecided runs alone would show nothing.
  expect(verdicts).toContainEqual(['pass', 'pass']);
});
