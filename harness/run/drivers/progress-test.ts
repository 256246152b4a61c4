import type { Value } from '../../../checkers/history/operation.ts';
import type { Cluster } from '../../../nemesis/cluster.ts';
import { healAll } from '../../../nemesis/heal-all.ts';
import { drawMinority, injectMinorityFault, type Minority, prepareMinorityFault } from '../../../nemesis/minority.ts';
import type { Health, Statuses } from '../../../system-under-test/contract/health.ts';
import type { MinorityTest, NodeSighting } from '../../store/observations.ts';
import { randomFrom } from '../../support/random.ts';
import { nsPerMs, sleep, type Time } from '../../support/time.ts';
import type { NamedOutage } from '../availability/outages.ts';
import type { ResponseCounts, Watch } from '../clients/clients.ts';

const pollMs = 10;
/**
 * The minority stays lost for at least this share of the time limit, so that partitioned nodes have time to start
 * elections.
 */
const absentShare = 0.2;

/** How long responses are observed, for a system that guarantees a response to every operation. */
const responseWindowMs = 2000;
/** Fewer missing responses than this are tolerated, because some messages are slow on any network. */
const minMissingResponses = 3;
const missingShare = 0.02;

/** An operation that clients still attempt without success after this share of the time limit counts as refused. */
const refusedShare = 0.5;
/**
 * An operation may need the lost node itself, and a few clients that block on it attempt little else. So while the
 * cluster serves other operations, one counts as refused only after this many invocations and completions, or after
 * `maxTimeLimitFactor` times the time limit.
 */
const minActiveCount = 40;
const maxTimeLimitFactor = 10;

export interface ProgressTestOptions {
  readonly cluster: Cluster;
  readonly time: Time;
  readonly seed: number;
  /** The system's guaranteed bound, plus the time that clients may spend waiting for a lost node. */
  readonly withinMs: number;
  /** The system may need any of its nodes to serve, so no node is taken down. */
  readonly needsAllNodes: boolean;
  /** Whether the run must not inject this kind of fault. */
  readonly isExcluded?: (fault: string) => boolean;
  /** The delay after which the system guarantees a response to every operation despite the loss. */
  readonly respondsAfterMs: number | undefined;
  /** Starts counting operations and missing responses. */
  readonly watchResponses: () => ResponseCounts;
  /** Starts watching the load. Called just before nodes are lost. */
  readonly begin: () => Watch;
  /** Queries the status of every node. */
  readonly queryStatuses: () => Promise<Statuses>;
  /** Makes clients avoid these nodes. */
  readonly avoid: (nodes: readonly string[]) => void;
  readonly note: (f: string, value: Value) => void;
  readonly signal: AbortSignal;
}

/** How the load fared while a minority was lost. */
export interface ProgressTestResult extends MinorityTest {
  /** Status of every node just before the minority returned. */
  readonly before: Statuses;
}

/**
 * Takes down a minority of the nodes and waits, under load, until the rest have served every kind of operation or the
 * time limit expires. Then heals everything. Used only on virtual time, because a busy host would make a healthy
 * cluster look slow.
 */
export async function testProgress(options: ProgressTestOptions): Promise<ProgressTestResult> {
  const { cluster, time, seed, withinMs, needsAllNodes, begin, queryStatuses, avoid, note, signal, respondsAfterMs } =
    options;
  const random = randomFrom(seed, 'minority');
  const drawn = needsAllNodes
    ? undefined
    : drawMinority(cluster, await cluster.leader(), seed, random, options.isExcluded);
  const clock = { nowMs: () => time.nowNs() / nsPerMs, sleep: (ms: number) => sleep(time, ms) };
  const before = await queryStatuses();
  // A cluster that rejects the membership change may be stuck. In that case no node is taken down, and the load reveals
  // it.
  const minority =
    drawn &&
    (await prepareMinorityFault(cluster, drawn, clock).then(
      async () => unlessCaughtUp(drawn, before, await queryStatuses()),
      () => undefined,
    ));
  const unserved = begin();
  const startNs = time.nowNs();
  const elapsedMs = (): number => (time.nowNs() - startNs) / nsPerMs;
  note('minority-start', minority === undefined ? {} : { outage: minority.outage, nodes: minority.nodes });
  avoid(minority?.nodes ?? []);
  if (minority !== undefined) await injectMinorityFault(cluster, minority);
  let early = unserved();
  const kinds = early.size;
  const isRefused = (): boolean => [...unserved()].some(([f, active]) => active > (early.get(f) ?? 0));
  const isHardlyTried = (): boolean =>
    unserved().size < kinds && [...unserved().values()].every((active) => active < minActiveCount);
  while (unserved().size > 0 && elapsedMs() < withinMs && !signal.aborted) {
    if (elapsedMs() < refusedShare * withinMs) early = unserved();
    await sleep(time, pollMs);
  }
  while (isRefused() && isHardlyTried() && elapsedMs() < maxTimeLimitFactor * withinMs && !signal.aborted)
    await sleep(time, pollMs);
  const afterMs = unserved().size === 0 ? Math.round(elapsedMs()) : undefined;
  const refused = isRefused();
  await sleep(time, Math.max(0, absentShare * withinMs - elapsedMs()), signal);
  const responses =
    respondsAfterMs === undefined ? noResponses : await countResponsesAfter(respondsAfterMs - elapsedMs(), options);
  const last = await queryStatuses();
  await healAll(cluster);
  avoid([]);
  note('minority-stop', { afterMs: afterMs ?? null });
  return { minority, withinMs, afterMs, refused, responses, before: last };
}

