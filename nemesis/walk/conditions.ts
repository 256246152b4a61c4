/** What holds for a whole episode of a walk. Slow links and disks widen the windows that its steps must hit. */
import { capabilityOf } from '../capability.ts';
import { clientsEnd } from '../cluster.ts';
import { linksIn } from '../faults/link-scope.ts';
import { between, pick } from '../random.ts';
import type { Walker } from './walker.ts';

const burstFactor = 4;
const maxBurstMs = 2000;
/** A request with five queries still ends within the usual timeout. */
const maxSteadyDelayMs = 100;
const maxSteadyMs = 8000;

export async function drawConditions(walker: Walker): Promise<void> {
  if (walker.servers.length > 0) return slowDownServers(walker);
  if (walker.has('link') && walker.leaseMs !== undefined && walker.chance(0.35)) await delaySteadily(walker);
  else if (walker.has('link') && walker.chance(0.7))
    await (walker.chance(walker.hasLeader ? 0.75 : 0.2) ? delayAllLinks : delayEachLink)(walker);
  if (walker.has('slow-disk') && walker.chance(0.7))
    for (const node of walker.whole.nodes)
      if (walker.chance(0.6)) await walker.context().slowSync(walker.spanMs(0.03, 0.4), node);
  if (walker.has('lost-reply') && walker.chance(0.4)) await loseSomeReplies(walker);
}

/** Most steps take the database away. So the servers first get some time in which it is only slow. */
async function slowDownServers(walker: Walker): Promise<void> {
  const { leaseMs, random, servers, whole } = walker;
  if (walker.has('link')) {
    await delaySteadily(walker);
    await walker.context().sleep(Math.min(maxSteadyMs, between(random, 3.5, 4.5) * (leaseMs ?? walker.unitMs)));
    // The other servers then finish whole requests between two queries of this one.
    const slow = pick(random, servers);
    const links = linksIn(whole).filter(({ from, to }) => from === slow || to === slow);
    if (walker.chance(0.5)) await walker.context().shape(links, { delayMs: Math.ceil(walker.spanMs(0.2, 0.6)) });
  }
  if (walker.has('slow-disk') && walker.chance(0.2))
    for (const node of whole.nodes)
      if (!servers.includes(node)) await walker.context().slowSync(walker.spanMs(0.03, 0.4), node);
  if (walker.has('lost-reply') && walker.chance(0.4)) await loseSomeReplies(walker);
}

/** Without jitter, so that clients can aim at the end of a lease. It is too short to cause elections or timeouts. */
export async function delaySteadily(walker: Walker): Promise<void> {
  const { hasLeader, leaseMs = Infinity, random, unitMs, whole } = walker;
  const longestMs = Math.min(maxSteadyDelayMs, leaseMs / 15, hasLeader ? unitMs / 8 : Infinity);
  const delayMs = Math.ceil(longestMs * between(random, 0.7, 1) * walker.stretch());
  await walker.context().shape(linksIn(whole), { delayMs });
}

/** Fills logs and buffers, and so brings about snapshots. */
export function burst(walker: Walker, forMs = walker.spanMs(0.5, 2)): void {
  walker.stage.varyLoad?.(burstFactor, Math.min(maxBurstMs, forMs));
}

/** Under constant load, the next write soon repairs whatever a fault has left behind. */
export function drawLoad(walker: Walker, maxIdleMs: number): void {
  const roll = walker.random();
  if (roll < 0.15) burst(walker);
  else if (roll < 0.25) walker.stage.varyLoad?.(0, Math.min(maxIdleMs, walker.spanMs(0.5, 2.5)));
}

export async function delayAllLinks(walker: Walker): Promise<void> {
  const hasDatagrams = walker.whole.linkQualities?.volley !== undefined && walker.chance(0.6);
  await walker.context().shape(linksIn(walker.whole), {
    delayMs: Math.ceil(walker.spanMs(0.005, 0.06)),
    jitterMs: Math.ceil(walker.spanMs(0.005, 0.06)),
    ...(hasDatagrams && { duplication: 0.4, reordering: 0.15 }),
  });
}

/** A write then reaches some replicas long before the others, and each node has its own fastest quorum. */
export async function delayEachLink(walker: Walker): Promise<void> {
  const links = linksIn(walker.whole);
  const delays = [walker.spanMs(0.002, 0.01), walker.spanMs(0.03, 0.12), walker.spanMs(0.15, 0.4)];
  const byDelay = Map.groupBy(links, () => Math.floor(walker.random() * delays.length));
  for (const [at, delayMs] of delays.entries()) {
    const some = byDelay.get(at);
    if (some !== undefined) await walker.context().shape(some, { delayMs: Math.ceil(delayMs) });
  }
}

/** As the fault does by itself: either the clients' connections, or those between nodes. */
async function loseSomeReplies(walker: Walker): Promise<void> {
  const connections = capabilityOf(walker.whole, 'connections');
  const ofClients = walker.chance(0.4);
  const routes = connections.routes().filter(({ from }) => (from === clientsEnd) === ofClients);
  const share = Math.round(between(walker.random, 5, 25)) / 100;
  const outcome = walker.chance(0.7) ? 'reset' : 'hang';
  if (routes.length > 0) await connections.disrupt(routes, { kind: 'lost-reply', share, outcome });
}
