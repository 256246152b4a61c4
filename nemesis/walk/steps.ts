/** The steps of a random walk. Each starts from the links that the previous one left, and knows no particular bug. */
import type { Link } from '../cluster.ts';
import { intBetween, pick, shuffled } from '../random.ts';
import type { Walker } from './walker.ts';

export interface Step {
  readonly name: string;
  /** The fault that it cannot do without. */
  readonly needs: string;
  /** It is part of most episodes. */
  readonly isFrequent?: true;
  take(walker: Walker): Promise<void>;
}

const largestMinority = ({ nodes }: Walker): number => Math.max(1, Math.floor((nodes.length - 1) / 2));

/** The leader collects entries that it cannot commit. */
async function isolateLeader(walker: Walker): Promise<void> {
  const companions = walker.followers().slice(0, intBetween(walker.random, 0, largestMinority(walker) - 1));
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
  const group = walker.followers().slice(0, Math.floor(walker.nodes.length / 2) + 1);
  await walker.connect(({ from, to }) =>
    group.includes(from) ? group.includes(to) && (from === group[0] || to === group[0]) : !group.includes(to),
  );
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

/** A follower misses so many entries that it may need a snapshot, and is then needed for a majority. */
async function leaveBehind(walker: Walker): Promise<void> {
  const away = walker.chance(0.4) ? walker.leader : pick(walker.random, walker.nodes);
  await walker.split([away]);
  await walker.sleep(2, 5);
  await walker.findLeader();
  if (walker.has('admin')) await walker.context().administer(walker.leader);
  const others = shuffled(walker.random, walker.nodes).filter((node) => node !== away);
  await walker.split(others.slice(0, largestMinority(walker)));
  await walker.sleep(0.1, 2.5);
}

/** Nodes return within the same term, so a forgotten vote or entry still matters. */
async function restart(walker: Walker): Promise<void> {
  const { leader, nodes, random } = walker;
  const followers = walker.followers();
  const majority = shuffled(random, nodes).slice(0, Math.floor(nodes.length / 2) + 1);
  const victims = pick(
    random,
    [[leader], followers.slice(0, 1), followers, majority, nodes].filter(({ length }) => length > 0),
  );
  await walker.context().kill(...victims);
  // Otherwise the leader would replace what the others have lost.
  if (walker.has('partition') && walker.chance(0.4)) await walker.split([leader]);
  await walker.context().start(...victims);
  if (walker.chance(0.6)) await walker.react();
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

async function administer(walker: Walker): Promise<void> {
  await walker.context().administer(pick(walker.random, walker.nodes));
  await walker.sleep(0.01, 0.5);
}

export const steps: readonly Step[] = [
  { name: 'isolate the leader', needs: 'partition', take: isolateLeader },
  { name: 'depose leaders', needs: 'partition', isFrequent: true, take: deposeLeaders },
  { name: 'favor a follower', needs: 'partition', take: favorFollower },
  { name: 'cut random links', needs: 'partition', take: cutRandomLinks },
  { name: 'hold messages', needs: 'partition', take: holdMessages },
  { name: 'leave a node behind', needs: 'partition', take: leaveBehind },
  { name: 'restart', needs: 'kill', isFrequent: true, take: restart },
  { name: 'pause the leader', needs: 'pause', take: pauseLeader },
  { name: 'administer', needs: 'admin', take: administer },
];

/** Slow links and disks widen the windows that the steps must hit. */
export async function slowDown(walker: Walker): Promise<void> {
  const context = walker.context();
  if (walker.has('link') && walker.chance(0.7)) {
    const hasDatagrams = walker.stage.cluster.linkQualities?.volley !== undefined && walker.chance(0.6);
    await context.shape(walker.links, {
      delayMs: Math.ceil(walker.spanMs(0.005, 0.06)),
      jitterMs: Math.ceil(walker.spanMs(0.005, 0.06)),
      ...(hasDatagrams && { duplication: 0.4, reordering: 0.15 }),
    });
  }
  if (walker.has('slow-disk') && walker.chance(0.7))
    for (const node of walker.nodes) if (walker.chance(0.6)) await context.slowSync(walker.spanMs(0.03, 0.4), node);
}
