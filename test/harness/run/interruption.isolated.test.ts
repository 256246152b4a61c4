/** Correct systems on virtual time, interrupted at seeded moments of each phase. */
import { expect, test } from 'vitest';
import { simulatedEnvironment } from '../../../harness/extensions/simulation/environment/simulated.ts';
import { swarmRequest } from '../../../harness/extensions/simulation/seeds/swarm.ts';
import type { RunRequest } from '../../../harness/run/plan.ts';
import { isSuspect } from '../../../harness/store/doubts.ts';
import { randomFrom } from '../../../harness/support/random.ts';
import { nsPerMs } from '../../../harness/support/time.ts';
import { supportedWorkloads, workloads } from '../../../harness/workloads/catalogue.ts';
import { systems } from '../../../system-under-test/catalogue.ts';
import { sweep } from '../../checkers/sweep.ts';
import { simulate } from '../environments/simulation.ts';

function interruptedAt(request: Partial<RunRequest>, atNs: number) {
  const interrupt = new AbortController();
  function environment() {
    const created = simulatedEnvironment();
    created.time.after(atNs / nsPerMs, () => interrupt.abort('SIGTERM'));
    return created;
  }
  return simulate(request, { environment, signal: interrupt.signal });
}

const references = Object.values(systems).filter(({ simulation }) => simulation !== undefined);

/** Each workload, on one of the systems that support it. */
const cases = Array.from({ length: sweep(1) }, (_, at) => at + 1).flatMap((seed) =>
  workloads.flatMap((workload, at) => {
    const able = references.filter((system) => supportedWorkloads(system).includes(workload));
    const system = able[(seed + at) % able.length];
    return system === undefined ? [] : [[workload.name, system.name, seed + at] as const];
  }),
);

async function expectIncomplete(request: Partial<RunRequest>, seed: number): Promise<void> {
  const { record, verdict: whole } = await simulate(request);
  expect(whole.doubts.filter(isSuspect)).toEqual([]);
  const random = randomFrom(seed, 'interrupts');
  for (const { name, startNs, endNs = startNs } of record.phases) {
    if (endNs === startNs) continue;
    const { verdict } = await interruptedAt(request, startNs + random() * (endNs - startNs));
    expect([verdict.verdict, verdict.doubts[0]?.kind], `${name}: ${verdict.why}`).toEqual(['undecided', 'incomplete']);
  }
}

test.each(cases)('an interrupted run of %s on %s is incomplete (seed %i)', (workload, system, seed) =>
  expectIncomplete(swarmRequest({ system, workload, rate: 40, timeLimit: '2s' }, seed), seed),
);

test('so is one of a program with weak reads', () => {
  const system = 'test/testdata/systems/sluggish/system.yaml';
  return expectIncomplete({ system, workload: 'set', nemesis: 'kill', nodes: 3, rate: 40, timeLimit: '3s' }, 1);
});

test('an interrupted run reports the violation that its history proves', async () => {
  const request = { workload: 'counter', nodes: 3, timeLimit: '2s', bugs: ['read-modify-write'] };
  const { record } = await simulate(request);
  const final = record.phases.find(({ name }) => name === 'final');
  const { verdict } = await interruptedAt(request, final?.startNs ?? 0);
  expect(verdict.verdict, verdict.why).toBe('violation');
});
