import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { chooseSpeed } from '../../../../harness/campaign/pace/choose-speed.ts';
import { maxRunsAt, type Pace } from '../../../../harness/campaign/pace/pace.ts';
import { type CampaignRequest, planCampaign } from '../../../../harness/campaign/plan.ts';
import { systemNamed } from '../../../../harness/config/systems.ts';
import { companionPlans } from '../../../../harness/run/companions/plans.ts';
import { plan, type RunPlan } from '../../../../harness/run/plan.ts';
import type { TrialResult } from '../../../../harness/store/trial-result.ts';
import { exclusionOf } from '../../../../harness/workloads/exclusions.ts';
import { scaleDurations } from '../../../../harness/workloads/scale-durations.ts';

const trial = (speed: number, failoverMs: number, more: Partial<TrialResult> = {}): TrialResult => ({
  speed,
  cores: 4,
  startMs: 1000,
  restartMs: 200,
  failoverMs: failoverMs / speed,
  ...more,
});

describe('the speed', () => {
  test.each<[string, number, (speed: number) => Partial<TrialResult>, number | RegExp]>([
    ['mostly waits', 10_000, () => ({}), 20],
    ['is fast already', 800, () => ({}), /gain little/],
    ['gets busy', 10_000, (speed) => ({ idleCores: speed / 10 }), 12],
    ['loses its sessions', 10_000, (speed) => ({ errorShare: speed > 10 ? 0.5 : 0 }), 10],
    ['does not follow', 10_000, () => ({ failoverMs: 9000 }), /hardly faster/],
    ['has no tracer', 10_000, () => ({ problem: 'no compiler' }), /no compiler/],
  ])('of a system that %s', async (_, failoverMs, at, expected) => {
    const pace = await chooseSpeed(trial(1, failoverMs), undefined, async (speed) =>
      trial(speed, failoverMs, at(speed)),
    );
    if (typeof expected === 'number') expect(pace.fast?.speed).toBe(expected);
    else expect([pace.fast, pace.whyNotFaster]).toEqual([undefined, expect.stringMatching(expected)]);
  });

  test('follows a start that mostly waits, if no failover was seen', async () => {
    const leaderless = (speed: number, more: Partial<TrialResult> = {}) =>
      trial(speed, 0, { failoverMs: undefined, startMs: 20_000 / speed, startCpuMs: 1000, ...more });
    const speedOf = async (base: TrialResult, more: Partial<TrialResult> = {}) =>
      (await chooseSpeed(base, undefined, async (speed) => leaderless(speed, more))).fast?.speed;
    expect(await speedOf(leaderless(1))).toBe(10);
    expect(await speedOf(leaderless(1, { startCpuMs: 15_000 }))).toBeUndefined();
    expect(await speedOf(leaderless(1), { suspect: 'no-convergence' })).toBeUndefined();
    expect(await speedOf(leaderless(1, { suspect: 'no-convergence' }), { suspect: 'no-convergence' })).toBe(10);
  });

  test('stays normal for a system that signs times or excludes pauses', () => {
    const system = systemNamed('etcd');
    const reasonWith = (more: object) =>
      exclusionOf({ kind: 'fast-clocks' }, { system: { ...system, ...more } })?.reason;
    expect(reasonWith({})).toBeUndefined();
    expect(reasonWith({ clientClock: { isSigned: true } })).toContain('signed');
    expect(reasonWith({ knownLimits: [{ faults: ['pause'], why: '', source: '' }] })).toContain('pause is excluded');
  });

  test('does not change the lease that a service is asked for', () => {
    const property = fc.property(fc.integer({ min: 1, max: 100 }), fc.nat(3_600_000), (speed, ttlMs) => {
      expect(scaleDurations({ f: 'acquire', value: { ttlMs: ttlMs / speed } }, speed).value).toEqual({ ttlMs });
    });
    fc.assert(property, { seed: 1, numRuns: 2000 });
  });
});

