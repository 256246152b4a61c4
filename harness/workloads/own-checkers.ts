/** A user's checkers are not type-checked when they are loaded, and a mistake in one must never count as a pass. */
import { inspect } from 'node:util';
import type { Checker, Finding, Limits } from '../../checkers/checker.ts';
import { ABSENT, type History } from '../../checkers/history/history.ts';
import { pass, undecided, violation } from '../../checkers/verdict.ts';

/** Built-in checkers declare traits, a model or an isolation level. */
export const isOwnChecker = (checker: Checker): boolean =>
  checker.traits === undefined && !('asks' in checker) && !('isolates' in checker);

/** The checkers that `create` returns. Any mistake in them gives an undecided finding that names it. */
export function guardedCheckers(create: () => unknown, workload: string): readonly Checker[] {
  const invalid = (problem: string): Checker => ({
    name: 'checkers',
    check: () => mistake('checkers', `'checkers' of workload '${workload}' ${problem}`),
  });
  let given: unknown;
  try {
    given = create();
  } catch (error) {
    return [invalid(`threw ${describeError(error)}`)];
  }
  if (!Array.isArray(given)) return [invalid(`must return a list of checkers, found ${describe(given)}`)];
  if (given.length === 0) return [invalid('returned an empty list, so the history was not checked')];
  return Array.from(given, (checker: unknown, at) =>
    isChecker(checker)
      ? guarded(checker)
      : invalid(`must return objects with a 'name' and a function 'check', found ${describe(checker)} at index ${at}`),
  );
}

function isChecker(given: unknown): given is Checker {
  const { name, check } = fieldsOf(given);
  return typeof name === 'string' && name !== '' && typeof check === 'function';
}

function guarded(checker: Checker): Checker {
  const { name } = checker;
  const view = isOwnChecker(checker) ? (history: History) => history : withoutReturnedObjects;
  const check = (history: History, limits: Limits): Finding => {
    try {
      return validFinding(name, checker.check(view(history), limits), history);
    } catch (error) {
      return mistake(name, `checker '${name}' threw ${describeError(error)}`);
    }
  };
  return { ...checker, name, check };
}

/**
 * Hides the objects that writes returned, which a run records for the user's checkers. A built-in checker would have to
 * guess whether they mean success.
 */
function withoutReturnedObjects(history: History): History {
  const writes = ['write', 'add'].map((f) => history.names.find(f));
  const isHidden = (id: number, op: number): boolean =>
    id !== ABSENT && writes.includes(history.f[op]!) && Object.keys(fieldsOf(history.values.get(id))).length > 0;
  if (!history.result.some(isHidden)) return history;
  return Object.create(history, {
    result: { value: history.result.map((id, op) => (isHidden(id, op) ? ABSENT : id)) },
  });
}

const findingForm = '{ checker, verdict }, where verdict is pass, undecided(why) or violation(why, operations)';

function validFinding(name: string, given: unknown, history: History): Finding {
  const { checker = name, verdict, details } = fieldsOf(given);
  const { kind, why, operations = [] } = fieldsOf(verdict);
  if (given instanceof Promise)
    return mistake(name, `checker '${name}' returned ${describe(given)}; 'check' must not be async`);
  const isValid = kind === 'pass' || ((kind === 'undecided' || kind === 'violation') && typeof why === 'string');
  if (!isValid || typeof checker !== 'string')
    return mistake(name, `checker '${name}' returned ${describe(given)}; expected ${findingForm}`);
  const finding = { checker, ...storable(details) };
  if (kind === 'pass') return { ...finding, verdict: pass };
  const reason = (why as string).trim() === '' ? `checker '${name}' gave no reason` : (why as string);
  if (kind === 'undecided') return { ...finding, verdict: undecided(reason) };

  // A wrong citation does not refute the violation.
  const invocations = new Set<unknown>(Array.from({ length: history.length }, (_, op) => history.index(op)));
  const all: readonly unknown[] = Array.isArray(operations) ? operations : [operations];
  const cited = all.filter((index): index is number => invocations.has(index));
  const reported = { ...finding, verdict: violation(reason, cited) };
  if (cited.length === all.length) return reported;
  const stray = describe(all.find((index) => !invocations.has(index)));
  const notes = [finding.details?.notes ?? [], `cited ${stray}, which is not the 'index' of an operation`].flat();
  return { ...reported, details: { ...finding.details, notes } };
}

function storable(details: unknown): Pick<Finding, 'details'> {
  if (details === undefined) return {};
  try {
    JSON.stringify(details);
    return { details: details as NonNullable<Finding['details']> };
  } catch (error) {
    return { details: { notes: [`its details were not stored, because they are not JSON: ${String(error)}`] } };
  }
}

const mistake = (checker: string, why: string): Finding => ({
  checker,
  verdict: undecided(why),
  details: { cause: 'invalid checker' },
});

const fieldsOf = (given: unknown): Readonly<Record<string, unknown>> =>
  typeof given === 'object' && given !== null ? (given as Record<string, unknown>) : {};

/** Formats a value that a user's function returned. Handles a promise's rejection, which would end the process. */
export function describe(given: unknown): string {
  if (given instanceof Promise) {
    given.catch(() => undefined);
    return 'a promise';
  }
  const text = inspect(given, { depth: 2, breakLength: Number.POSITIVE_INFINITY });
  return text.length <= 200 ? text : `${text.slice(0, 200)}…`;
}

const describeError = (error: unknown): string => (error instanceof Error ? String(error) : describe(error));
