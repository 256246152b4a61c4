import { expect, test } from 'vitest';
import { seedRequests } from '../../../../../harness/extensions/simulation/cli/simulate.ts';
import type { SeedReport, SeedResult } from '../../../../../harness/extensions/simulation/seeds/one-run.ts';
import type { SeedUnit } from '../../../../../harness/extensions/simulation/seeds/seed-kind.ts';
import { newSoakRecord, type SoakRecord } from '../../../../../harness/extensions/simulation/soak/record.ts';
import type { Shrink } from '../../../../../harness/extensions/simulation/soak/shrink-example.ts';
import { type SoakOptions, soak } from '../../../../../harness/extensions/simulation/soak/soak.ts';
import { formatSoak, resultsOfSoak, soakVerdict } from '../../../../../harness/extensions/simulation/soak/summary.ts';
import { keyOf, type Leftovers, type MachineFailure, NoResult } from '../../../../../harness/run/jobs/job.ts';
import { type DoubtKind, doubt } from '../../../../../harness/store/doubts.ts';
import { aborted, nsPerSecond, sleep } from '../../../../../harness/support/time.ts';
import { VirtualTime } from '../../../../support/virtual-time.ts';
import { storedSoak } from './stored-record.ts';

const requestOf = seedRequests({ system: 'raft-kv', workload: 'set' });

const pass: SeedReport = {
  seed: 0,
  verdict: 'pass',
  why: '',
  safety: 'pass',
  progress: 'pass',
  shown: { kill: true },
  reached: {},
  events: 10,
  virtualSeconds: 2,
  catches: [],
  wallSeconds: 0.1,
  hash: 'a',
};

const failure = (failureKind: string, seed: number): Partial<SeedReport> => ({
  verdict: 'violation',
  safety: 'violation',
  failureKind,
  explanation: { headline: `${seed} lost`, sentence: '' },
  catches: [{ checker: 'set-full', evidence: 'history', why: '', atSeconds: 1, completed: 1, size: 1 }],
});

const undecidedBy = (kind: DoubtKind): Partial<SeedReport> => ({ verdict: 'undecided', doubts: [doubt(kind, kind)] });

/** An executor whose seeds take 70 to 130 ms of virtual time, once it has a worker. */
class Fleet {
  readonly time = new VirtualTime();
  readonly capacity = 1000;
  readonly machineFailures: MachineFailure[] = [];
  readonly workers = [];
  readonly finished: number[] = [];
  readonly saved: SoakRecord[] = [];
  readonly deleted: string[] = [];
  readonly #withdrawn = new AbortController();
  readonly #outcome: (seed: number) => Partial<SeedReport>;
  leftovers: Leftovers<SeedResult> = { violations: new Map() };
  slots = 1;
  joinsAtSeconds = 0;
  pending = 0;
  maxPending = 0;

  constructor(outcome: (seed: number) => Partial<SeedReport> = () => ({})) {
    this.#outcome = outcome;
  }

  get seconds(): number {
    return this.time.nowNs() / nsPerSecond;
  }

