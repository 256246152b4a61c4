import { expect, test } from 'vitest';
import type { Replayer } from '../../../../harness/findings/replay/attempts.ts';
import { measure } from '../../../../harness/findings/replay/measure.ts';
import { searchSmaller } from '../../../../harness/findings/replay/reduce.ts';
import { shrinkableSchedule } from '../../../../harness/findings/replay/shrinkable.ts';
import { describeCause } from '../../../../harness/report/data/cause.ts';
import { deriveDoubts } from '../../../../harness/store/run-doubts.ts';
import type { Schedule } from '../../../../harness/store/schedule/schedule.ts';
import { limitMs } from '../../../../harness/store/schedule/times.ts';
import { randomFrom } from '../../../../harness/support/random.ts';
import type { Action } from '../../../../nemesis/actions/action.ts';
import { VirtualTime } from '../../../nemesis/virtual-time.ts';
import { nightly } from '../../../support/nightly.ts';
import { simulate } from '../../environments/simulation.ts';

/** Given steps, so that the schedule stays the same when a walk chooses others. */
const nemesis = 'random-walk:steps:restart-all-nodes:heal:slow-down:isolate-the-leader,partition,kill,link,slow-disk';
const recorded = (await simulate({ nemesis, timeLimit: '40s', rate: 10, concurrency: '4', seed: 3 })).schedule!;
const leader = recorded.leaders[0]!.node;
/** The one pause among the faults of a walk. */
const culprit = { kind: 'pause', node: leader, leader, atMs: 29_000, untilMs: 29_800 } as const;
const whole: Schedule = {
  ...recorded,
  progressTest: false,
  leaders: recorded.leaders.slice(0, 1),
  actions: [...recorded.actions, culprit].sort((a, b) => a.atMs - b.atMs),
};
const culpritIn = ({ actions }: Schedule) =>
  actions.find((one) => one.kind === 'pause' && one.node === one.leader && one.untilMs - one.atMs > 700);
const hasCulprit = (schedule: Schedule) => culpritIn(schedule) !== undefined;

const inconclusive: Record<string, object> = {
  'did not start': { coverage: [{ kind: 'ready', ok: false }] },
  'ended early': { coverage: [{ kind: 'completed', ok: false }] },
  'missed the system': { coverage: [{ kind: 'fault-effect', ok: false, cause: 'missed' }] },
  'was not decided': { findings: [{ verdict: 'undecided', checker: 'set', why: 'out of time' }] },
};

const withoutViolation: Record<string, object> = {
  ...inconclusive,
  overloaded: { coverage: [{ kind: 'rate', ok: true, cause: 'overload' }] },
};

type KindOf = (schedule: Schedule, slots?: number) => string | undefined;

/** Three replays run at once, and each takes 4 s besides its load. `kindOf` may also return `error`, or an inconclusive end. */
function fakeReplayer(kindOf: KindOf) {
  const time = new VirtualTime();
  const stored = new Set<string>();
  let runs = 0;
  let running = 0;
  let slots = 3;
  const replayer: Replayer = {
    runAlone() {
      slots = 1;
      return true;
    },
    async untilRoom(signal) {
      while (running >= slots && !signal.aborted) await time.sleep(500);
      return !signal.aborted;
    },
    async replay(schedule: Schedule, signal) {
      const wallMs = 4000 + limitMs(schedule);
      running++;
      await time.sleep(wallMs, signal);
      running--;
      if (signal.aborted) return { outcome: 'interrupted' };
      const kind = kindOf(schedule, slots);
      if (kind === 'error') return { outcome: 'error', why: 'no port' };
      const directory = `run ${runs++}`;
      stored.add(directory);
      const verdict =
        kind === undefined || kind in withoutViolation
          ? { verdict: 'undecided', coverage: [], findings: [], ...(kind && withoutViolation[kind]) }
          : { verdict: 'violation', diagnosis: { kind }, coverage: [], findings: [] };
      const doubts = deriveDoubts(verdict);
      return { outcome: 'checked', run: { directory, verdict: { ...verdict, doubts } as never }, wallMs };
    },
    discard: async ({ directory }) => void stored.delete(directory),
  };
  return { time, stored, replayer };
}

async function search(kindOf: KindOf, forMs = 3_600_000) {
  const { time, stored, replayer } = fakeReplayer(kindOf);
  const stop = new AbortController();
  void time.sleep(forMs, stop.signal).then(() => stop.abort());
  const searching = searchSmaller({
    parts: shrinkableSchedule(whole),
    sought: { kind: 'lost write' },
    momentsMs: [culprit.untilMs],
    momentsOf: async (_, given) => [culpritIn(given)?.untilMs ?? limitMs(given) / 2],
    replayer,
    signal: stop.signal,
    onReplay: () => undefined,
    onBest: () => undefined,
  });
  const result = await time.run(searching.finally(() => stop.abort()));
  return { ...result, stored: [...stored] };
}

const atRates = (seed: number, withCulprit: number, without: number) => {
  const random = randomFrom(seed, 'replays');
  return (schedule: Schedule) => (random() < (hasCulprit(schedule) ? withCulprit : without) ? 'lost write' : undefined);
};

const seeds = [1, 2, 3, 4, 5, 6, 7, 8];
const kindsIn = ({ actions }: Schedule) => actions.map(({ kind }) => kind);

