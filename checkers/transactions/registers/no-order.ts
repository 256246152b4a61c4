import type { History } from '../../history/history.ts';
import { minimised } from '../../linearizability/explain/delta.ts';
import { LimitReached } from '../../linearizability/limits.ts';
import { atOnce } from '../../linearizability/turns.ts';
import type { LevelSearch } from '../anomaly-search.ts';
import { describeTiming, precedesInProcess } from '../explain.ts';
import type { TransactionLabeler } from '../findings.ts';
import { type Anomaly, type CycleForm, cycleForms, forbids } from '../isolation.ts';
import type { MicroOperations } from '../micro-operations.ts';
import { isLastWrite, type ReadSources } from './accesses.ts';
import { EXTERNAL_READ } from './classify-reads.ts';
import { describeRow } from './describe.ts';
import { hasRelaxedOrder } from './relaxed-order.ts';
import { hasSerialOrder, stepsBetweenCheckpoints } from './serial-order.ts';
import { type Subhistory, subhistoryOf } from './subhistory.ts';
import type { VisibilityRule } from './visibility.ts';

/** A kind of order that a level requires, and the anomaly to report if no such order exists. */
interface OrderRequirement {
  readonly anomaly: Anomaly;
  readonly rule: VisibilityRule | 'serial';
  readonly form: CycleForm;
  /** Completes the sentence "No order …". */
  readonly description: string;
}

const snapshots = 'lets each transaction read one snapshot, and commit before another one writes the same keys';

/**
 * From weakest to strongest, so the last one that applies to a level implies the others. Below read atomic, cycle
 * detection is complete.
 */
const requirements: readonly OrderRequirement[] = [
  {
    anomaly: 'fractured-read',
    rule: 'atomic',
    form: '',
    description: 'lets every transaction that sees one write of another see all of them',
  },
  {
    anomaly: 'lost-update',
    rule: 'cursor',
    form: '',
    description: 'lets each write replace the value that its transaction had read',
  },
  {
    anomaly: 'write-conflict',
    rule: 'update',
    form: '',
    description: 'lets the later of two writers of a key see the earlier write',
  },
  {
    anomaly: 'no-view-order',
    rule: 'view',
    form: '',
    description: 'lets each transaction see everything that came before what it saw',
  },
  ...cycleForms.map((form): OrderRequirement => {
    return { anomaly: `no-snapshot-order${form}`, rule: 'snapshot', form, description: snapshots };
  }),
  ...cycleForms.map((form): OrderRequirement => {
    return { anomaly: `no-order${form}`, rule: 'serial', form, description: 'satisfies all of these constraints' };
  }),
];

/**
 * The budget of a quick search, in steps per transaction: twice what a legal history needs, yet soon exhausted by an
 * illegal one.
 */
const quickStepsPerTransaction = 2;

/** The requirements that can be checked for the history, since real time is not always known. */
const requirementsOf = ({ invocationsKnown }: History): readonly OrderRequirement[] =>
  requirements.filter(({ form }) => invocationsKnown || form !== '-realtime');

/**
 * True if a quick search finds a serial order that respects real time, or process order if real time is unknown. The
 * history then has no anomaly at all.
 */
export function isQuicklyOrdered(
  sources: ReadSources & { readonly micro: MicroOperations },
  transactions: Int32Array,
  checkpoint: () => void,
): boolean {
  const strongest = requirementsOf(sources.micro.history).at(-1)!;
  return quickSearch({ sources, transactions }, strongest, checkpoint) === true;
}

/** Searches for an order with a small budget. Returns undefined if the budget runs out. */
function quickSearch(part: Subhistory, requirement: OrderRequirement, checkpoint: () => void): boolean | undefined {
  const tooHard = new Error('the quick search ran out of steps');
  let steps = 10 + (quickStepsPerTransaction * part.transactions.length) / stepsBetweenCheckpoints;
  const counting = (): void => {
    checkpoint();
    if (steps-- < 0) throw tooHard;
  };
  try {
    return hasOrder(part, requirement, counting);
  } catch (error) {
    if (error !== tooHard) throw error;
    return undefined;
  }
}

function hasOrder(
  { sources, transactions }: Subhistory,
  { rule, form }: OrderRequirement,
  checkpoint: () => void,
): boolean {
  if (rule === 'serial') return hasSerialOrder(sources, transactions, form, checkpoint);
  return hasRelaxedOrder(sources, transactions, rule, form, checkpoint);
}

