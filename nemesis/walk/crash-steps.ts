/**
 * The steps of a random walk that crash a node inside one of its syncs, and then need it for a quorum. A power loss keeps
 * a drawn part of the unsynced changes, so it stands for a crash at any file call since the previous sync.
 */
import type { NodeName } from '../cluster.ts';
import { largestMinority } from '../faults/targets.ts';
import { intBetween, pick } from '../random.ts';
import { burst } from './conditions.ts';
import type { Walker } from './walker.ts';

const maxSyncs = 4;
const maxServiceUnits = 4;

/** Undefined if this environment does not count them. */
async function syncsOf({ whole }: Walker, node: NodeName): Promise<number | undefined> {
  return (await whole.activity?.())?.find(({ kind, from }) => kind === 'syncs' && from === node)?.count;
}

/** Kills the node in its n-th sync after `event`. A slow disk makes that sync long enough to hit, also for a replay. */
async function crashInSync(walker: Walker, node: NodeName, event?: () => Promise<unknown>): Promise<void> {
  const completed = intBetween(walker.random, 0, maxSyncs - 1);
  const syncMs = walker.spanMs(0.08, 0.2);
  if (walker.has('slow-disk')) await walker.context().slowSync(syncMs, node);
  await event?.();
  const before = await syncsOf(walker, node);
  if (before === undefined) await walker.context().sleep(completed * syncMs);
  else await walker.until(async () => ((await syncsOf(walker, node)) ?? Infinity) >= before + completed, 1.5);
  await walker.context().sleep(syncMs / 2);
  await walker.context().kill(node);
}

/** A node crashes while it stores a term, a vote or the first entries. It then forms a quorum with the deposed leader. */
export async function crashAfterElection(walker: Walker): Promise<void> {
  const { leader, nodes } = walker;
  const followers = walker.followers();
  const victim = pick(walker.random, followers);
  await crashInSync(walker, victim, async () => {
    await walker.split([leader]);
    await walker.untilNewTerm();
  });
  await walker.findLeader();
  // The winner would repair the victim, so it is the first to be cut off.
  const witnesses = walker.nodes.filter((node) => node !== victim && node !== leader);
  await walker.split(witnesses.slice(0, largestMinority(nodes.length)));
  await walker.context().start(victim);
  await walker.react();
}

/**
 * The first crash may tear a write, and a second may follow the recovery. The node then appends behind what is left, as
 * part of a bare majority. It restarts again, and must form a quorum with the nodes that lack those writes.
 */
export async function crashTwice(walker: Walker): Promise<void> {
  const { nodes, random } = walker;
  const canSplit = walker.has('partition') && nodes.length >= 3;
  const minority = largestMinority(nodes.length);
  if (canSplit) await walker.rejoin();
  const victim = pick(random, walker.nodes);
  // Only a write that crosses a sector can tear, and a busy node writes larger batches.
  burst(walker, walker.spanMs(0.5, 1));
  for (let crashes = walker.chance(0.4) ? 2 : 1; crashes > 0; crashes--) {
    await crashInSync(walker, victim);
    await walker.context().start(victim);
  }

  await walker.findLeader();
  const others = [...walker.followers(), walker.leader].filter((node) => node !== victim);
  if (canSplit) await walker.split(others.slice(0, minority));
  await walker.untilAcknowledged(maxServiceUnits);
  await walker.sleep(0.2, 1);
  if (walker.chance(0.3)) await walker.quiesce(0.5);
  await walker.context().kill(victim);
  if (canSplit) await walker.split(others.slice(-minority));
  await walker.context().start(victim);
  await walker.untilAcknowledged(maxServiceUnits);
}

/** The first node to crash is the first to return, and runs alone with state that the others have moved past. */
export async function restartStalestFirst(walker: Walker): Promise<void> {
  const { leader: stalest } = walker;
  const others = walker.followers();
  if (walker.has('partition')) await walker.split([]);
  await crashInSync(walker, stalest, () => walker.sleep(0.3, 1));
  await walker.sleep(0.3, 1.5);
  await walker.context().kill(...others);
  await walker.context().start(stalest);
  await walker.sleep(2, 5);
  await walker.context().start(...others);
}
