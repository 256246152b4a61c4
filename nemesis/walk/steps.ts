/** The steps of a random walk. Each starts from the links that the previous one left, and knows no particular bug. */
import type { Link, NodeName } from '../cluster.ts';
import { linksIn } from '../faults/link-scope.ts';
import { severalGroups } from '../faults/targets.ts';
import { intBetween, pick, shuffled } from '../random.ts';
import { faultInside } from './aimed-fault.ts';
import { burst, delayEachLink } from './conditions.ts';
import { crashAfterElection, crashTwice, restartStalestFirst } from './crash-steps.ts';
import { alternateLeaders, deliverVotesLate, restartVoters } from './election-steps.ts';
import { leaseSteps } from './lease-steps.ts';
import { disturbShutdown, needDamagedNode, restartSome, rollingRestart } from './node-steps.ts';
import type { Operator } from './operator.ts';
import type { Walker } from './walker.ts';

export interface Step {
  readonly name: string;
  /** The fault that it cannot do without. */
  readonly needs: string;
  applies?(walker: Walker): boolean;
  /** Its fault matters little without it, so each walk takes it early. */
  readonly isKey?: true;
  /** It leaves a state that other steps build on, or tests what they left, so a walk takes it twice as often. */
  isFrequent?(walker: Walker): boolean;
  take(walker: Walker, operator: Operator): Promise<void>;
}

const largestMinority = ({ nodes }: Walker): number => Math.max(1, Math.floor((nodes.length - 1) / 2));

/** The leader collects entries that it cannot commit. Of an even number of nodes, it may keep exactly half. */
async function isolateLeader(walker: Walker): Promise<void> {
  const maxCompanions = Math.max(0, Math.floor(walker.nodes.length / 2) - 1);
  const companions = walker.followers().slice(0, intBetween(walker.random, 0, maxCompanions));
  await walker.split([walker.leader, ...companions]);
  await walker.react();
}

/** Each leader is cut off soon after its election, and its predecessor takes part in the next one with its log as it was. */
async function deposeLeaders(walker: Walker): Promise<void> {
  const lagging = walker.chance(0.6) ? walker.followers().slice(0, largestMinority(walker)) : [];
  await walker.split(lagging);
  await walker.sleep(0.1, 0.5);
  // The leader receives the responses late, and so commits entries that no other node knows to be committed.
  await walker.connect(({ from, to }) => to !== walker.leader && lagging.includes(from) === lagging.includes(to));
  await walker.sleep(0.05, 0.15);
  await walker.connect(({ from }) => from !== walker.leader);
  await walker.sleep(0.2, 0.5);
  for (let terms = intBetween(walker.random, 2, 3); terms > 0; terms--) {
    await walker.split([walker.leader]);
    if (!(await walker.untilNewLeader())) return;
    await walker.sleep(0.01, 0.3);
  }
}

/** Only one follower reaches a majority, however old its log is. */
async function favorFollower(walker: Walker): Promise<void> {
  const restartsVoters = canElect(walker) && walker.has('kill') && walker.chance(0.4);
  if (restartsVoters) await walker.rejoin();
  const [favorite = walker.leader, ...voters] = walker.followers().slice(0, Math.floor(walker.nodes.length / 2) + 1);
  if (restartsVoters) {
    // It campaigns with a current log. Its requests reach voters that have restarted, and forgotten the leader's lease.
    await walker.quiesce(2);
    await walker.split([favorite]);
    await walker.sleep(1.5, 1.75);
    await walker.connect(() => false);
    await walker.context().kill(...voters);
    await walker.context().start(...voters);
  }
  await walker.favor(favorite, voters);
  await walker.react();
}

async function cutRandomLinks(walker: Walker): Promise<void> {
  await walker.connect(() => walker.chance(0.65));
  await walker.react();
}

