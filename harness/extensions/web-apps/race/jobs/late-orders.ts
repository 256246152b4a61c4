/** Lists the serial orders in which jobs, webhooks and the work after a response do not run right after their causes. */
import type { Execution, LaneStep } from '../execution/execution.ts';
import { Footprint } from '../traffic/footprint.ts';

type Order = readonly number[];

/** What runs without interruption in a serial order. */
interface Unit {
  readonly lane: number;
  readonly isLate: boolean;
  /** The lane whose first unit precedes it. */
  readonly cause: number | undefined;
  readonly footprint: Footprint;
}

/** Up to this many units, orders that only swap independent ones are executed too, since a job may behave otherwise in them. */
const maxUnreduced = 4;
const maxPrefixes = 50_000;

/** Work that starts with a write acts on what its request has read, so the two must be atomic together. */
function detachedSteps({ steps }: Execution, request: number): LaneStep[] {
  const late = steps.filter((step) => step.request === request && step.isLate);
  const kind = late.find((step) => step.kind !== 'session')?.kind;
  return (kind === 'read' || kind === 'lock') && late.some((step) => step.kind === 'write') ? late : [];
}

/** In the order of their last writes in the first execution, which is the likeliest to explain its outcome. */
export function unitsOf(executions: readonly Execution[]): Unit[] {
  const units = new Map<string, Unit & { readonly rank: number }>();
  for (const execution of executions)
    for (const { request: lane, origin, after } of execution.allLanes) {
      const add = (steps: readonly LaneStep[], isLate: boolean, cause: number | undefined): void => {
        const rank = execution.steps.indexOf(steps.findLast(({ kind }) => kind === 'write') ?? steps.at(-1)!);
        const unit = units.get(`${lane} ${isLate}`) ?? { lane, isLate, cause, rank, footprint: new Footprint() };
        for (const { footprint } of steps) unit.footprint.add(footprint);
        // Which batch a job is in does not matter to a serial order.
        for (const { queue, job } of execution.work.jobs)
          if (!job.isUnique && queue.isDedicated) unit.footprint.reads.delete(queue.name);
        units.set(`${lane} ${isLate}`, unit);
      };
      const detached = origin === undefined ? detachedSteps(execution, lane) : [];
      const own = execution.steps.filter((step) => step.request === lane && !detached.includes(step));
      add(own, origin !== undefined, (origin?.cause ?? after)?.request);
      if (detached.length > 0) add(detached, true, lane);
    }
  return [...units.values()].sort((a, b) => a.rank - b.rank);
}

const follows = (done: readonly Unit[], { cause }: Unit): boolean =>
  cause === undefined || done.some(({ lane }) => lane === cause);

/** Every order of these requests and their work. Yields undefined if there are too many to list. */
export function* lateOrders(all: readonly Unit[], requests: Order): Generator<Order | undefined> {
  const units = all.filter(({ isLate, lane }) => isLate || requests.includes(lane));
  const isDependent = (a: Unit, b: Unit): boolean =>
    units.length <= maxUnreduced ||
    b.cause === a.lane ||
    !(a.isLate || b.isLate) ||
    a.footprint.conflictsWith(b.footprint);
  /** Of equivalent orders, only the first is kept: no unit could move ahead of a later-ranked one. */
  const isFirst = (done: readonly Unit[], unit: Unit): boolean =>
    done
      .slice(done.findLastIndex((other) => isDependent(other, unit)) + 1)
      .every((other) => units.indexOf(other) < units.indexOf(unit));
  let prefixes = 0;
  function* extend(done: readonly Unit[]): Generator<Order | undefined> {
    if (++prefixes > maxPrefixes) return yield undefined;
    const next = units.filter((unit) => !done.includes(unit) && follows(done, unit));
    if (next.length === 0) yield done.map(({ lane }) => lane);
    for (const unit of next) if (isFirst(done, unit)) yield* extend([...done, unit]);
  }
  yield* extend([]);
}

/** All requests first, and then their work: the oldest first, and the newest first. */
export function latestOrders(execution: Execution, requests: Order): Order[] {
  const units = unitsOf([execution]);
  const late = units.filter(({ isLate, cause }) => isLate && requests.includes(cause!));
  const mayOverwrite = units.some(
    (work) =>
      work.isLate &&
      units.some((one) => !one.isLate && [...one.footprint.writes].some((name) => work.footprint.mayWrite(name))),
  );
  if (!mayOverwrite || late.every(({ cause }) => cause === requests.at(-1))) return [];
  const lanes = late.map(({ lane }) => lane);
  return (lanes.length > 1 ? [lanes, lanes.toReversed()] : [lanes]).map((rest) => [...requests, ...rest]);
}

/**
 * Jobs that share a connection or a lock cannot always be kept apart. Their execution still counts as serial if it is
 * conflict-serializable, apart from failed attempts to get a lock.
 */
export function isSerializable({ steps: all }: Execution): boolean {
  const isRetried = (step: LaneStep, at: number): boolean =>
    step.exchange.connection.protocol === 'redis' &&
    /^(null|0)$/.test(step.exchange.reply?.summary ?? '') &&
    all.slice(at + 1).find(({ request }) => request === step.request)?.shape === step.shape;
  const unitOf = ({ request, isLate, attempt }: LaneStep): string => `${request} ${isLate} ${attempt}`;
  const steps = all.filter((step, at) => !isRetried(step, at));
  const predecessors = new Map(steps.map((step) => [unitOf(step), new Set<string>()]));
  for (const [at, step] of steps.entries())
    for (const earlier of steps.slice(0, at))
      if (unitOf(earlier) !== unitOf(step) && earlier.footprint.conflictsWith(step.footprint))
        predecessors.get(unitOf(step))!.add(unitOf(earlier));
  for (let { size } = predecessors; size > 0; size--)
    for (const [unit, earlier] of predecessors)
      if (![...earlier].some((one) => predecessors.has(one))) predecessors.delete(unit);
  return predecessors.size === 0;
}
