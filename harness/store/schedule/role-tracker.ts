/** Gives the nodes of a replay on real processes the roles that they had in the schedule. */

import { type Action, type DirectedLink, linkName, swapNodes } from '../../../nemesis/actions/action.ts';
import type { Cluster } from '../../../nemesis/cluster.ts';
import type { Time } from '../../../nemesis/fault.ts';
import type { StepRecorder } from '../../../nemesis/step.ts';
import { defined } from '../../support/defined.ts';
import { seconds } from '../../support/format.ts';
import { nsPerMs } from '../../support/time.ts';
import { withActionLeaders } from './action-leaders.ts';
import { awaitElection, electionsWithCause } from './elections.ts';
import { type Alignment, type AlignmentRequest, NodeMapping } from './node-mapping.ts';
import { ReplayClock } from './replay-clock.ts';
import type { Election, Schedule } from './schedule.ts';

/** Queries start this long before an action, because one takes its full timeout while a node is paused. */
const lookaheadMs = 1000;
const pollMs = 10;
const minElectionWaitMs = 5000;
/** The actions of one fault, such as the kills of a majority, start within this time. They need the same mapping. */
const simultaneousMs = 20;
const maxListed = 3;

export interface RoleTrackerOptions {
  readonly schedule: Schedule;
  readonly cluster: Pick<Cluster, 'leader' | 'groups' | 'administration'>;
  readonly steps?: Pick<StepRecorder, 'elected'> | undefined;
  /** The leader at the start of the load. */
  readonly leader: string | undefined;
  /** The nodes that can replace a node, including itself. */
  readonly peersOf: (node: string) => readonly string[];
  readonly time: Time;
  /** See `RunPlan.failoverMs`. */
  readonly failoverMs?: number | undefined;
}

export class RoleTracker {
  /** The schedule's actions, with their recorded leaders. */
  readonly actions: readonly Action[];
  readonly clock: ReplayClock;
  readonly #cluster: RoleTrackerOptions['cluster'];
  readonly #steps: RoleTrackerOptions['steps'];
  /** Those that are still to come. */
  #elections: readonly Election[];
  readonly #mapping: NodeMapping;
  readonly #peersOf: (node: string) => readonly string[];
  readonly #beganMs: number;
  readonly #electionWaitMs: number;
  /** The latest response, by group and for the whole cluster. Empty if it is too old for the next action. */
  #leaders = new Map<string | undefined, string | undefined>();
  #last: { readonly recorded: string; readonly atMs: number; readonly alignment: Alignment } | undefined;
  /** The time of the latest actions that have started. */
  #startedMs = -1;
  /** A wait has timed out, and no leader has been found since. Further waits would only prolong the replay. */
  #hasTimedOut = false;
  readonly #misses = new Set<string>();

  constructor({ schedule, cluster, steps, leader, peersOf, time, failoverMs = 0 }: RoleTrackerOptions) {
    this.#electionWaitMs = Math.max(minElectionWaitMs, 3 * failoverMs);
    this.actions = withActionLeaders(schedule).actions;
    this.clock = new ReplayClock(time);
    this.#cluster = cluster;
    this.#steps = steps;
    this.#elections = electionsWithCause(schedule);
    this.#mapping = new NodeMapping(this.actions, peersOf, cluster.administration?.isUserDefined?.() ?? false);
    this.#peersOf = schedule.leaders.length === 0 ? (node) => [node] : peersOf;
    this.#beganMs = time.nowMs();
    this.#leaders.set(undefined, leader);
    const recorded = schedule.leaders[0]?.node;
    if (recorded !== undefined)
      this.#mapping.align({ recorded, actual: leader, atMs: 0, active: [], acceptsIsolated: true });
  }

  /** The node that currently replaces a recorded one. */
  actualOf(node: string): string {
    return this.#mapping.actualOf(node);
  }

  /** Every link that may come to replace one of these. */
  possibleLinks(recorded: readonly DirectedLink[]): DirectedLink[] {
    const links = recorded.flatMap(([from, to]) =>
      this.#peersOf(from).flatMap((one) => this.#peersOf(to).map((other): DirectedLink => [one, other])),
    );
    return [...new Map(links.filter(([from, to]) => from !== to).map((link) => [linkName(link), link])).values()];
  }

