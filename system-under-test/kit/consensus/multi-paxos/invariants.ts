import { BrokenInvariant } from '../assert.ts';
import type { Acceptor } from './acceptor.ts';
import type { PaxosNode } from './node.ts';

/** The acceptor's state after the previous step. */
export interface PreviousState {
  promised: number;
  begun: number;
  chosen: number;
}

/**
 * Invariants checked after every step, in production too; each costs O(1). `persists`: whether the step has a persist
 * effect. Section numbers refer to "Paxos Made Simple".
 *
 * They are chains of conditions, because the closures of `assert` would dominate their cost.
 */
export function checkInvariants(node: PaxosNode, persists: boolean): void {
  const broken = brokenProgress(node, persists) ?? brokenSlots(node) ?? brokenRole(node);
  if (broken !== undefined) throw new BrokenInvariant(`${node.id}: ${broken}`);
}

/** What never moves backwards from one step to the next, or across a crash. */
function brokenProgress({ acceptor, checked, rules, latestBallot }: PaxosNode, persists: boolean): string | undefined {
  const { promised, begun, chosen } = acceptor;
  if (!rules.mayPromise(promised, checked.promised))
    return `a promise is never taken back (2.2), but the promised ballot went from ${checked.promised} to ${promised}`;
  if (chosen < checked.chosen)
    return `a decided slot stays decided, but the decided prefix went from ${checked.chosen} to ${chosen}`;
  if (!persists && (promised !== checked.promised || begun !== checked.begun))
    return `promised and started ballots are persisted (2.5), but promised ${promised} and started ${begun} were not`;
  if (latestBallot < promised || latestBallot < begun)
    return `the next ballot must exceed every known one, but would follow ${latestBallot}, with ${promised} promised and ${begun} started`;
  return undefined;
}

/** The order of the slots: snapshot <= applied = decided <= last. */
function brokenSlots({ acceptor, applied }: PaxosNode): string | undefined {
  const { slots, chosen } = acceptor;
  const covered = acceptor.snapshot?.lastIndex ?? 0;
  if (covered !== slots.base)
    return `the slots begin where the snapshot ends, but begin after ${slots.base}, not ${covered}`;
  if (slots.base > applied)
    return `a snapshot covers only applied slots, but ends at ${slots.base}, with ${applied} applied`;
  if (applied !== chosen)
    return `exactly the decided prefix is applied (3), but it ends at ${chosen}, with ${applied} applied`;
  if (chosen > slots.last)
    return `a node has the entry of every slot in its decided prefix, but that ends at ${chosen} and the entries at ${slots.last}`;
  return undefined;
}

function brokenRole({ id, acceptor, campaign, leadership, leader }: PaxosNode): string | undefined {
  if ((leadership !== null) !== (leader === id))
    return `only a leader has leader state and names itself as leader, but this node names ${leader}`;
  if (campaign !== null && leader !== null)
    return `a node that knows a leader does not campaign, but it tries ballot ${campaign.ballot} under ${leader}`;
  if (campaign !== null && campaign.first !== acceptor.chosen + 1)
    return `phase 1 covers every undecided slot (3), but starts at ${campaign.first}, with ${acceptor.chosen} decided`;
  if (leadership === null) return undefined;
  if (leadership.ballot !== acceptor.promised)
    return `a leader steps down when it promises another ballot, but leads ${leadership.ballot} and promised ${acceptor.promised}`;
  if (leadership.chosen > leadership.last)
    return `only a proposed entry is chosen (2.1), but ${leadership.chosen} slots are decided and ${leadership.last} proposed`;
  return undefined;
}

/** Remembers this step for the next one's checks. */
export function rememberStep(checked: PreviousState, acceptor: Acceptor): void {
  checked.promised = acceptor.promised;
  checked.begun = acceptor.begun;
  checked.chosen = acceptor.chosen;
}
