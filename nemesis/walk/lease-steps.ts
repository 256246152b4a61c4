/** Steps for leases and for stateless servers. Their bugs need a request that is held up halfway, more than an outage. */
import { between, intBetween, pick } from '../random.ts';
import { delaySteadily } from './conditions.ts';
import type { Walker } from './walker.ts';

/** Slow links keep requests in flight, so that a pause falls between two queries of one. */
async function pauseServers(walker: Walker): Promise<void> {
  const { leaseMs, random, servers } = walker;
  if (walker.has('partition')) await walker.split([]);
  if (walker.has('link')) await delaySteadily(walker);
  for (let rounds = intBetween(random, 1, 3); rounds > 0; rounds--) {
    await walker.sleep(0.5, 1.5);
    const server = pick(random, servers);
    await walker.context().pause(server);
    await walker.context().sleep(leaseMs === undefined ? walker.spanMs(0.2, 3) : between(random, 0.2, 1.2) * leaseMs);
    await walker.context().resume(server);
  }
}

const maxCalmMs = 5000;

/** Requests that waited at the node arrive after newer ones. The next election would start all leases again. */
async function holdUpRenewals(walker: Walker): Promise<void> {
  const { leaseMs = 0 } = walker;
  for (const node of walker.followers().slice(0, 2)) {
    await walker.split([node]);
    await walker.context().sleep(walker.unitMs + between(walker.random, 0.6, 1) * Math.min(leaseMs, maxCalmMs));
    await walker.split([]);
    await walker.context().sleep(Math.min(2 * leaseMs, maxCalmMs));
  }
}

const maxSuccessors = 3;

/**
 * The leader wakes up with the timers of all leases expired, some of which have a grace period of another lease. What
 * it then fails to revoke, it may try again when it next leads.
 */
async function outsleepLeases(walker: Walker): Promise<void> {
  const { leader, leaseMs = 0, random } = walker;
  if (walker.has('partition')) await walker.split([]);
  await walker.context().pause(leader);
  await walker.context().sleep(Math.max(walker.spanMs(1.5, 3), between(random, 2.1, 2.5) * leaseMs));
  await walker.context().resume(leader);
  await walker.sleep(0.5, 1.5);
  if (!walker.has('partition')) return;
  await walker.findLeader();
  for (let left = maxSuccessors; left > 0 && walker.leader !== leader; left--) {
    await walker.split([walker.leader]);
    await walker.untilNewLeader();
    await walker.split([]);
    await walker.sleep(0.3, 1);
  }
  if (walker.leader === leader) await walker.context().sleep(leaseMs);
}

const hasLeaderAndLeases = ({ hasLeader, leaseMs }: Walker): boolean => hasLeader && leaseMs !== undefined;

export const leaseSteps = [
  { name: 'hold up renewals', needs: 'partition', applies: hasLeaderAndLeases, take: holdUpRenewals },
  {
    name: 'pause the servers',
    needs: 'pause',
    isKey: true,
    applies: ({ servers }: Walker) => servers.length > 0,
    take: pauseServers,
  },
  {
    name: 'pause the leader beyond a lease',
    needs: 'pause',
    applies: hasLeaderAndLeases,
    take: outsleepLeases,
  },
] as const;