/**
 * Window sizes for local searches. Transactions that are close in time contradict each other more often than distant
 * ones.
 */
const windowSizes = [32, 512, 8192];

/**
 * Checks that the transactions have an order of the kind that the level requires, when no other anomaly rules the level
 * out. If they do not, the example is a minimal subset without one, reported under the weakest level that it violates.
 *
 * @throws LimitReached from `checkpoint`, if the search has not reached a result
 */
export function findNoOrder(
  { isolation, findings, checkpoint, needsExample }: LevelSearch,
  sources: ReadSources & { readonly micro: MicroOperations },
  transactions: Int32Array,
): void {
  const applicable = requirementsOf(sources.micro.history).filter(({ anomaly }) => forbids(isolation, anomaly));
  let requirement = applicable.at(-1);
  if (requirement === undefined) return;
  const all = { sources, transactions };
  const report = (core: Int32Array, violated: OrderRequirement): void =>
    findings.add(violated.anomaly, (name) => describe(sources, core, violated, name));
  if (!needsExample) {
    if (!hasOrder(all, requirement, checkpoint)) report(transactions, requirement);
    return;
  }
  const known = quickSearch(all, requirement, checkpoint);
  if (known === true) return;
  const near = findUnorderedWindow(all, requirement, checkpoint);
  if (near === undefined && known === undefined && hasOrder(all, requirement, checkpoint)) return;
  let core = near ?? transactions;
  const hasNone = (some: Int32Array, other: OrderRequirement): boolean =>
    !hasOrder(subhistoryOf(sources, some), other, checkpoint);
  const reduce = (violated: OrderRequirement): void => {
    const without = function* (some: readonly number[]) {
      const removed = new Set(some);
      const rest = core.filter((op) => !removed.has(op));
      if (!hasNone(rest, violated)) return false;
      core = rest;
      return true;
    };
    atOnce(minimised([...core], without));
  };
  try {
    reduce(requirement);
    const weakest = applicable.find((each) => hasNone(core, each))!;
    if (weakest !== requirement) reduce(weakest);
    requirement = weakest;
  } catch (error) {
    if (!(error instanceof LimitReached)) throw error; // report the subset unminimized
  }
  report(core, requirement);
}

/** Finds a window of consecutive transactions that has no order, if a quick search can show that. */
function findUnorderedWindow(
  { sources, transactions }: Subhistory,
  requirement: OrderRequirement,
  checkpoint: () => void,
): Int32Array | undefined {
  for (const size of windowSizes) {
    for (let start = 0; start < transactions.length && transactions.length > size; start += size / 2) {
      const some = transactions.subarray(start, start + size);
      if (quickSearch(subhistoryOf(sources, some), requirement, checkpoint) === false) return some;
    }
  }
  return undefined;
}

/** Maximum number of transactions that an explanation describes. */
const maxDescribed = 12;

function describe(
  { micro, readKind }: ReadSources & { readonly micro: MicroOperations },
  core: Int32Array,
  { form, description }: OrderRequirement,
  name: TransactionLabeler,
): string {
  const described = [...core.subarray(0, maxDescribed)];
  const more = core.length > described.length ? [`and ${core.length - described.length} others`] : [];
  const descriptions = described.map((op) => {
    const steps: string[] = [];
    for (let row = micro.first[op]!; row < micro.first[op + 1]!; row++) {
      if (readKind[row] === EXTERNAL_READ || isLastWrite(micro, row)) steps.push(describeRow(micro, row));
    }
    return `${name(op)} ${steps.join(' and ')}`;
  });
  const times =
    form === ''
      ? []
      : immediatePrecedences(described, micro.history, form).map(([a, b]) => describeTiming(a, b, micro.history, name));
  return `${[...descriptions, ...more, ...times].join('; ')}. No order ${description}`;
}

/** The transitive reduction of process or real-time order on the given transactions. */
function immediatePrecedences(described: readonly number[], history: History, form: CycleForm): [number, number][] {
  const precedes = (a: number, b: number): boolean =>
    form === '-realtime' ? history.precedes(a, b) : precedesInProcess(a, b, history);
  return described.flatMap((a) =>
    described
      .filter((b) => precedes(a, b) && !described.some((between) => precedes(a, between) && precedes(between, b)))
      .map((b): [number, number] => [a, b]),
  );
}
