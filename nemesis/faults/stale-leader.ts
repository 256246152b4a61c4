/**
 * Creates a leader that is unaware of its successor. The leader is paused, and on resuming its timers fire and delayed
 * messages arrive.
 *
 * Every other injection is gradual. The largest minority stays on the leader's side, so one late response completes a
 * majority. The leader loses the other followers one at a time, so some of its requests get only part of their
 * responses. The last follower loses the leader first, and therefore retries its request. The leader then regains the
 * followers one at a time.
 *
 * Evidence: the processes are stopped, and the first link that was cut is silent.
 */

import { capabilityOf } from '../capability.ts';
import type { Link, NodeName } from '../cluster.ts';
import { defined } from '../defined.ts';
import { type Fault, observeAll, proven, type Stage, unmeasurable, unproven } from '../fault.ts';
import { intBetween, shuffled } from '../random.ts';
import { type FaultKind, type FaultSettings, perNode } from './kind.ts';
import { pauseAndVerify, resumeAndVerify } from './pause.ts';
import { succession } from './succession.ts';
import { smallestMajority } from './targets.ts';

/** A follower, and the delay until the next step. */
type Step = { readonly node: NodeName; readonly thenMs: number };

export type StaleLeaderTarget = {
  /** The nodes to pause: the leader and the followers on its side. */
  readonly nodes: readonly [leader: NodeName, ...loyal: NodeName[]];
  /** The order in which the leader loses its followers. Empty means all at once. */
  readonly lost: readonly Step[];
  /** The order in which it regains them, except that the successor comes last. Empty means all at once. */
  readonly found: readonly Step[];
};

/** Long enough for a follower to forward a request, and too short for the leader to step down. */
const lossGapMs = [60, 150] as const;
/** Long enough for the leader to process the messages it has received. */
const returnGapMs = [40, 90] as const;
/** A gradual injection uses up much of its turn before the pause, so it also waits this long for the election. */
const electionMs = 2000;
const pollIntervalMs = 100;

const between = (these: readonly NodeName[], steps: readonly Step[]): Link[] =>
  these.flatMap((one) =>
    steps.flatMap(({ node }) => [
      { from: one, to: node },
      { from: node, to: one },
    ]),
  );