test('faults, time, nodes and clients are removed, and only the best run stays stored', async () => {
  const { best, stored, isIncomplete } = await search(atRates(1, 1, 0));
  expect(whole.actions.length).toBeGreaterThan(50);
  expect(best!.subject).toMatchObject({ actions: [{ kind: 'pause' }], request: { nodes: 3, concurrency: '1' } });
  expect(limitMs(best!.subject)).toBeLessThan(2500);
  expect([stored, isIncomplete]).toEqual([[best!.run.directory], false]);
});

test('a bug that overloaded replays hide is shrunk by one replay at a time', async () => {
  const alone = atRates(1, 1, 0);
  const { best, stored } = await search((schedule, slots) => (slots === 1 ? alone(schedule) : 'overloaded'));
  expect(kindsIn(best!.subject)).toEqual(['pause']);
  expect(stored).toEqual([best!.run.directory]);
});

test.each(seeds)('a schedule that fails only by rare chance is not the result (seed %i)', async (seed) => {
  const { best } = await search(atRates(seed, 0.9, 0.08));
  expect(kindsIn(best!.subject)).toEqual(['pause']);
});

test('a failure of every third replay usually shrinks within five minutes of replays', nightly, async () => {
  const results = await Promise.all(seeds.map((seed) => search(atRates(seed, 1 / 3, 0), 300_000)));
  const sizes = results.map(({ best }) => best!.subject.actions.length);
  expect(sizes.filter((size) => size <= 4).length, String(sizes)).toBeGreaterThanOrEqual(7);
});

test.each(seeds)('a fault that makes the failure ten times as likely stays (seed %i)', async (seed) => {
  const random = randomFrom(seed, 'replays');
  const rateOf = (schedule: Schedule) =>
    Number(hasCulprit(schedule)) * (kindsIn(schedule).includes('cut') ? 0.95 : 0.095);
  const { best } = await search((schedule) => (random() < rateOf(schedule) ? 'lost write' : undefined));
  expect(kindsIn(best!.subject).toSorted()).toEqual(['cut', 'pause']);
});

test('a cause long before the violation is found', async () => {
  const early = whole.actions.find(({ kind }) => kind === 'kill')!;
  const isEarly = (one: Action) => one.kind === 'kill' && one.step?.number === early.step?.number;
  expect(early.atMs).toBeLessThan(10_000);
  const { best } = await search((one) => (hasCulprit(one) && one.actions.some(isEarly) ? 'lost write' : undefined));
  expect(kindsIn(best!.subject)).toEqual(['kill', 'pause']);
  expect(limitMs(best!.subject)).toBeLessThan(8000);
});

test('another violation of safety counts, but a crash does not, and its first run is kept', async () => {
  const { best, others, stored } = await search((schedule) => (hasCulprit(schedule) ? 'stale read' : 'node crashed'));
  expect(kindsIn(best!.subject)).toEqual(['pause']);
  expect(others.map(({ verdict }) => verdict.diagnosis!.kind)).toContain('node crashed');
  expect(stored.toSorted()).toEqual([best!.run, ...others].map(({ directory }) => directory).toSorted());
});

test('the search ends by itself if no replay fails', async () => {
  expect(await search(() => undefined)).toMatchObject({ best: undefined, failed: 0, stored: [], isIncomplete: false });
});

test('an interrupt keeps the best run so far, even after a single failure', async () => {
  const { best, stored, isIncomplete } = await search(atRates(1, 1, 0), 9000);
  expect(limitMs(best!.subject)).toBeLessThan(5000);
  expect([stored, isIncomplete]).toEqual([[best!.run.directory], true]);
});

test('errors in a row end the search', async () => {
  expect(await search(() => 'error')).toMatchObject({ best: undefined, error: 'no port', replays: 3 });
});

async function causeOf(actions: Action[], kindOf: KindOf) {
  const { time, stored, replayer } = fakeReplayer(kindOf);
  const subject = {
    original: whole,
    schedule: { ...whole, actions },
    sought: { kind: 'lost write' },
    estimatedRate: 0.8,
  };
  const progress = { show: () => undefined, log: () => undefined };
  const measured = await time.run(
    measure(subject, { replayer, times: 10, signal: new AbortController().signal, progress }),
  );
  expect([...stored]).toEqual([]);
  return describeCause(measured!.cause, measured!.rate);
}

test('the result says what the bug needs, with the counts', async () => {
  const power = { kind: 'kill', node: 'n5', power: true, atMs: 100, untilMs: 200 } as const;
  expect(await causeOf([power, culprit], (one) => (hasCulprit(one) ? 'stale read' : undefined))).toEqual([
    expect.stringMatching(/^It can do without a power loss: with a plain kill instead, (\d) of \1 replays? failed/),
    'It needs a pause of the leader: without that, 0 of 3 replays failed; on a follower instead, 0 of 3 replays failed.',
    'It also shows without a slow disk, slow links or a partition: 10 of 10 replays failed.',
    "10 of the 10 failures showed 'stale read' instead of 'lost write'. That may be another symptom, or a second bug.",
  ]);
});

test('a fault is not called needed if luck explains the replays without it', async () => {
  let replays = 0;
  const lines = await causeOf([culprit], (one) => (hasCulprit(one) && ++replays === 5 ? 'lost write' : undefined));
  expect(lines[0]).toMatch(/^Too few replays show whether it needs a pause/);
});

test.each(Object.keys(inconclusive))('a replay that %s does not show that a fault is needed', async (end) => {
  const lines = await causeOf([culprit], (one) => (hasCulprit(one) ? 'lost write' : end));
  expect(lines[0]).toBe('No replay has tested whether it needs a pause.');
});
