import type { Checker } from '../../checkers/checker.ts';
import { type IsolationChecker, isolated } from '../../checkers/transactions/checker.ts';
import {
  forbids,
  type Isolation,
  type IsolationName,
  isolationNamed,
  isolationNames,
} from '../../checkers/transactions/isolation.ts';
import { UsageError, unknownName } from '../support/errors.ts';
import { convergenceMs, lostKeys } from './lost-keys.ts';
import { multiRegister } from './multi-register.ts';
import type { Workload } from './workload.ts';

export const checksIsolation = (checker: Checker): checker is IsolationChecker => 'isolates' in checker;

/** Linearizability of its transactions is strict serializability; its values are unique, so weaker levels can be checked too. */
const isMultiRegister = (workload: Workload): boolean => workload.checkers === multiRegister.checkers;

/** The level that a workload checks; undefined if it checks none. */
export const isolationOf = (workload: Workload): Isolation | undefined =>
  isMultiRegister(workload) ? 'strict-serializable' : workload.checkers().find(checksIsolation)?.isolates.isolation;

/** @throws UsageError */
export function levelNamed(name: string, what = 'isolation level'): Isolation {
  if (!(isolationNames as readonly string[]).includes(name)) throw unknownName(what, name, isolationNames);
  return isolationNamed(name as IsolationName);
}

/** The workload with its transactions checked at another level. @throws UsageError if it checks no level */
export function atIsolation(workload: Workload, name: string | undefined): Workload {
  if (name === undefined) return workload;
  const level = levelNamed(name);
  const own = isolationOf(workload);
  if (own === undefined)
    throw new UsageError(
      `--isolation: expected a workload that checks an isolation level (append, wr, write-skew, long-fork, multi-register), found '${workload.name}'`,
    );
  if (level === own) return workload;
  if (isMultiRegister(workload)) return checkedBy(workload, level, () => [isolated('rw-register', level)]);
  const atLevel = (checker: Checker): Checker => {
    if (!checksIsolation(checker)) return checker;
    const { model, initial } = checker.isolates;
    return isolated(model, level, initial === undefined ? {} : { initial });
  };
  return checkedBy(workload, level, () => workload.checkers().map(atLevel));
}

/** Without real-time order, a final read that finds nothing could be ordered before all writes, so a loss would pass. */
function checkedBy(workload: Workload, level: Isolation, checkers: Workload['checkers']): Workload {
  if (forbids(level, 'G1c-realtime')) return { ...workload, checkers };
  // Maelstrom accepts nodes that do not replicate at these levels, and a user's workload can declare that too.
  const onlyNotes = workload.protocol !== undefined || (workload.isOwn === true && workload.unchecked !== undefined);
  return {
    ...workload,
    ...(!onlyNotes && { settleMs: Math.max(convergenceMs, workload.settleMs ?? 0) }),
    checkers: () => [...checkers(), lostKeys({ onlyNotes })],
  };
}