export const staleLeader = (settings: Pick<FaultSettings, 'promisesFailover'> = {}): Fault<StaleLeaderTarget> => ({
  name: 'stale-leader',
  summary: 'pauses the leader until a successor is elected, then delivers its delayed messages in any order',
  // Longer than an election and than short leases.
  timing: { holdMs: [2600, 3600], gapMs: [1400, 1800], rigid: true, exclusive: true },
  role: 'leader',
  goal: succession(settings),

  possible({ nodes, roles, partitioning, processes, pauseObstacle }) {
    if (roles?.names.includes('leader') !== true) return 'this system does not report its leader';
    if (partitioning === undefined || processes === undefined) return 'it needs both partitions and pauses';
    return pauseObstacle ?? (nodes.length >= 3 || `it needs 3 nodes, but there are ${nodes.length}`);
  },

  aim({ cluster, leader, random, draw }) {
    if (leader === undefined) return undefined;
    if (draw(['gradual', 'sudden']) === 'sudden') return { nodes: [leader], lost: [], found: [] };
    const followers = shuffled(random, cluster.nodes).filter((node) => node !== leader);
    const majority = followers.slice(0, smallestMajority(cluster.nodes.length));
    const steps = ([minMs, maxMs]: readonly [number, number]): Step[] =>
      shuffled(random, majority).map((node) => ({ node, thenMs: intBetween(random, minMs, maxMs) }));
    return { nodes: [leader, ...followers.slice(majority.length)], lost: steps(lossGapMs), found: steps(returnGapMs) };
  },

  observe: ({ hits }, { nodes, lost }) =>
    observeAll([hits?.stop?.(nodes), lost.length === 0 ? undefined : hits?.links?.(between(nodes, lost), 'cut')]),

  async inject({ cluster, time, signal }: Stage, { nodes, lost }) {
    if (lost.length === 0) return pauseAndVerify(capabilityOf(cluster, 'processes'), nodes);
    const [leader] = nodes;
    const links = capabilityOf(cluster, 'partitioning');
    const toLeader = lost.map(({ node }): Link => ({ from: node, to: leader }));
    const first = toLeader.slice(0, 1);
    await links.cut(first);
    const { state, how } = defined((await links.probe(first))[0], 'each probe has a result');
    const link = `${defined(lost[0], 'some link is lost').node}>${leader}`;
    if (state === 'through') return unproven(`${link} still carries data after the cut`, { link, how });
    if (state === 'unmeasurable') return unmeasurable(`${link} could not be measured: ${how}`, { link, how });
    const losses = [...toLeader.slice(0, -1), { from: leader, to: defined(lost.at(-1), 'some link is lost').node }];
    for (const [at, { thenMs }] of lost.entries()) {
      await links.cut(losses.slice(0, at + 1));
      await time.sleep(thenMs, signal);
    }
    await links.cut(between(nodes, lost));
    const paused = await pauseAndVerify(capabilityOf(cluster, 'processes'), nodes);
    if (!paused.proven) return paused;
    const deadlineMs = time.nowMs() + electionMs;
    while (
      !signal.aborted &&
      time.nowMs() < deadlineMs &&
      (await cluster.leader().catch(() => undefined)) === undefined
    )
      await time.sleep(pollIntervalMs, signal);
    return proven(`${link} was dead, and the leader ${leader} was paused`, { link, how, ...paused.measured });
  },

  async heal({ cluster, time, signal }: Stage, { nodes, found }) {
    const [leader, ...loyal] = nodes;
    const links = capabilityOf(cluster, 'partitioning');
    const processes = capabilityOf(cluster, 'processes');
    const successor = await cluster.leader().catch(() => undefined);
    if (found.length > 0 && (await processes.state(leader)) === 'stopped') {
      // The successor, and any node that received a message from the old leader, would reveal the new term to it.
      const apart = [...between(loyal, found), ...found.map(({ node }): Link => ({ from: leader, to: node }))];
      const order = found.toSorted((a, b) => Number(a.node === successor) - Number(b.node === successor));
      const blockedInbound = (from: number): Link[] =>
        order.slice(from).map(({ node }) => ({ from: node, to: leader }));
      await links.cut([...apart, ...blockedInbound(0)]);
      await Promise.all(nodes.map((node) => processes.resume(node)));
      for (const [at, { thenMs }] of order.entries()) {
        await time.sleep(thenMs, signal);
        await links.cut([...apart, ...blockedInbound(at + 1)]);
      }
      await time.sleep(returnGapMs[1], signal);
    }
    await links.cut([]);
    const resumed = await resumeAndVerify(processes, nodes);
    const hasSuccessor = successor !== undefined && successor !== leader;
    const what = `${resumed.what}; ${hasSuccessor ? `${successor} had taken over` : 'no successor was elected'}`;
    return { ...resumed, what, measured: { ...resumed.measured, successor: hasSuccessor ? successor : null } };
  },
});

export const staleLeaderKind: FaultKind<StaleLeaderTarget> = {
  name: 'stale-leader',
  searchTimeLimit: '1m',
  variants: [],
  hasOwnTarget: true,
  make: (_, settings) => staleLeader(settings),
  combines: ['partition', 'pause'],
  whyNotMixed: ({ pluggedIn }) =>
    pluggedIn ? undefined : 'in a reference system, scenarios reach such states in far less time',
  usesLinks: true,
  needs: 'leader',
  remedy: "report the leader in 'status', and use three or more nodes that can be partitioned and paused",
  actions: [],
  actionsOf: ({ nodes }) => perNode(nodes, (node) => ({ kind: 'pause', node })),
  stopsNodes: true,
  // Replacing the leader may take longer than the fault lasts.
  mayInterrupt: 'leader',
};