  async run({ request: { seed } }: SeedUnit, signal: AbortSignal) {
    this.maxPending = Math.max(this.maxPending, ++this.pending);
    const ended = AbortSignal.any([signal, this.#withdrawn.signal]);
    await sleep(this.time, Math.max(0, this.joinsAtSeconds - this.seconds) * 1000 + 70 + ((seed * 37) % 61), ended);
    this.pending--;
    if (ended.aborted) throw new NoResult('withdrawn');
    const report = { ...pass, seed, ...this.#outcome(seed) };
    this.finished.push(seed);
    return { report };
  }

  async withdraw(): Promise<Leftovers<SeedResult>> {
    this.#withdrawn.abort();
    if (this.leftovers.violations.size > 0) await sleep(this.time, 10);
    return this.leftovers;
  }

  async soak(seconds: number, options: Partial<SoakOptions> = {}): Promise<SoakRecord> {
    const { id, system, title, question, code, submitter, startedAt } = storedSoak();
    const head = { id, system, title, question, code, submitter, startedAt, firstSeed: 1, durationMs: seconds * 1000 };
    const save = async (record: SoakRecord, replaced: readonly string[]): Promise<void> => {
      this.saved.push(structuredClone(record));
      this.deleted.push(...replaced);
    };
    const { signal } = new AbortController();
    const record = newSoakRecord(head);
    const defaults = { record, requestOf, signal, save, isLocal: false, stopAfter: undefined, shrink: undefined };
    await this.time.run(soak({ ...defaults, executor: this, time: this.time, ...options }));
    return this.saved.at(-1)!;
  }

  /** Takes `seconds` unless it is abandoned. The result has `operationsOf(seed)` operations. */
  shrink(seconds: number, operationsOf: (seed: number) => number = () => 1): Shrink {
    return async ({ request: { seed }, toBeat }, signal) => {
      await sleep(this.time, seconds * 1000, signal);
      const size = { actions: 1, operations: operationsOf(seed) };
      if (toBeat !== undefined && size.operations >= toBeat.operations) return {};
      return {
        example: { seed, headline: '', sentence: '', command: [], shrunk: { run: `r/${seed}`, size, story: [] } },
      };
    };
  }
}

test('runs until the deadline with four seeds pending per slot, also when workers join late', async () => {
  const fleet = new Fleet();
  fleet.joinsAtSeconds = 5;
  fleet.time.after(5000, () => {
    expect(fleet.maxPending).toBe(4);
    fleet.slots = 3;
  });
  const record = await fleet.soak(7);
  expect([fleet.maxPending, Math.floor(fleet.seconds), soakVerdict(record)]).toEqual([12, 7, 'pass']);
  expect(record.totals.seeds).toBe(fleet.finished.length);
  expect(record.totals.seeds).toBeGreaterThan(200);
});

test('is undecided without a seed', async () => {
  const fleet = new Fleet();
  fleet.joinsAtSeconds = 100;
  const record = await fleet.soak(2);
  expect([soakVerdict(record), record.givenUp]).toEqual(['undecided', 0]);
  expect(formatSoak(record)).toContain('no seed finished');
});

test('groups failures by kind, not by headline, and stops only if asked to', async () => {
  const outcome = (seed: number) => (seed % 5 === 0 ? failure(seed % 15 === 0 ? 'stale' : 'lost', seed) : {});
  const fleet = new Fleet(outcome);
  const record = await fleet.soak(5);
  const multiples = (of: number) => fleet.finished.filter((seed) => seed % of === 0).length;
  expect(record.groups).toMatchObject([
    { kind: 'lost', workload: 'set', count: multiples(5) - multiples(15), firstSeeds: [5, 10, 20, 25, 35] },
    { kind: 'stale', checker: 'set-full', count: multiples(15) },
  ]);
  expect(resultsOfSoak(record).cases.map(({ name, verdict }) => `${verdict} ${name}`)).toEqual([
    'violation swarm',
    'violation swarm: lost (set, set-full)',
    'violation swarm: stale (set, set-full)',
  ]);
  expect(await new Fleet(outcome).soak(100, { stopAfter: 2 })).toMatchObject({ state: 'ended', totals: { failed: 2 } });
});

test('the record stops growing, even if every seed has a new kind of failure', async () => {
  const fleet = new Fleet((seed) => (seed % 5 === 0 ? undecidedBy('unchecked') : failure(`key ${seed}`, seed)));
  const { groups, undecided, totals } = await fleet.soak(12);
  expect([groups.length, undecided.length]).toEqual([101, 20]);
  expect(groups.at(-1)).toMatchObject({ kind: 'other failures', count: totals.failed - 100 });
});

const divergence = { event: 1, first: 'a', second: 'b' };
const raise = (error: Error): never => {
  throw error;
};

test.each<[string, (seed: number) => Partial<SeedReport>, string]>([
  ['undecided seed', (seed) => (seed === 3 ? undecidedBy('unchecked') : {}), 'undecided'],
  ['suspect seed', (seed) => (seed === 3 ? undecidedBy('no-recovery') : {}), 'undecided'],
  ['not deterministic', (seed) => (seed === 3 ? { divergence } : {}), 'undecided'],
  ['coverage missing in most seeds: kill', (seed) => ({ shown: { kill: seed % 3 === 0 } }), 'undecided'],
  ['no result', (seed) => (seed === 3 ? raise(new NoResult('lost')) : {}), 'undecided'],
  ['simulation error', (seed) => (seed === 3 ? raise(new Error('broken')) : {}), 'error'],
])('lists "%s" apart from failures, and continues', async (title, outcome, verdict) => {
  const record = await new Fleet(outcome).soak(1);
  const { cases, problems } = resultsOfSoak(record);
  expect([cases, problems]).toMatchObject([[{ verdict }], [{ title: `${title}: raft-kv swarm` }]]);
  expect(record.totals.seeds).toBeGreaterThan(20);
});

test('errors in a row end the soak, and their seeds stay pending', async () => {
  const fleet = new Fleet((seed) => (fleet.seconds > 1 ? raise(new Error(`broken at ${seed}`)) : {}));
  await expect(fleet.soak(100)).rejects.toThrow('broken at');
  const { state, errors, pending, totals, nextSeed } = fleet.saved.at(-1)!;
  expect([state, errors.count, totals.seeds + pending.length]).toEqual(['interrupted', 0, nextSeed - 1]);
});

test('resumes for the remaining time and counts each seed once, after an interrupt or from any saved state', async () => {
  // The events of a seed identify it, so their sum shows a seed that is missing or counted twice.
  const outcome = (seed: number) => ({ events: seed });
  const first = new Fleet(outcome);
  const interrupt = new AbortController();
  first.machineFailures.push({ unit: 'seed 1', worker: 'w', why: 'killed', isFinal: false });
  first.time.after(7000, () => interrupt.abort());
  expect(soakVerdict(await first.soak(9, { signal: interrupt.signal }))).toBe('undecided');
  expect(first.saved.map(({ elapsedMs }) => elapsedMs)).toEqual([0, 3000, 6000, 7000]);
  for (const saved of first.saved) {
    const fleet = new Fleet(outcome);
    const record = await fleet.soak(9, { record: structuredClone(saved) });
    const counted = Array.from({ length: record.nextSeed - 1 }, (_, at) => at + 1).filter(
      (seed) => !record.pending.includes(seed),
    );
    expect(record.totals).toMatchObject({ seeds: counted.length, events: counted.reduce((a, b) => a + b) });
    expect(fleet.finished.length).toBe(counted.length - saved.totals.seeds);
    expect([Math.floor(fleet.seconds), soakVerdict(record)]).toEqual([9 - saved.elapsedMs / 1000, 'pass']);
    expect(record.machineFailures.count).toBe(1);
  }
});

test('shrinks later failures within a tenth of the time, keeps the smallest, and deletes the others', async () => {
  const fleet = new Fleet((seed) => (seed % 50 === 0 ? failure('lost', seed) : {}));
  const sizes = [9, 4, 6, 2, 7];
  const seeds: number[] = [];
  const shrink = fleet.shrink(1, (seed) => sizes[seeds.push(seed) - 1]!);
  const { groups, shrinkingMs } = await fleet.soak(45, { shrink });
  expect([seeds[0], seeds.length, shrinkingMs]).toEqual([50, 5, 5000]);
  expect(groups[0]!.example).toMatchObject({ seed: seeds[3], shrunk: { size: { operations: 2 } } });
  expect(fleet.deleted).toEqual([`r/${seeds[0]}`, `r/${seeds[1]}`]);
});

test('after the deadline, each group is shrunk once however long that takes, unless the soak is interrupted', async () => {
  const outcome = (seed: number) => failure(`kind ${seed % 4}`, seed);
  const slow = new Fleet(outcome);
  const { groups } = await slow.soak(1, { shrink: slow.shrink(200) });
  expect([groups.filter(({ example }) => example.shrunk).length, Math.floor(slow.seconds)]).toEqual([4, 800]);
  const hung = new Fleet(outcome);
  const interrupt = new AbortController();
  hung.time.after(5000, () => interrupt.abort());
  const shrink: Shrink = (_task, signal) => aborted(signal).then(() => ({}));
  const record = await hung.soak(1, { shrink, signal: interrupt.signal });
  expect(formatSoak(record)).toMatch(/not shrunk\n.*\n {2}npx faultline run .*--seed \d/);
});

test('a second attempt to shrink a group ends at the deadline', async () => {
  const fleet = new Fleet((seed) => failure('lost', seed));
  const seconds = [0.1, 100];
  await fleet.soak(5, { shrink: (task, signal) => fleet.shrink(seconds.shift()!)(task, signal) });
  expect([seconds, Math.floor(fleet.seconds)]).toEqual([[], 5]);
});

test('does not call an example the smallest if shrinking stopped early', () => {
  const record = storedSoak();
  record.groups[0]!.example.shrunk!.stoppedEarly = 'run-limit';
  expect(formatSoak(record)).toContain('Shrinking stopped early');
  expect(formatSoak(record)).not.toMatch(/smallest/i);
});

function withLateViolations(...seeds: number[]): Fleet {
  const fleet = new Fleet();
  const entries = seeds.map((seed) => {
    const id = keyOf({ kind: 'seed', request: requestOf(seed) });
    return [id, { report: { ...pass, seed, ...failure('lost', seed) } }] as const;
  });
  fleet.leftovers = { violations: new Map(entries) };
  return fleet;
}

test('counts the late violation of a seed that passed or was withdrawn', async () => {
  const alone = await new Fleet().soak(1);
  const [withdrawn] = alone.pending;
  const record = await withLateViolations(3, withdrawn!).soak(1);
  expect(soakVerdict(record)).toBe('violation');
  expect(record).toMatchObject({
    groups: [{ count: 2, firstSeeds: [3, withdrawn] }],
    totals: { seeds: alone.totals.seeds + 1 },
    pending: alone.pending.slice(1),
  });
});

test('an interrupted soak counts its late violations, and does not count them again when it is resumed', async () => {
  const seeds = [2, 3, 4, 5, 6, 7, 8];
  const first = withLateViolations(...seeds);
  const interrupt = new AbortController();
  first.time.after(500, () => interrupt.abort());
  const record = await first.soak(1, { signal: interrupt.signal });
  expect(record.totals.failed).toBe(seeds.length);
  expect((await withLateViolations(...seeds).soak(1, { record })).totals.failed).toBe(seeds.length);
});

test('does not pass if a violation may be missing', async () => {
  const fleet = new Fleet();
  fleet.leftovers = { violations: new Map(), doubt: 'no server' };
  await expect(fleet.soak(1)).rejects.toThrow('no server');
  expect(soakVerdict(fleet.saved.at(-1)!)).toBe('undecided');
});
