/**
 * Plans when each fault acts, as a pure function of the seed. A schedule starts and ends with a fault-free period.
 *
 * In the solo phase, each fault runs once, alone and sparing the leader and a majority, so that every run has
 * operations that overlap with each fault. After that, each fault follows its own timing (gap, inject, hold, heal),
 * seeded by its name, and faults overlap freely. However short the run, every fault gets at least two turns (a rigid
 * one at least one, if it fits at all). If the solo phase overruns, later turns are shifted or dropped. Exclusive
 * faults take turns in the first half of the remaining time, and the others share the second half. A fault with a
 * trigger has one turn instead, for which it is armed. A random walk has one turn too, which replaces the later turns
 * of the faults that it drives.
 */
import type { Fault } from './fault.ts';
import type { RandomSource } from './random.ts';
import { between, shuffled, stream } from './random.ts';

/** One injection: it starts `atMs` after the workload and is healed at `atMs + forMs`. */
export interface Turn {
  readonly fault: string;
  readonly atMs: number;
  readonly forMs: number;
  /** A turn of the solo phase: spares the leader and a majority, and waits until the previous turn has healed. */
  readonly solo: boolean;
  /** In a very long run: the fault's later turns, drawn lazily, and the time by which they end. */
  readonly following?: { readonly turns: Iterable<Turn>; readonly untilMs: number };
}

export type SchedulableFault = Pick<Fault, 'name' | 'timing' | 'trigger' | 'drives'>;

/** The fault-free period at either end, as a fraction of the time limit and as an absolute maximum. */
const quietShare = 0.08;
const maxQuietMs = 1000;
/** The shortest gap when a timing is compressed to fit a short run. */
const minGapMs = 50;
/** A solo turn is long enough to be verified and then overlap with operations. */
const soloHoldMs = 1600;
const soloGapMs = 300;
/** Before a walk, the solo turns are only proofs. One that needs more time is extended or repeated. */
const soloScaleBeforeWalk = 0.3;
/** The maximum fraction of the time for the solo phase. */
const soloShare = 0.65;

/** A slower system gets longer faults and gaps. Otherwise it would notice few of them, and never recover in between. */
const maxUsualFailoverMs = 3000;

/** Per fault. Planning millions of turns at once would block signals and exhaust memory. */
const maxPlannedTurns = 5000;

interface Window {
  readonly fromMs: number;
  readonly untilMs: number;
}

/** `failoverMs` is that of the system, if it is known. */
export function schedule(
  faults: readonly SchedulableFault[],
  timeLimitMs: number,
  seed: number,
  failoverMs = 0,
): Turn[] {
  const quietMs = Math.min(maxQuietMs, quietShare * timeLimitMs);
  const whole = { fromMs: quietMs, untilMs: timeLimitMs - quietMs };
  const walk = faults.find(({ drives }) => drives !== undefined);
  // A walk measures its own pace.
  const slowness = walk === undefined ? Math.max(1, failoverMs / maxUsualFailoverMs) : 1;
  const timed = faults.filter((fault) => fault.trigger === undefined && fault !== walk);
  const armed = faults
    .filter(({ trigger }) => trigger !== undefined)
    .map(({ name }): Turn => ({ fault: name, atMs: 0, forMs: whole.untilMs, solo: false }));
  const exclusive = timed.filter(({ timing }) => timing.exclusive);
  const mixing = timed.filter(({ timing }) => !timing.exclusive);
  const first = soloTurns(
    shuffled(stream(seed, 'overture'), mixing),
    whole,
    walk === undefined ? slowness : soloScaleBeforeWalk,
  );
  const soloEndMs = first.reduce((end, { atMs, forMs }) => Math.max(end, atMs + forMs), quietMs);
  const within = (fault: SchedulableFault, window: Window): Turn[] =>
    turns(slowed(fault, slowness), window, stream(seed, `rhythm of ${fault.name}`));

  const leftMs = whole.untilMs - soloEndMs;
  const shareMs = leftMs / (mixing.length === 0 ? 1 : 2) / exclusive.length;
  let fromMs = soloEndMs;
  const exclusiveTurns = exclusive.flatMap((fault) => {
    // At least one turn, plus the rounding margin of `fitTiming`, even if that leaves little time for the others.
    const ownMs = Math.max(shareMs, 1.01 * (fault.timing.holdMs[0] + minGapMs));
    const window = { fromMs, untilMs: Math.min(whole.untilMs, fromMs + ownMs) };
    fromMs = window.untilMs;
    return within(fault, window);
  });
  const independent = mixing.filter(({ name }) => !walk?.drives?.includes(name));
  const free = fromMs < whole.untilMs ? independent.flatMap((fault) => within(fault, { ...whole, fromMs })) : [];
  if (walk !== undefined) free.push({ fault: walk.name, atMs: fromMs, forMs: whole.untilMs - fromMs, solo: false });
  return [...armed, ...first, ...exclusiveTurns, ...free].sort((a, b) => a.atMs - b.atMs);
}