const noResponses: ResponseCounts = { completed: 0, missing: 0 };

const lacksResponses = ({ missing, completed }: ResponseCounts): boolean =>
  missing >= minMissingResponses && missing > missingShare * completed;

/**
 * One slow fsync on a healthy disk delays everything that waits for it, so responses count as missing only in two
 * consecutive windows.
 */
async function countResponsesAfter(
  waitMs: number,
  { time, signal, watchResponses }: ProgressTestOptions,
): Promise<ResponseCounts> {
  const sample = async (): Promise<ResponseCounts> => {
    const responses = watchResponses();
    await sleep(time, responseWindowMs, signal);
    return { ...responses };
  };
  await sleep(time, Math.max(0, waitMs), signal);
  const first = await sample();
  return lacksResponses(first) ? sample() : first;
}

/** With fewer entries applied during the preparation, a new server may have caught up at some point. */
const minAppliedEntries = 50;

/**
 * A new server that has caught up is entitled to vote. Losing it together with the dead nodes would lose too many
 * votes, so if it may have caught up, only the new server is partitioned.
 */
function unlessCaughtUp(minority: Minority, before: Statuses, now: Statuses): Minority {
  const isBusy = appliedIn(now) - appliedIn(before) >= minAppliedEntries;
  return minority.outage !== 'new' || isBusy ? minority : { outage: 'cut-off', nodes: minority.nodes.slice(0, 1) };
}

const appliedIn = (statuses: Statuses): number =>
  Math.max(0, ...[...statuses.values()].map((status) => status?.applied ?? 0));

const outageDescriptions = {
  dead: 'dead',
  stopped: 'stopped',
  'cut-off': 'partitioned',
  deaf: 'unable to receive',
  mute: 'unable to send',
} as const;

function describeMinority({ outage, nodes }: Minority): string {
  const [newcomer, ...dead] = nodes;
  return outage === 'new'
    ? `${dead.join(', ')} dead and ${newcomer} new`
    : `${nodes.join(', ')} ${outageDescriptions[outage]}`;
}

/** How a cluster missed its progress bound. */
export interface ProgressFailure {
  readonly problem: 'no progress' | 'needless election' | 'no recovery';
  /** For `no progress`, the state of the nodes: `only n3 dead`. */
  readonly outage?: string;
  /** For `no progress`: an outage during the load that exceeded a declared bound. */
  readonly missed?: Omit<NamedOutage, 'isOpen'> & { readonly withinMs: number };
  /** For `no progress`: a lock that did not become free. */
  readonly lock?: string;
  /** The indexes of operations that show it. */
  readonly operations?: readonly number[];
  /** For `no recovery`: the replicas that stayed behind. */
  readonly stopped?: readonly NodeSighting[];
  readonly why: string;
}

/** Undefined if the cluster made progress, or if clients stopped attempting the operations. */
export function stalled(result: MinorityTest): ProgressFailure | undefined {
  const { minority, afterMs, refused, withinMs, responses } = result;
  const outage = minority === undefined ? 'all nodes healthy' : `only ${describeMinority(minority)}`;
  const failure = (what: string) =>
    ({ problem: 'no progress', outage, why: `no progress: with ${outage}, ${what}` }) as const;
  if (lacksResponses(responses))
    return failure(`${responses.missing} of ${responses.completed} operations got no response`);
  if (afterMs !== undefined || !refused) return undefined;
  return failure(`not every kind of operation succeeded within ${withinMs / 1000} s`);
}

/** Undefined unless the minority's return disrupted the other nodes, according to the system's own check. */
export function disrupted(
  { minority, before }: ProgressTestResult,
  now: Statuses,
  { progress }: Health,
): string | undefined {
  const why = minority && progress?.disruption?.(before, now);
  return why ? `${why} (before, ${describeMinority(minority)})` : undefined;
}
