/** Finds out whether only the leader serves requests, by sending the same operations to every node. */
import { canonical } from '../../../checkers/history/tables/values.ts';
import type { Cluster } from '../../../nemesis/cluster.ts';
import type { HttpResponse } from '../../../system-under-test/contract/http.ts';
import { type Condition, rejectionCondition } from './distinguishing-condition.ts';
import type { Exchange, Trial } from './experiment.ts';
import { isDecidedByUser } from './indefinite-outcomes.ts';
import { changesOf, readsOf, type Sample, stepOf } from './sample-operations.ts';

/** Time for a write to become visible, and for followers to learn of a new leader. */
const settleMs = 500;
const maxRounds = 3;

export interface Attempt extends Exchange {
  readonly sample: Sample;
  readonly key: string;
  /** Whether any node shows its effect. Undefined for a read, and if no operation can show it. */
  readonly tookEffect: boolean | undefined;
}

/** An operation that the leader served and every follower rejected. */
export interface Rejection {
  readonly served: Attempt;
  readonly rejected: readonly Attempt[];
}

export interface FollowerEvidence {
  readonly leader: string;
  readonly rejections: readonly Rejection[];
  /** Every attempt of the last round. */
  readonly attempts: readonly Attempt[];
}

/**
 * Resolves to undefined unless the followers of one leader reject an operation in two successive rounds. A single round
 * could have met an election.
 */
export async function observeFollowers(trial: Trial, cluster: Cluster): Promise<FollowerEvidence | undefined> {
  if (trial.nodes.length < 2) return undefined;
  const changes = changesOf(trial.system);
  const reads = readsOf(trial.system);
  let previous: FollowerEvidence | undefined;
  for (let round = 0; round < maxRounds; round++) {
    const samples = round === 0 ? [...changes.slice(0, 1), ...reads.slice(0, 1)] : [...changes, ...reads];
    const attempts = await attemptEverywhere(trial, samples, round);
    if (attempts.every(isServed)) return undefined;
    const evidence = evidenceIn(attempts, trial.system.health.hasLeader ? await cluster.leader() : undefined, trial);
    if (evidence !== undefined && evidence.leader === previous?.leader) return evidence;
    if (evidence === undefined && round > 0) return undefined;
    previous = evidence;
  }
  return undefined;
}

const isServed = ({ outcome, tookEffect }: Attempt): boolean => outcome.kind === 'ok' && tookEffect !== false;

async function attemptEverywhere(trial: Trial, samples: readonly Sample[], round: number): Promise<Attempt[]> {
  const sent: Omit<Attempt, 'tookEffect'>[] = [];
  // One at a time, because a system may reject concurrent writes.
  for (const sample of samples)
    for (const node of trial.nodes) {
      const key = trial.key(`follower-${round}-${sample.name}-${node}`);
      sent.push({ ...(await trial.exchange(stepOf(sample, key), node)), sample, key });
    }
  const withEffects = () => Promise.all(sent.map(async (one) => ({ ...one, tookEffect: await effectOf(trial, one) })));
  const attempts = await withEffects();
  if (attempts.every(isServed)) return attempts;
  await trial.sleep(settleMs);
  return withEffects();
}

async function effectOf(trial: Trial, { sample, key }: Pick<Attempt, 'sample' | 'key'>): Promise<boolean | undefined> {
  const { effect } = sample;
  if (effect === undefined || !Object.hasOwn(trial.system.operations, effect.read)) return undefined;
  const results = await Promise.all(trial.nodes.map((node) => trial.performOn(node, [effect.read, key])));
  const values = results.flatMap(({ outcome }) => (outcome.kind === 'ok' ? [canonical(outcome.value ?? null)] : []));
  return values.length === 0 ? undefined : values.includes(canonical(effect.value));
}

/** Without a `reported` leader, the leader is the only node that serves every operation. */
function evidenceIn(
  attempts: readonly Attempt[],
  reported: string | undefined,
  trial: Trial,
): FollowerEvidence | undefined {
  const bySample = [...Map.groupBy(attempts, ({ sample }) => sample).values()].filter((same) => same.some(isServed));
  const serving = trial.nodes.filter((node) =>
    bySample.every((same) => same.some((one) => one.node === node && isServed(one))),
  );
  const leader = reported ?? (serving.length === 1 ? serving[0] : undefined);
  if (leader === undefined) return undefined;
  const rejectionsBy = (rejects: (attempt: Attempt, served: Attempt) => boolean) =>
    bySample.flatMap((same): Rejection[] => {
      const served = same.find((one) => one.node === leader && isServed(one));
      const rejected = same.filter(({ node }) => node !== leader);
      return served !== undefined && rejected.every((one) => rejects(one, served)) ? [{ served, rejected }] : [];
    });
  const proven = rejectionsBy((one, served) => isRejected(one, served, trial));
  if (proven.length === 0) return undefined;
  // An operation without a visible effect, such as a read, is also rejected if it gets the same kind of response.
  const conditions = conditionsFor(proven, servedResponses(attempts, leader));
  const looksRejected = ({ response, tookEffect }: Attempt): boolean =>
    tookEffect !== true && response !== undefined && conditions.some(({ holds }) => holds(response));
  const rejections = rejectionsBy((one, served) => isRejected(one, served, trial) || looksRejected(one));
  return { leader, rejections, attempts };
}

export const responsesOf = (attempts: readonly Attempt[]): HttpResponse[] =>
  attempts.flatMap(({ response }) => response ?? []);

export const servedResponses = (attempts: readonly Attempt[], leader: string): HttpResponse[] =>
  responsesOf(attempts.filter((one) => one.node === leader && isServed(one)));

/** One condition for each operation and status. */
export const conditionsFor = (rejections: readonly Rejection[], served: readonly HttpResponse[]): Condition[] =>
  rejections.flatMap(({ rejected }) =>
    [...Map.groupBy(responsesOf(rejected), ({ status }) => status).values()].flatMap(
      (same) => rejectionCondition(same, served) ?? [],
    ),
  );

/** A timeout is no rejection: the follower may have forwarded the request. */
function isRejected({ outcome, response, tookEffect }: Attempt, served: Attempt, { system }: Trial): boolean {
  if (outcome.kind === 'ok') return tookEffect === false && differs(response, served.response);
  if (outcome.kind === 'fail') return isDecidedByUser(system, outcome);
  const isTimeout = [408, 504].includes(response?.status ?? 0) || timeoutWords.test(outcome.error);
  return tookEffect !== true && isDecidedByUser(system, outcome) && !isTimeout;
}

const timeoutWords = /time[ds]?[ -]?out|deadline|no response within/i;

/** A follower that responds like the leader and loses the write has not rejected it. */
const differs = (response: HttpResponse | undefined, served: HttpResponse | undefined): boolean =>
  response !== undefined && served !== undefined && rejectionCondition([response], [served]) !== undefined;
