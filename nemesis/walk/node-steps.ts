/** The steps of a random walk that restart nodes, or damage their files. */
import { capabilityOf } from '../capability.ts';
import type { NodeName } from '../cluster.ts';
import { bitCounts } from '../faults/file-damage.ts';
import { untilReady, usualGraceMs } from '../faults/graceful-restart.ts';
import { largestMinority, smallestMajority } from '../faults/targets.ts';
import { intBetween, pick, shuffled } from '../random.ts';
import { faultInside } from './aimed-fault.ts';
import type { Walker } from './walker.ts';

/** No node is left to replace what the others have not synced. */
export async function restartAll(walker: Walker): Promise<void> {
  await walker.context().kill(...walker.whole.nodes);
  await walker.context().start(...walker.whole.nodes);
}

/** Nodes return within the same term, so a forgotten vote or entry still matters. */
export async function restartSome(walker: Walker): Promise<void> {
  const { leader, nodes, random } = walker;
  const followers = walker.followers();
  const majority = shuffled(random, nodes).slice(0, smallestMajority(nodes.length));
  const victims = pick(
    random,
    [[leader], followers.slice(0, 1), followers, majority, nodes].filter(({ length }) => length > 0),
  );
  // No later write flushes the last one, or repairs what the restart loses.
  if (walker.chance(0.25)) await walker.quiesce(2);
  await walker.context().kill(...victims);
  // Otherwise the leader would replace what the others have lost.
  if (walker.has('partition') && walker.chance(0.4)) await walker.split([leader]);
  await walker.context().start(...victims);
  if (walker.chance(0.6)) await walker.react();
}

/** A shutdown may wait for peers that it cannot reach, and must not use up the walk. */
const graceUnits = 6;
const readyUnits = 6;

async function stop(walker: Walker, node: NodeName): Promise<void> {
  walker.throwIfOver();
  await capabilityOf(walker.whole, 'processes').stop?.(node, Math.min(usualGraceMs, graceUnits * walker.unitMs));
}

/** A deployment. It may take each node down as soon as the previous one reports that it is ready. */
export async function rollingRestart(walker: Walker): Promise<void> {
  if (walker.has('partition') && walker.chance(0.7)) await walker.split([]);
  const followers = walker.followers();
  if (walker.chance(0.25)) await walker.quiesce(2);
  for (const node of walker.chance(0.5) ? [walker.leader, ...followers] : [...followers, walker.leader]) {
    await stop(walker, node);
    await walker.context().start(node);
    if (!(await untilReady(walker.stage, node, readyUnits * walker.unitMs))) return;
    if (walker.chance(0.5)) await walker.sleep(0.1, 1);
  }
}

/** A node hands its work over while a peer lags or fails. */
export async function disturbShutdown(walker: Walker): Promise<void> {
  const { leader } = walker;
  if (walker.has('partition')) await walker.split(walker.chance(0.5) ? walker.followers().slice(0, 1) : []);
  let stopped: Promise<unknown> | undefined;
  await faultInside(walker, 'shutdown', () => {
    stopped = stop(walker, leader).catch(() => undefined);
    return stopped;
  });
  await stopped;
  if (walker.chance(0.5)) await walker.react();
  await walker.context().start(leader);
}

/** Some writes are only on a bare majority. One of its nodes is damaged, and must then form a quorum without the others. */
export async function needDamagedNode(walker: Walker): Promise<void> {
  const { random, nodes } = walker;
  const files = capabilityOf(walker.whole, 'fileDamage');
  const how = pick(random, walker.damages);
  const [victim] = shuffled(random, files.candidates(how, [])).filter((node) => nodes.includes(node));
  if (victim === undefined) return walker.skip('no node of this group may be damaged');
  const others = [...walker.followers(), walker.leader].filter((node) => node !== victim);
  const canSplit = walker.has('partition') && nodes.length >= 3;
  const lagging = others.slice(0, largestMinority(nodes.length));
  if (canSplit) await walker.split(lagging);
  await walker.sleep(0.5, 2);
  if (!(await files.findLiveData(victim))) return walker.skip(`${victim} has written no data`);
  if (canSplit) await walker.connect(({ from, to }) => [from, to].every((end) => lagging.includes(end)));
  await files.damage(victim, {
    how,
    bits: how === 'flip' ? pick(random, bitCounts) : 0,
    seed: intBetween(random, 0, 2 ** 31),
  });
  await files.repair(victim);
  if (canSplit) await walker.split(others.slice(-largestMinority(nodes.length)));
  await walker.sleep(2, 5);
}