/** Requests or responses of one term arrive in a later one, link by link. */
async function holdMessages(walker: Walker): Promise<void> {
  const { leader, random } = walker;
  const end = pick(random, ['from', 'to', 'to'] as const);
  const touches = ({ from, to }: Link): boolean => from === leader || to === leader;
  await walker.connect((link) => link[end] !== leader);
  await walker.sleep(0.05, 0.4);
  await walker.split([leader]);
  const sleepers = walker.has('pause') && walker.chance(0.5) ? [leader] : [];
  await walker.context().pause(...sleepers);
  await walker.untilNewLeader();
  await walker.sleep(0.1, 0.8);
  await walker.context().resume(...sleepers);
  // The successor's messages would depose the leader, so they come last.
  const held = shuffled(random, walker.links.filter(touches)).sort(
    (a, b) => Number(a.from === walker.leader) - Number(b.from === walker.leader),
  );
  for (let open = 1; open < held.length; open++) {
    await walker.connect((link) => held.indexOf(link) < open);
    await walker.sleep(0.02, 0.3);
  }
}

const maxAbsence = 8;

/** A node misses so many entries that it may need a snapshot, and is then needed. */
async function leaveBehind(walker: Walker, operator: Operator): Promise<void> {
  const { nodes, whole } = walker;
  const away = walker.chance(0.4) ? walker.leader : pick(walker.random, nodes);
  // A cut link only delays its messages, whereas a node that is down never gets them.
  const killed = walker.has('kill') && walker.chance(0.35) ? [away] : [];
  await walker.split(killed.length > 0 ? [] : [away]);
  await walker.context().kill(...killed);
  if (walker.chance(0.5)) burst(walker, maxAbsence * walker.unitMs);
  await walker.sleep(2, maxAbsence);
  await walker.findLeader();
  // The snapshot then ends at the last entry, and no write follows it to repair the node that installs it.
  if (walker.chance(0.4)) await walker.quiesce(2.5);
  // A compaction, for example, discards what the node has missed.
  await operator.administer(walker);
  const others = shuffled(walker.random, nodes).filter((node) => node !== away);
  // A coordinator outside the group may promote a node that has no majority.
  const isAlone = nodes.length < whole.nodes.length && walker.chance(0.5);
  await walker.split(isAlone ? others : others.slice(0, largestMinority(walker)));
  const outward = linksIn(whole).filter(({ from, to }) => isAlone && others.includes(from) !== others.includes(to));
  await walker.whileCut(outward, async () => {
    await walker.context().start(...killed);
    await walker.sleep(isAlone ? 2 : 0.1, 3);
  });
}

/** The leader sleeps through an election, and may wake up behind a partition. */
async function pauseLeader(walker: Walker): Promise<void> {
  const { leader } = walker;
  await walker.context().pause(leader);
  if (walker.has('partition')) await walker.split(walker.chance(0.5) ? [leader] : []);
  await walker.sleep(1.5, 3);
  await walker.context().resume(leader);
  await walker.sleep(0.1, 0.5);
}

/** Each node reaches a majority of its own, and these change faster than the replicas can converge. */
async function varyQuorums(walker: Walker): Promise<void> {
  const { nodes, random } = walker;
  for (let rounds = intBetween(random, 3, 6); rounds > 0; rounds--) {
    const unreachable = nodes.flatMap((from) => {
      const others = shuffled(random, nodes).filter((to) => to !== from);
      return others.slice(0, largestMinority(walker)).map((to) => `${from}>${to}`);
    });
    await walker.connect(({ from, to }) => !unreachable.includes(`${from}>${to}`));
    await walker.sleep(0.1, 0.8);
  }
}

async function varyDelays(walker: Walker): Promise<void> {
  if (walker.has('partition')) await walker.split([]);
  for (let rounds = intBetween(walker.random, 2, 4); rounds > 0; rounds--) {
    await delayEachLink(walker);
    await walker.sleep(0.5, 1.5);
  }
}

/** A node keeps its peers, but loses another part of the system, such as its coordinator. */
async function separateGroups(walker: Walker): Promise<void> {
  const { leader, nodes, random, whole } = walker;
  const others = severalGroups(whole).map((group) => group.nodes.filter((node) => !nodes.includes(node)));
  const linksTo = (group: readonly NodeName[]): Link[] =>
    linksIn(whole).filter(
      ({ from, to }) => [from, to].includes(leader) && group.some((end) => [from, to].includes(end)),
    );
  const choices = others.map(linksTo).filter(({ length }) => length > 0);
  if (choices.length === 0) return walker.skip(`${leader} has no link to another group`);
  await walker.split([]);
  await walker.whileCut(pick(random, choices), async () => {
    await walker.untilNewLeader();
    await walker.sleep(0.2, 1.5);
  });
}

