import { FAILED, type History } from '../../../checkers/history/history.ts';
import { isNotSent } from '../../../system-under-test/contract/client-errors.ts';

/** The time during which a node was down. */
export interface Restart {
  readonly exitNs: number;
  readonly startNs: number;
}

/** Something that a workload exists to test. A history without it says nothing about the bugs that need it. */
export interface Situation {
  /** In the plural. Stored runs refer to it. */
  readonly name: string;
  /** A run without it is undecided. */
  readonly isMain?: true;
  /** It applies only to a system with this operation. */
  readonly needs?: string;
  /** It applies only to a run in which a node restarted. */
  readonly needsRestart?: true;
  readonly needsTwoClients?: true;
  /** What to do about a run that lacks it. */
  readonly remedy?: string;
  count(history: History, restarts: readonly Restart[]): number;
  /** Why the settings of the run left no room for it, if so. */
  whyImpossible?(history: History, restarts: readonly Restart[]): string | undefined;
}

/** The operations with these names that may have reached the system, in the order of their invocations. */
export function sentOperations(history: History, names: readonly string[]): number[] {
  const ids = names.map((name) => history.names.find(name));
  const wasSent = (op: number): boolean => history.outcome[op] !== FAILED || !isNotSent(String(history.error(op)));
  return [...history.f.keys()].filter((op) => ids.includes(history.f[op]!) && wasSent(op));
}

export const groupedByKey = (history: History, operations: readonly number[]): number[][] => [
  ...Map.groupBy(operations, (op) => history.key[op]).values(),
];