function slowed(fault: SchedulableFault, factor: number): SchedulableFault {
  const { holdMs, gapMs, rigid, exclusive } = fault.timing;
  if (rigid || exclusive) return fault;
  const scaled = ([low, high]: readonly [number, number]): readonly [number, number] => [factor * low, factor * high];
  return { name: fault.name, timing: { holdMs: scaled(holdMs), gapMs: scaled(gapMs) } };
}

/** Whether the time limit allows one turn of the fault. Only rigid faults can fail to fit. */
export function fitsTimeLimit({ timing }: SchedulableFault, timeLimitMs: number): boolean {
  const quietMs = Math.min(maxQuietMs, quietShare * timeLimitMs);
  return timing.rigid !== true || timing.holdMs[0] + minGapMs <= timeLimitMs - 2 * quietMs;
}

/** Schedules the faults one after another, scaled to fit the solo phase. A rigid fault keeps its minimum hold. */
function soloTurns(faults: readonly SchedulableFault[], { fromMs, untilMs }: Window, maxScale: number): Turn[] {
  const shareMs = soloShare * (untilMs - fromMs);
  const rigid = faults.filter(({ timing }) => timing.rigid);
  const rigidMs = rigid.reduce((sum, { timing }) => sum + timing.holdMs[0] + minGapMs, 0);
  // Rigid faults that would crowd out the others skip the solo phase.
  const fitting = rigidMs <= shareMs / 2 ? faults : faults.filter(({ timing }) => !timing.rigid);
  const flexibleMs = shareMs - (fitting === faults ? rigidMs : 0);
  const flexible = fitting.filter(({ timing }) => !timing.rigid).length;
  const scale = Math.min(maxScale, flexibleMs / Math.max(1, flexible * (soloHoldMs + soloGapMs)));
  let atMs = fromMs;
  return fitting.map(({ name, timing }): Turn => {
    atMs += timing.rigid ? minGapMs : soloGapMs * scale;
    const forMs = timing.rigid ? timing.holdMs[0] : soloHoldMs * scale;
    const turn = { fault: name, atMs, forMs, solo: true };
    atMs += forMs;
    return turn;
  });
}

function turns(fault: SchedulableFault, window: Window, random: RandomSource): Turn[] {
  const drawn = drawTurns(fault, window, random);
  const result: Turn[] = [];
  for (let next = drawn.next(); !next.done; next = drawn.next()) {
    if (result.length === maxPlannedTurns - 1)
      return [...result, { ...next.value, following: { turns: drawn, untilMs: window.untilMs } }];
    result.push(next.value);
  }
  return result;
}

function* drawTurns(fault: SchedulableFault, { fromMs, untilMs }: Window, random: RandomSource): Generator<Turn, void> {
  const { holdMs, gapMs } = fitTiming(fault.timing, untilMs - fromMs);
  for (let atMs = fromMs; ; ) {
    const beginMs = atMs + between(random, gapMs[0], gapMs[1]);
    const endMs = beginMs + between(random, holdMs[0], holdMs[1]);
    if (endMs > untilMs) return;
    yield { fault: fault.name, atMs: beginMs, forMs: endMs - beginMs, solo: false };
    atMs = endMs;
  }
}

/** Narrows the timing's ranges, and scales them if necessary, so that every possible turn fits in `timeMs`. */
function fitTiming(timing: Fault['timing'], timeMs: number): Pick<Fault['timing'], 'holdMs' | 'gapMs'> {
  const { holdMs, gapMs } = timing;
  // A small margin, so that rounding errors cannot push gap plus hold past the limit.
  const eachMs = 0.998 * timeMs;
  const minTurnMs = holdMs[0] + gapMs[0];
  if (eachMs >= minTurnMs) {
    const spreadMs = holdMs[1] - holdMs[0] + (gapMs[1] - gapMs[0]);
    const share = spreadMs === 0 ? 0 : Math.min(1, (eachMs - minTurnMs) / spreadMs);
    return { holdMs: narrowed(holdMs, share), gapMs: narrowed(gapMs, share) };
  }
  if (timing.rigid === undefined) {
    const scale = eachMs / minTurnMs;
    return { holdMs: [holdMs[0] * scale, holdMs[0] * scale], gapMs: [gapMs[0] * scale, gapMs[0] * scale] };
  }
  const restMs = Math.min(gapMs[0], Math.max(minGapMs, eachMs - holdMs[0]));
  return { holdMs: [holdMs[0], holdMs[0]], gapMs: [restMs, restMs] };
}

const narrowed = ([low, high]: readonly [number, number], share: number): readonly [number, number] => [
  low,
  low + share * (high - low),
];
