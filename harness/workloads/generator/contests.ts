/** Random operations rarely collide. A contest is a script for one key, in which several clients act at the same moment. */
import { nsPerMs } from '../../support/time.ts';
import { withRest } from './combinators.ts';
import type { ClientOperation, Completed, Context, Generator, Next } from './generator.ts';

export interface Move {
  readonly operation: (process: number) => ClientOperation;
  /** Only this client may perform it. If that client has been retired, the move is left out. */
  readonly by?: number;
  readonly notBy?: number | readonly number[];
  /** The client waits until then before it sends the request, which is more exact than the start of a round. */
  readonly atNs?: number;
}

/** Moves that different clients start together. A round waits for two free clients, and uses more if there are more. */
export interface Round {
  readonly moves: readonly Move[];
  /** The delay after the previous round has completed. */
  readonly afterMs?: number;
  /** The round goes before the background and the other scripts. */
  readonly isUrgent?: boolean;
  /** The round starts as soon as it is due, and is not counted in the share of the contests. */
  readonly isPunctual?: boolean;
  /**
   * Chooses the next round from the outcomes of this one, which started at `startNs`. Several rounds fork the script,
   * and none ends it.
   */
  readonly next: (completed: readonly Completed[], context: Context, startNs: number) => Round | readonly Round[];
}

export interface ContestOptions {
  /** The first round of each script. The scripts run concurrently. */
  readonly scripts: readonly Round[];
  /** The workers that take part perform this many operations of the background for each move, if it has them. */
  readonly backgroundRatio: number;
  /** Default: all workers. */
  readonly takesPart?: (worker: number, workers: number) => boolean;
}

export const movesOf = (operations: readonly ClientOperation[]): Move[] =>
  operations.map((operation) => ({ operation: () => operation }));

/** Other clients may hang, so a round waits for a second one only about as long as a successful round takes. */
const minPatienceNs = 20 * nsPerMs;
const maxPatienceNs = 1000 * nsPerMs;
/** After a round that no client could perform. */
const skippedRoundMs = 100;

interface Script {
  readonly round: Round;
  readonly dueNs: number;
  /** Since when one client has been waiting for a second. */
  readonly gatheringNs?: number;
  readonly sent?: { readonly atNs: number; readonly open: readonly number[]; readonly completed: readonly Completed[] };
}

interface Assignment {
  readonly worker: number;
  readonly operation: ClientOperation;
}

interface State {
  readonly options: ContestOptions;
  readonly background: Generator;
  /** The one that has waited longest comes first. */
  readonly scripts: readonly Script[];
  /** The rest of the round that is being sent. */
  readonly unsent: readonly Assignment[];
  /** The operations that the background may perform before the next round. */
  readonly owed: number;
  readonly patienceNs: number;
}

/** Interleaves contests with a background load, which sees only its own operations. */
export const withContests = (background: Generator, options: ContestOptions): Generator => ({
  next(context) {
    const scripts = options.scripts.map((round) => scheduled(round, context.nowNs));
    const state = { options, background, scripts, unsent: [], owed: 0, patienceNs: maxPatienceNs };
    return apartFromCompletions(generatorOf(state)).next(context);
  },
  update() {
    return this;
  },
});

const noBackground: Generator = { next: () => ({ kind: 'wait', rest: noBackground }), update: () => noBackground };

/** Ends with the last script. */
export const contestsOnly = (scripts: readonly Round[]): Generator =>
  withContests(noBackground, { scripts, backgroundRatio: 0 });

/** Too short to count as a pause of the workload. */
export const instantNs = 1000;

/**
 * A replay starts each operation at its recorded time. If one client's completion started another client's operation in
 * the same nanosecond of virtual time, the replay could order the two differently.
 */
const apartFromCompletions = (inner: Generator, phase: 'busy' | 'waiting' | 'woken' = 'busy'): Generator => ({
  next(context) {
    if (phase === 'woken')
      return { kind: 'wait', untilNs: context.nowNs + instantNs, rest: apartFromCompletions(inner, 'waiting') };
    const next = inner.next(context);
    return next.kind === 'done'
      ? next
      : withRest(next, apartFromCompletions(next.rest, next.kind === 'wait' ? 'waiting' : 'busy'));
  },
  update: (completed) => apartFromCompletions(inner.update(completed), phase === 'busy' ? phase : 'woken'),
});

const scheduled = (round: Round, nowNs: number): Script => ({ round, dueNs: nowNs + (round.afterMs ?? 0) * nsPerMs });

const generatorOf = (state: State): Generator => ({
  next(context) {
    if (state.unsent.length > 0) return nextUnsent(state, context);
    const current = advanced(state, context);
    if (current.scripts.length === 0 && current.background === noBackground) return { kind: 'done' };
    const isUrgent = current.scripts.some(({ round, sent }) => round.isUrgent && sent === undefined);
    const punctual = nextPunctual(current, context);
    if (punctual !== undefined) return punctual;
    if (isUrgent || current.owed === 0) return nextRound(current, context);
    const next = current.background.next(context);
    if (next.kind === 'done') return next;
    if (next.kind === 'wait') return nextRound({ ...current, background: next.rest }, context);
    const counts = current.options.takesPart?.(next.worker, context.workers) ?? true;
    return withRest(next, generatorOf({ ...current, background: next.rest, owed: current.owed - Number(counts) }));
  },
  update(completed) {
    const at = state.scripts.findIndex(({ sent }) => sent?.open.includes(completed.worker));
    const script = state.scripts[at];
    const isUnsent = state.unsent.some(({ worker }) => worker === completed.worker);
    if (script?.sent === undefined || isUnsent)
      return generatorOf({ ...state, background: state.background.update(completed) });
    const open = script.sent.open.filter((worker) => worker !== completed.worker);
    const sent = { ...script.sent, open, completed: [...script.sent.completed, completed] };
    return generatorOf({ ...state, scripts: state.scripts.with(at, { ...script, sent }) });
  },
});