async function disturbElection(walker: Walker): Promise<void> {
  if (walker.has('kill') && canElect(walker) && walker.chance(0.5)) {
    await walker.rejoin();
    return crashAfterElection(walker);
  }
  await walker.split([]);
  await faultInside(walker, 'election', () =>
    walker
      .split([walker.leader])
      .then(() => walker.untilNewLeader())
      .catch(() => undefined),
  );
  await walker.react();
}

/** The node that returns receives entries or a snapshot, and is then needed for a majority. */
async function disturbCatchUp(walker: Walker): Promise<void> {
  const away = pick(walker.random, walker.nodes);
  await walker.split([away]);
  if (walker.chance(0.5)) burst(walker);
  await walker.sleep(1, 4);
  if (walker.chance(0.3)) await walker.quiesce(2);
  await faultInside(walker, 'catch-up', () =>
    walker
      .split([])
      .then(() => walker.sleep(0.5, 0.5))
      .catch(() => undefined),
  );
  await walker.findLeader();
  const others = [walker.leader, ...walker.followers()].filter((node) => node !== away);
  await walker.split(others.slice(0, largestMinority(walker)));
  await walker.react();
}

const longStepUnits = 8;

const always = (): boolean => true;
const electsAlone = ({ hasLeader, nodes, whole }: Walker): boolean => hasLeader && nodes.length === whole.nodes.length;
const withLeader = ({ hasLeader }: Walker): boolean => hasLeader;
const canElect = ({ hasLeader, nodes }: Walker): boolean => hasLeader && nodes.length >= 3;
/** For a step with several elections, which a short walk on a slow system would not complete. */
const hasTimeToElect = (walker: Walker): boolean =>
  canElect(walker) && (walker.stage.turnMs ?? Infinity) >= longStepUnits * walker.unitMs;
const withoutLeader = ({ hasLeader, nodes }: Walker): boolean => !hasLeader && nodes.length >= 3;

export const steps: readonly Step[] = [
  { name: 'isolate the leader', needs: 'partition', take: isolateLeader },
  { name: 'depose leaders', needs: 'partition', applies: withLeader, isFrequent: always, take: deposeLeaders },
  { name: 'favor a follower', needs: 'partition', take: favorFollower },
  { name: 'cut random links', needs: 'partition', take: cutRandomLinks },
  { name: 'hold messages', needs: 'partition', applies: withLeader, take: holdMessages },
  { name: 'alternate two leaders', needs: 'partition', applies: hasTimeToElect, take: alternateLeaders },
  { name: 'deliver votes late', needs: 'partition', applies: hasTimeToElect, take: deliverVotesLate },
  {
    name: 'restart the voters',
    needs: 'kill',
    applies: (walker) => walker.has('partition') && hasTimeToElect(walker),
    take: restartVoters,
  },
  { name: 'leave a node behind', needs: 'partition', isFrequent: (walker) => !electsAlone(walker), take: leaveBehind },
  { name: 'disturb an election', needs: 'partition', applies: withLeader, take: disturbElection },
  { name: 'disturb a catch-up', needs: 'partition', take: disturbCatchUp },
  { name: 'vary the quorums', needs: 'partition', applies: withoutLeader, isFrequent: always, take: varyQuorums },
  { name: 'vary the delays', needs: 'link', applies: withoutLeader, isKey: true, take: varyDelays },
  {
    name: 'separate two groups',
    needs: 'partition',
    applies: ({ nodes, whole }) => nodes.length < whole.nodes.length,
    isFrequent: always,
    take: separateGroups,
  },
  { name: 'restart', needs: 'kill', isFrequent: always, take: restartSome },
  { name: 'crash twice', needs: 'kill', take: crashTwice },
  { name: 'restart the stalest node first', needs: 'kill', applies: withoutLeader, take: restartStalestFirst },
  { name: 'rolling restart', needs: 'graceful-restart', isKey: true, take: rollingRestart },
  { name: 'disturb a shutdown', needs: 'graceful-restart', take: disturbShutdown },
  { name: 'need a damaged node', needs: 'damage', isKey: true, isFrequent: always, take: needDamagedNode },
  { name: 'pause the leader', needs: 'pause', isKey: true, take: pauseLeader },
  ...leaseSteps,
];