  /** Queries the leader ahead of each action, so that the action need not wait for a response. */
  async watch(stop: AbortSignal): Promise<void> {
    const times = this.actions
      .filter(({ leader, trigger }) => leader !== undefined && trigger === undefined)
      .map(({ atMs }) => atMs);
    const leftMs = (): number =>
      Math.min(...times.filter((ms) => ms > this.#startedMs)) - (this.clock.nowMs() - this.#beganMs);
    while (!stop.aborted && Number.isFinite(leftMs())) {
      if (leftMs() > lookaheadMs + pollMs) {
        this.#leaders.clear();
        await this.clock.sleep(leftMs() - lookaheadMs, stop);
      } else {
        await this.#queryLeaders();
        // The queries become more frequent as the action approaches.
        await this.clock.sleep(Math.max(pollMs, Math.min(leftMs(), lookaheadMs) / 2), stop);
      }
    }
  }

  async #queryLeaders(): Promise<void> {
    const leader = await this.#cluster.leader().catch(() => undefined);
    this.#leaders = new Map(this.#cluster.groups?.().map(({ name, leader }) => [name, leader]));
    this.#leaders.set(undefined, leader);
  }

  /** Waits for the recorded elections up to this time, so that what followed each keeps its distance from it. */
  async followElections(untilMs: number, active: readonly Action[], signal: AbortSignal): Promise<void> {
    const due = this.#elections.filter((election) => election.untilMs <= untilMs);
    this.#elections = this.#elections.filter((election) => !due.includes(election));
    for (const election of due) {
      const { group, leader: recorded, untilMs: atMs } = election;
      const candidates = election.candidates.map(this.#mapping.actualOf);
      const findWinner = async (): Promise<string | undefined> => {
        await this.#queryLeaders();
        return candidates.find((node) => node === this.#leaders.get(group));
      };
      const won = await awaitElection(election, { clock: this.clock, beganMs: this.#beganMs, findWinner, signal });
      if (won === undefined) continue;
      this.#steps?.elected({ candidates, leader: won.leader, ...(group !== undefined && { group }) }, won.waitedMs);
      this.#mapping.align({ recorded, actual: won.leader, atMs, active, acceptsIsolated: true });
    }
  }

  /** Returns the actions that start now with their actual nodes. Waits if the leader has yet to be elected. */
  async retarget(starting: readonly Action[], active: readonly Action[], signal: AbortSignal): Promise<Action[]> {
    const { atMs } = defined(starting[0], 'some action starts');
    const { leader: recorded, step } = starting.find(({ leader }) => leader !== undefined) ?? {};
    if (recorded !== undefined) {
      const actual = (): string | undefined => this.#leaders.get(step?.group);
      if (this.#last?.recorded !== recorded || atMs - this.#last.atMs > simultaneousMs)
        this.#last = { recorded, atMs, alignment: await this.#align({ recorded, atMs, active }, actual, signal) };
      if (!signal.aborted) this.#noteMisses(starting, recorded, actual());
    }
    this.#startedMs = atMs;
    return starting.map((action) => this.#mapping.apply(action));
  }

  /**
   * Like `retarget`, for the actions that follow a log line. The line comes at any time and may announce a new leader,
   * so the leader is queried now, and the mapping of the other actions stays as it is.
   */
  async retargetTriggered(actions: readonly Action[], signal: AbortSignal): Promise<Action[]> {
    const { kind, atMs, leader: recorded, trigger } = defined(actions[0], 'some action starts');
    const mapped = (): Action[] => actions.map((action) => this.#mapping.apply(action));
    if (recorded === undefined || trigger?.aim !== 'leader') return mapped();
    for (const endMs = this.clock.nowMs() + this.#electionWaitMs; !signal.aborted && this.clock.nowMs() < endMs; ) {
      const actual = await this.#cluster.leader().catch(() => undefined);
      if (actual !== undefined) return mapped().map((action) => swapNodes(action, this.actualOf(recorded), actual));
      await this.clock.sleep(pollMs, signal);
    }
    if (!signal.aborted) this.#misses.add(`${kind} at ${seconds(atMs * nsPerMs)} (no leader was elected)`);
    return mapped();
  }

  async #align(
    request: Pick<AlignmentRequest, 'recorded' | 'atMs' | 'active'>,
    actual: () => string | undefined,
    signal: AbortSignal,
  ): Promise<Alignment> {
    const align = (acceptsIsolated: boolean): Alignment =>
      this.#mapping.align({ ...request, actual: actual(), acceptsIsolated });
    await this.clock.holdUntil(() => align(false) !== 'electing', this.#hasTimedOut ? 0 : this.#electionWaitMs, signal);
    const alignment = align(true);
    if (alignment === 'electing' || alignment === 'found') this.#hasTimedOut = alignment === 'electing';
    return alignment;
  }

  #noteMisses(starting: readonly Action[], recorded: string, actual: string | undefined): void {
    const { alignment, atMs } = defined(this.#last, 'an alignment precedes its use');
    // A fault that has deposed the leader leaves the cluster without one, in the recorded run too.
    if (alignment === 'found' || (alignment === 'deposed' && actual === undefined)) return;
    const expected = this.actualOf(recorded);
    const reason = alignment === 'electing' ? 'no leader was elected' : `${actual} led instead of ${expected}`;
    for (const action of starting) {
      const nodes = this.#mapping.targetsOf(action);
      const isAffected = alignment === 'electing' || nodes.some((node) => node === expected || node === actual);
      if (nodes.length > 0 && isAffected) this.#misses.add(`${action.kind} at ${seconds(atMs * nsPerMs)} (${reason})`);
    }
  }

  /** Reports the actions that may have hit a node in another role than in the recorded run. */
  get notes(): string[] {
    const misses = [...this.#misses];
    if (misses.length === 0) return [];
    const more = misses.length > maxListed ? ` and ${misses.length - maxListed} more` : '';
    return [
      `the replay could not give the nodes their recorded roles for ${misses.slice(0, maxListed).join(', ')}${more}`,
    ];
  }
}
