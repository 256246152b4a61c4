import type { Health, Statuses } from '../../system-under-test/contract/health.ts';
import type { RunningCluster } from '../environments/environment.ts';
import { nsPerMs, sleep, type Time } from '../support/time.ts';

const pollMs = 50;
const statusTimeoutMs = 1000;

export interface WaitOptions {
  readonly running: RunningCluster;
  readonly health: Health;
  readonly nodes: readonly string[];
  readonly time: Time;
  readonly limitMs: number;
  readonly signal: AbortSignal;
  /** Gives up once a node has crashed. */
  readonly stopsAtCrash?: boolean;
}

export interface WaitResult {
  /** Describes the unmet condition. Undefined if the condition was met. */
  readonly missing: string | undefined;
  readonly statuses: Statuses;
  /** Describes replicas that applied the same log prefix but differ. Waiting cannot fix this. */
  readonly divergence: string | undefined;
}

/** Waits until every node responds and the system's health check reports it ready. */
export const untilReady = (wait: WaitOptions): Promise<WaitResult> =>
  poll(wait, (statuses) => unresponsiveNodes(statuses) ?? wait.health.unready?.(statuses));

/** Like `untilReady`, but after faults, when a system may require more, such as replicas having caught up. */
export const untilRecovered = (wait: WaitOptions): Promise<WaitResult> =>
  poll(wait, (statuses) => unresponsiveNodes(statuses) ?? (wait.health.unrecovered ?? wait.health.unready)?.(statuses));

export async function queryStatuses({ running, nodes }: Pick<WaitOptions, 'running' | 'nodes'>): Promise<Statuses> {
  const responses = await Promise.all(nodes.map((node) => running.status(node, statusTimeoutMs)));
  return new Map(nodes.map((node, i) => [node, responses[i]]));
}

async function poll(wait: WaitOptions, missingIn: (statuses: Statuses) => string | undefined): Promise<WaitResult> {
  const { time, signal, health } = wait;
  const endNs = time.nowNs() + wait.limitMs * nsPerMs;
  for (;;) {
    const statuses = await queryStatuses(wait);
    const missing = missingIn(statuses);
    const divergence = health.divergence?.(statuses);
    if (missing === undefined || divergence !== undefined) return { missing, statuses, divergence };
    const hasCrashed = wait.stopsAtCrash && wait.running.crashes().length > 0;
    if (signal.aborted || hasCrashed || time.nowNs() >= endNs) {
      return { missing: `${missing} within ${Math.round(wait.limitMs / 1000)} s`, statuses, divergence };
    }
    await sleep(time, pollMs, signal);
  }
}

function unresponsiveNodes(statuses: Statuses): string | undefined {
  const silent = [...statuses].filter(([, status]) => status === undefined).map(([node]) => node);
  return silent.length === 0 ? undefined : `${silent.join(', ')} did not respond`;
}

/** A node that serves clients. */
export function serverIn(health: Health, statuses: Statuses): string {
  const { servedBy, roles } = health;
  const serving = servedBy === undefined ? undefined : roles?.[servedBy]?.(statuses)[0];
  return serving ?? leaderIn(health, statuses) ?? [...statuses.keys()][0]!;
}

/** The current leader, or undefined if there is none. */
export const leaderIn = ({ roles }: Health, statuses: Statuses): string | undefined => roles?.leader?.(statuses)[0];
