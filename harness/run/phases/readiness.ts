import type { Health, NodeStatus, Statuses } from '../../../system-under-test/contract/health.ts';
import type { System } from '../../../system-under-test/contract/system.ts';
import { statusTimeoutMs, whyNotReady } from '../../client/why-not-ready.ts';
import { redactKnown } from '../../config/known-secrets.ts';
import type { RunningCluster } from '../../environments/cluster/environment.ts';
import { defined } from '../../support/defined.ts';
import { nsPerMs, sleep, type Time } from '../../support/time.ts';
import { samplesOf } from '../observe/status-log.ts';
import { divergenceIn } from '../verdict/replicas.ts';

const pollMs = 50;

export interface WaitOptions {
  readonly running: RunningCluster;
  readonly health: Health;
  /** Provides the request timeout, and the reason that a node is not ready. */
  readonly system?: System;
  readonly nodes: readonly string[];
  readonly time: Time;
  readonly limitMs: number;
  /** How long the caller has already waited for the same condition. The message includes it. */
  readonly waitedMs?: number;
  readonly signal: AbortSignal;
  /** Sees each round of statuses, and prolongs the wait beyond `limitMs` while it returns true. */
  readonly goesOn?: ((statuses: Statuses) => boolean) | undefined;
  /** Gives up once a node has crashed. */
  readonly stopsAtCrash?: boolean;
  /** Then still asks the other nodes why they are not ready. */
  readonly explainsCrash?: true;
  readonly onRequest?: (node: string, response: Promise<NodeStatus | undefined>) => void;
}

export interface WaitResult {
  /** Describes the unmet condition. Undefined if the condition was met. */
  readonly missing: string | undefined;
  readonly statuses: Statuses;
}

/** Waits until every node responds and the system's health check reports it ready. */
export const untilReady = (wait: WaitOptions): Promise<WaitResult> =>
  poll(wait, (statuses) => unresponsiveNodes(statuses) ?? wait.health.unready?.(statuses));

/** Like `untilReady`, but after faults, when a system may require more, such as replicas having caught up. */
export function untilRecovered(wait: WaitOptions): Promise<WaitResult> {
  const { unrecovered, unready } = wait.health;
  let earlier: Statuses | undefined;
  return poll(wait, (statuses) => {
    const unresponsive = unresponsiveNodes(statuses);
    if (unresponsive !== undefined) return unresponsive;
    earlier ??= statuses;
    return unrecovered === undefined ? unready?.(statuses) : unrecovered(statuses, earlier);
  });
}

export async function queryStatuses(
  wait: Pick<WaitOptions, 'running' | 'nodes' | 'system' | 'onRequest'>,
): Promise<Statuses> {
  const { running, nodes, system, onRequest } = wait;
  const responses = await Promise.all(
    nodes.map((node) => {
      const response = running.status(node, statusTimeoutMs(system));
      onRequest?.(node, response);
      return response;
    }),
  );
  return new Map(nodes.map((node, i) => [node, responses[i]]));
}

/** Without the nodes that are outside the cluster, or stay down because their files were damaged. */
export function currentMembers(running: RunningCluster, nodes: readonly string[]): string[] {
  const lost = [...(running.lostToDamage?.() ?? []), ...(running.cluster.membership?.outsiders?.() ?? [])];
  return nodes.filter((node) => !lost.includes(node));
}

async function poll(wait: WaitOptions, missingIn: (statuses: Statuses) => string | undefined): Promise<WaitResult> {
  const { time, signal, health } = wait;
  const startNs = time.nowNs();
  const endNs = startNs + wait.limitMs * nsPerMs;
  for (;;) {
    const statuses = await queryStatuses({ ...wait, nodes: currentMembers(wait.running, wait.nodes) });
    const missing = missingIn(statuses);
    const failure = wait.running.infrastructureError();
    if (failure !== undefined) return { missing: failure, statuses };
    if (missing === undefined || haveDiverged(health, statuses)) return { missing, statuses };
    const hasCrashed = wait.stopsAtCrash && wait.running.crashes().length > 0;
    const goesOn = wait.goesOn?.(statuses) ?? false;
    if (signal.aborted || hasCrashed || (time.nowNs() >= endNs && !goesOn)) {
      const isOnTime = !(hasCrashed && wait.explainsCrash) && wait.goesOn === undefined;
      const waitedMs = (wait.waitedMs ?? 0) + (isOnTime ? wait.limitMs : (time.nowNs() - startNs) / nsPerMs);
      const within = `within ${Math.round(waitedMs / 1000)} s`;
      const isSilent = signal.aborted || (hasCrashed && !wait.explainsCrash);
      const explained = isSilent ? undefined : await explainUnready(wait, statuses, within);
      return { missing: explained ?? `${missing} ${within}`, statuses };
    }
    await sleep(time, pollMs, signal);
  }
}

/** Waiting cannot fix this. */
const haveDiverged = (health: Health, statuses: Statuses): boolean =>
  divergenceIn([...statuses].flatMap(([node, status]) => samplesOf(health, node, status, { fromNs: 0, toNs: 0 }))) !==
  undefined;

/** Undefined if every node has a status, or for a built-in system, whose nodes never reject a status request. */
async function explainUnready(wait: WaitOptions, statuses: Statuses, within: string): Promise<string | undefined> {
  const { system, running, time } = wait;
  const unready = withoutStatus(statuses);
  if (system?.source === undefined || unready.length === 0) return undefined;
  const reasons = await Promise.all(
    unready.map((node) =>
      whyNotReady({ system, node, endpoint: running.cluster.addressOf?.(node), transport: running.transport(), time }),
    ),
  );
  return [...Map.groupBy(unready, (_, at) => reasons[at])]
    .map(([reason, nodes]) =>
      reason === undefined
        ? `${nodes.join(', ')} did not respond ${within}`
        : `${nodes.join(', ')} did not become ready ${within}: ${redactKnown(reason, 'output')}`,
    )
    .join('; ');
}

export const withoutStatus = (statuses: Statuses): string[] =>
  [...statuses].filter(([, status]) => status === undefined).map(([node]) => node);

function unresponsiveNodes(statuses: Statuses): string | undefined {
  const silent = withoutStatus(statuses);
  return silent.length === 0 ? undefined : `${silent.join(', ')} did not respond`;
}

/** A node that serves clients. */
export function serverIn(health: Health, statuses: Statuses): string {
  const { servedBy, roles } = health;
  const serving = servedBy === undefined ? undefined : roles?.[servedBy]?.(statuses)[0];
  return serving ?? leaderIn(health, statuses) ?? defined([...statuses.keys()][0], 'clients use at least one node');
}

/** The current leader, or undefined if there is none. */
export const leaderIn = ({ roles }: Health, statuses: Statuses): string | undefined => roles?.leader?.(statuses)[0];
