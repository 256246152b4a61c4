/** Injects one fault at a drawn point inside an operation, and aims it at a node or link that is active at that point. */
import { capabilityOf } from '../capability.ts';
import type { Link, NodeName } from '../cluster.ts';
import { linksIn } from '../faults/link-scope.ts';
import { between, intBetween, pick } from '../random.ts';
import { ActivityWatch, type Sighting } from './activity.ts';
import type { Walker } from './walker.ts';

const assumedPoints = 4;
const pollsPerUnit = 100;
const minPollMs = 2;
const maxPollMs = 10;
/** Longer than the interval between heartbeats, which must not stand out. */
const calibrationUnits = 0.4;
const maxOperationUnits = 4;

/**
 * Runs `operation`, which must not reject, and injects the fault. If the operation ends before the drawn point, the fault
 * follows its last one. It does not wait for the operation's end. Resolves to whether the fault came before that end.
 */
export async function faultInside(walker: Walker, name: string, operation: () => Promise<unknown>): Promise<boolean> {
  const { time } = walker.stage;
  const { points = assumedPoints, ms = 0 } = walker.lengths.get(name) ?? {};
  const drawn = intBetween(walker.random, 1, points + 1);
  // An operation that shows no activity is hit at a drawn time instead.
  const limitMs = points === 0 ? between(walker.random, 0, ms) : maxOperationUnits * walker.unitMs;
  const watch = new ActivityWatch(walker.stage, Math.min(maxPollMs, Math.max(minPollMs, walker.unitMs / pollsPerUnit)));
  const seen: Sighting[] = [];
  let isOver = false;
  try {
    await watch.calibrate(calibrationUnits * walker.unitMs);
    walker.throwIfOver();
    const startMs = time.nowMs();
    void operation().then(() => {
      isOver = true;
    });
    while (seen.length < drawn && !isOver && time.nowMs() - startMs < limitMs) {
      seen.push(...(await watch.next()));
      walker.throwIfOver();
    }
    // An operation that was interrupted may have any number of further points.
    const known = isOver ? seen.length : Math.max(points, 2 * seen.length);
    walker.lengths.set(name, { points: known, ms: isOver ? time.nowMs() - startMs : ms });
  } finally {
    watch.close();
  }
  const wasInside = !isOver;
  const node = pick(walker.random, walker.nodes);
  // A node that has done its part may be waiting for the outcome.
  const earlier = seen.length > 0 && walker.chance(0.3) ? pick(walker.random, seen) : undefined;
  const target = earlier ?? seen[drawn - 1] ?? seen.at(-1) ?? { from: node, to: node };
  // The receiver may still have to act on the message, and to sync.
  if (walker.chance(0.4)) await walker.sleep(0.003, 0.1);
  const possible = faults.filter((fault) => fault.isPossible(walker, target));
  if (possible.length > 0) await pick(walker.random, possible).inject(walker, target);
  return wasInside && possible.length > 0;
}

interface AimedFault {
  isPossible(walker: Walker, target: Sighting): boolean;
  /** Resolves once the fault is healed. */
  inject(walker: Walker, target: Sighting): Promise<void>;
}

const endOf = ({ random }: Walker, { from, to }: Sighting): NodeName => pick(random, [from, to]);

/** A service outside the cluster has links, but no process. */
const hasProcesses = ({ whole }: Walker, { from, to }: Sighting): boolean =>
  whole.nodes.includes(from) && whole.nodes.includes(to);

const joins =
  ({ from, to }: Sighting) =>
  (link: Link): boolean =>
    from === to
      ? link.from === from || link.to === from
      : [from, to].includes(link.from) && [from, to].includes(link.to);

const routesOf = ({ whole }: Walker, target: Sighting): Link[] =>
  (whole.connections?.routes() ?? []).filter(joins(target));

/** Long enough for timeouts and retries, and at times for an election. */
const outlastTimeouts = (walker: Walker): Promise<void> => walker.sleep(0.7, 4);

const crash: AimedFault = {
  isPossible: (walker, target) => walker.has('kill') && hasProcesses(walker, target),
  async inject(walker, target) {
    const node = endOf(walker, target);
    await walker.context().kill(node);
    if (walker.chance(0.4)) await outlastTimeouts(walker);
    await walker.context().start(node);
  },
};

const pause: AimedFault = {
  isPossible: (walker, target) => walker.has('pause') && hasProcesses(walker, target),
  async inject(walker, target) {
    const node = endOf(walker, target);
    await walker.context().pause(node);
    await outlastTimeouts(walker);
    await walker.context().resume(node);
  },
};

/** The messages in flight arrive after the heal. */
const cut: AimedFault = {
  isPossible: (walker) => walker.has('partition'),
  async inject(walker, target) {
    const end = endOf(walker, target);
    const around = linksIn(walker.whole).filter(joins(target));
    const oneWay = around.filter(({ from }) => from === end);
    const isolation = linksIn(walker.whole).filter(joins({ from: end, to: end }));
    await walker.whileCut(pick(walker.random, [oneWay, around, isolation]), () => outlastTimeouts(walker));
  },
};

const loseReplies: AimedFault = {
  isPossible: (walker, target) => walker.has('lost-reply') && routesOf(walker, target).length > 0,
  async inject(walker, target) {
    const connections = capabilityOf(walker.whole, 'connections');
    await connections.restore('lost-reply');
    await connections.disrupt(routesOf(walker, target), { kind: 'lost-reply', share: 1, outcome: 'reset' });
    await walker.sleep(0.1, 1);
    await connections.restore('lost-reply');
  },
};

const faults: readonly AimedFault[] = [crash, crash, pause, cut, cut, loseReplies];