/** Moves on the scripts whose rounds have completed. `update` cannot, because it has no clock. */
function advanced(state: State, context: Context): State {
  const script = state.scripts.find(({ sent }) => sent?.open.length === 0);
  if (script?.sent === undefined) return state;
  const { nowNs } = context;
  const { completed, atNs } = script.sent;
  const fromNs = completed.length === 0 ? nowNs + skippedRoundMs * nsPerMs : nowNs;
  const following = [script.round.next(completed, context, atNs)].flat().map((round) => scheduled(round, fromNs));
  const hasSucceeded = completed.length > 0 && completed.every(({ type }) => type === 'ok');
  const patienceNs = hasSucceeded ? Math.min(maxPatienceNs, minPatienceNs + 2 * (nowNs - atNs)) : minPatienceNs;
  const others = state.scripts.filter((other) => other !== script);
  const scripts = following[0]?.round.isUrgent ? [...following, ...others] : [...others, ...following];
  return advanced({ ...state, scripts, patienceNs }, context);
}

function nextUnsent(state: State, { free }: Context): Next {
  const [first, ...unsent] = state.unsent;
  // An outer generator may have given the worker another operation meanwhile.
  if (first === undefined || !free.includes(first.worker)) return { kind: 'wait', rest: generatorOf(state) };
  return {
    kind: 'operation',
    ...first,
    ...(unsent.length > 0 && { isPaired: true }),
    rest: generatorOf({ ...state, unsent }),
  };
}

function nextPunctual(state: State, context: Context): Next | undefined {
  const { nowNs, free } = context;
  for (const [at, script] of state.scripts.entries()) {
    if (!script.round.isPunctual || script.sent !== undefined || script.dueNs > nowNs) continue;
    const unsent = assign(script.round, free, state.options, context);
    if (unsent.length === 0) continue;
    const sent = { atNs: nowNs, open: unsent.map(({ worker }) => worker), completed: [] };
    return generatorOf({ ...state, scripts: state.scripts.with(at, { ...script, sent }), unsent }).next(context);
  }
  return undefined;
}

/** Starts the first round that is due and has its clients, or else continues the background. */
function nextRound(state: State, context: Context): Next {
  const { nowNs, free, workers } = context;
  const { options, scripts } = state;
  const everyWorker = Array.from({ length: workers }, (_, worker) => worker);
  for (const [at, script] of scripts.entries()) {
    if (script.sent !== undefined || script.dueNs > nowNs) continue;
    const unsent = assign(script.round, free, options, context);
    const open = unsent.map(({ worker }) => worker);
    if (open.length < 2 && open.length < assign(script.round, everyWorker, options, context).length) {
      if (open.length === 0) continue;
      const { gatheringNs = nowNs } = script;
      const untilNs = gatheringNs + state.patienceNs;
      if (nowNs < untilNs)
        return nextInBackground({ ...state, scripts: scripts.with(at, { ...script, gatheringNs }) }, context, {
          nowNs,
          held: open,
          untilNs,
        });
    }
    const owed = open.length * options.backgroundRatio + (script.round.isUrgent ? state.owed : 0);
    const started = scripts.with(at, { ...script, sent: { atNs: nowNs, open, completed: [] } });
    return generatorOf({ ...state, scripts: started, unsent, owed }).next(context);
  }
  return nextInBackground(state, context, { nowNs, held: [], untilNs: Number.POSITIVE_INFINITY });
}

/** Workers that wait for a round from `nowNs` until `untilNs` at most. */
interface Reservation {
  readonly nowNs: number;
  readonly held: readonly number[];
  readonly untilNs: number;
}

function nextInBackground(state: State, context: Context, { nowNs, held, untilNs }: Reservation): Next {
  const free = context.free.filter((worker) => !held.includes(worker));
  const next: Next =
    free.length === 0 ? { kind: 'wait', rest: state.background } : state.background.next({ ...context, free });
  if (next.kind === 'done') return next;
  const rest = generatorOf({ ...state, background: next.rest });
  if (next.kind === 'operation') return withRest(next, rest);
  const due = state.scripts.map(({ dueNs }) => dueNs).filter((dueNs) => dueNs > nowNs);
  const earliestNs = Math.min(untilNs, next.untilNs ?? untilNs, ...due);
  return Number.isFinite(earliestNs) ? { kind: 'wait', untilNs: earliestNs, rest } : { kind: 'wait', rest };
}

function assign(
  { moves }: Round,
  among: readonly number[],
  { takesPart }: ContestOptions,
  context: Context,
): Assignment[] {
  const left = among.filter((worker) => takesPart?.(worker, context.workers) ?? true);
  return moves.flatMap(({ operation, by, notBy, atNs }) => {
    const at = left.findIndex((worker) => {
      const process = context.processOf(worker);
      const isBarred = typeof notBy === 'object' ? notBy.includes(process) : process === notBy;
      return !isBarred && (by === undefined || process === by);
    });
    if (at === -1) return [];
    const delay = atNs !== undefined && { thinkMs: Math.max(0, atNs - context.nowNs) / nsPerMs };
    return left
      .splice(at, 1)
      .map((worker) => ({ worker, operation: { ...operation(context.processOf(worker)), ...delay } }));
  });
}