describe('a search at its pace', () => {
  const request: CampaignRequest = { file: undefined, shard: undefined, freshSeed: 1, seed: 1, system: 'etcd' };
  const plansAt = (pace: Pace, more = {}) =>
    planCampaign({ ...request, ...more })
      .atPace(pace)
      .runs.map((run) => run.plan as RunPlan);
  const ofOneWorkload = { settings: { workloads: ['register'] } };
  const slow = { base: trial(1, 12_000), fast: trial(20, 12_000) };

  test('omits the blind faults, also from the faults that combine them', () => {
    const blind = ['power', 'partition'].map((name) => ({ name, reason: 'why', remedy: 'how' }));
    const faultsAt = (base: TrialResult) => {
      const runs = planCampaign({ ...request, ...ofOneWorkload })
        .atPace({ base })
        .endless();
      const nemeses = Array.from({ length: 30 }, () => runs.next().value!.plan.nemesis);
      return nemeses.flatMap((nemesis) => nemesis.split(','));
    };
    const affected = (base: TrialResult) =>
      ['power', 'partition', 'skewed-leader'].filter((fault) => faultsAt(base).includes(fault));
    expect(affected(trial(1, 1000))).toHaveLength(3);
    expect(affected(trial(1, 1000, { blind }))).toEqual([]);
  });

  test('starts fewer runs at once if they need much CPU time under load, or to start', () => {
    expect(maxRunsAt({ base: trial(1, 1000, { loadCores: 0.5 }) })).toBe(12);
    expect(maxRunsAt({ base: trial(1, 1000, { loadCores: 3 }) })).toBe(2);
    expect(maxRunsAt({ base: trial(1, 1000, { loadCores: 0.5, startCpuMs: 30_000 }) })).toBe(2);
  });

  test.each([100, 5000, 60_000])('has time for failovers of %d ms', (failoverMs) => {
    for (const { nemesis, timeLimitMs, system } of plansAt({ base: trial(1, failoverMs) })) {
      if (nemesis === 'none') continue;
      expect(timeLimitMs / failoverMs, nemesis).toBeGreaterThanOrEqual(nemesis.includes('walk') ? 16 : 3);
      expect(system.processes?.readyWithinMs ?? 15_000).toBeGreaterThan(2 * failoverMs);
    }
  });

  test('stays within the load that the system sustains', () => {
    for (const { rate, workload } of plansAt({ base: trial(1, 1000, { maxRate: 8, latencyMs: 2000 }) }, ofOneWorkload))
      expect([rate, workload.timeoutMs]).toEqual([4, 6000]);
  });

  test('stays within the lower load that it sustains on fast clocks', () => {
    const pace = { base: trial(1, 12_000, { maxRate: 40 }), fast: trial(20, 600, { maxRate: 12 }) };
    const plans = plansAt(pace, ofOneWorkload);
    const rates = plans.filter(({ request }) => request.speed !== undefined).map(({ rate }) => rate);
    expect(new Set(rates)).toEqual(new Set([6]));
    expect(plans.find(({ request }) => request.speed === undefined)?.rate).toBeGreaterThan(6);
  });

  test('keeps one run at normal speed, and leases that clients can use', () => {
    const plans = plansAt(slow);
    const atNormalSpeed = plansAt(slow, ofOneWorkload).filter(({ request: { speed } }) => speed === undefined);
    expect(new Set(atNormalSpeed.map(({ nemesis }) => nemesis))).toEqual(new Set(['kill:leader=36s']));
    expect(plans[0]?.request).toMatchObject({ speed: 20, failover: '12s' });
    expect(Math.min(...plans.map(({ workload }) => workload.leaseMs ?? Infinity))).toBe(250);
  });

  test.each([
    [0.1, { 3: 20, 4: 20, 5: 20 }],
    [1.5, { 3: 20, 4: 11, 5: 7 }],
  ])('with %d idle cores on fast clocks, the sizes get the speeds %j', (idleCores, expected) => {
    const pace = { ...slow, fast: trial(20, 12_000, { idleCores }) };
    const runs = planCampaign({ ...request, settings: { workloads: ['set'] } })
      .atPace(pace)
      .endless();
    const plans = Array.from({ length: 40 }, () => runs.next().value!.plan as RunPlan).filter(
      ({ request }) => request.speed,
    );
    expect(Object.fromEntries(plans.map(({ nodes, request }) => [nodes.length, request.speed]))).toEqual(expected);
  });

  test('reserves the CPU time of nodes on fast clocks', () => {
    const limits = [1, 10].map((speed) => maxRunsAt({ base: trial(speed, 12_000, { idleCores: 1.2 }) }));
    expect(limits).toEqual([Infinity, 2]);
  });

  test('follows the flags', () => {
    const settings = { rate: 7, 'time-limit': '9s', concurrency: '3', speed: 2 };
    const plans = plansAt({ base: trial(2, 60_000, { maxRate: 2 }) }, { settings, requestTimeout: '1s' });
    expect(plans.find(({ nemesis }) => nemesis !== 'none')?.request).toMatchObject({
      rate: 7,
      timeLimit: '9s',
      concurrency: '3',
      speed: 2,
      requestTimeout: '1s',
    });
  });

  test('gives a shard the same runs, whatever it measures', () => {
    const sharded = { ...request, shard: '2/3' };
    const outline = ({ runs, sharding }: ReturnType<typeof planCampaign>) => [
      sharding,
      runs.map((run) => [run.place, run.plan.seed, run.plan.workload.name, run.plan.nodes]),
    ];
    for (const pace of [slow, { base: trial(1, 60_000) }])
      expect(outline(planCampaign(sharded).atPace(pace))).toEqual(outline(planCampaign(sharded)));
  });

  test.each([
    [{ speed: 0 }, 'a whole number from 1 to 100'],
    [{ speed: 2.5 }, 'a whole number from 1 to 100'],
    [{ environment: 'simulated' }, 'a simulation already skips all waits'],
    [{ failover: 'soon' }, '--failover'],
  ])('refuses %j', (change, message) => {
    expect(() => plan({ ...plansAt(slow)[0]!.request, ...change })).toThrow(message);
  });
});

test.each([
  [{ maxRate: 80 }, 40],
  [{ latencyMs: 50 }, 150],
])('with the trial %j, the workloads of a cluster together send at most %d operations a second', (measured, limit) => {
  const request = { file: undefined, shard: undefined, freshSeed: 1, system: 'etcd' };
  const { runs } = planCampaign(request).atPace({ base: trial(1, 1000, measured) });
  const shared = runs.map((run) => run.plan as RunPlan).filter((one) => one.request.workload.includes('+'));
  expect(shared.length).toBeGreaterThan(2);
  for (const main of shared) {
    const companions = companionPlans(main);
    const total = [main, ...companions].reduce((sum, { rate }) => sum + rate, 0);
    // The rate of each companion is rounded.
    expect(total).toBeLessThanOrEqual(limit + companions.length / 2);
  }
});
