import { misspelledName } from '../../checkers/history/misspelling.ts';
import { warnOnce } from '../../system-under-test/define/warn-once.ts';
import { defined } from '../support/defined.ts';
import { UsageError, unknownName } from '../support/errors.ts';
import { defaultExportOf } from '../support/module-file.ts';
import { workloads } from './built-in.ts';
import { list } from './generator/combinators.ts';
import { validated, warnedIfEmpty } from './generator/validated.ts';
import { multiRegister } from './multi-register.ts';
import { describe, guardedCheckers } from './own-checkers.ts';
import { unfencedAssumptions } from './unfenced-assumptions.ts';
import type { Workload } from './workload.ts';

/** A workload: what clients do, and how the history is checked. */
export type WorkloadDefinition = Pick<Workload, 'name' | 'operations' | 'load' | 'checkers'> & Partial<Workload>;

const defaults = {
  summary: 'a workload of your own',
  clients: 'in-process',
  sessions: false,
  attempts: 1,
  timeoutMs: 1500,
  final: () => list([]),
} as const satisfies Partial<Workload>;

/** Loads the workload that a module exports by default. @throws UsageError that names the missing field */
export const loadWorkloadFile = (path: string): Workload =>
  parseWorkload(defaultExportOf(path, 'workload file'), `workload file ${path}: its default export`);

/** `subject` starts the error message. @throws UsageError that names the missing or invalid field */
export function parseWorkload(definition: unknown, subject: string): Workload {
  const problem = findProblem((definition ?? {}) as Partial<Workload>);
  if (problem !== undefined) throw new UsageError(`${subject} ${problem}`);
  const given = Object.entries(definition as object).filter(([, value]) => value !== undefined);
  const workload: Workload = { ...defaults, ...(Object.fromEntries(given) as WorkloadDefinition) };
  const { name, checkers } = workload;
  const original = workloads.find(({ configured }) => configured !== undefined && configured === workload.configured);
  return {
    ...(workload.object === 'lease' && { assumptions: unfencedAssumptions }),
    ...workload,
    isOwn: true,
    // Only the built-in load brings about its situations.
    ...(workload.situations && !workloads.some(({ load }) => load === workload.load) && { situations: [] }),
    ...(original && { configured: keepingReplacements(workload, original) }),
    load: (series, nodes) => validated(workload.load(series, nodes), `workload '${name}': load`, nodes),
    final(nodes, keys) {
      const operations = validated(workload.final(nodes, keys), `workload '${name}': final`, nodes);
      // A function without parameters is empty on purpose.
      return workload.final.length === 0 ? operations : warnedIfEmpty(operations, `workload '${name}': final`);
    },
    // `atIsolation` recognizes this built-in function by its identity.
    checkers: checkers === multiRegister.checkers ? checkers : () => guardedCheckers(() => workload.checkers(), name),
  };
}

/** The generators that a built-in workload configures must not override those that a copy of it has replaced. */
const keepingReplacements =
  (copy: Workload, original: Workload): NonNullable<Workload['configured']> =>
  (options, system) => {
    const isKept = (field: keyof Workload): boolean => copy[field] === original[field];
    // Other checkers may not know deletes.
    const configured = defined(original.configured, 'the workload can be configured').call(
      original,
      options,
      isKept('checkers') ? system : { ...system, ownOperationNames: [...(system.ownOperationNames ?? []), 'delete'] },
    );
    const followsLoad = ['situations', 'valueBytes', 'unchecked'];
    return Object.fromEntries(
      Object.entries(configured).filter(
        ([field]) => field === 'settleMs' || isKept(followsLoad.includes(field) ? 'load' : (field as keyof Workload)),
      ),
    );
  };

type Field = Exclude<keyof Workload, 'isOwn' | 'finalDeadlineMs' | 'traits' | 'fromSystem'>;
type Rule = readonly [expected: string, isValid: (value: unknown) => boolean];

const text: Rule = ['a string', (value) => typeof value === 'string'];
const flag: Rule = ['true or false', (value) => typeof value === 'boolean'];
const callable: Rule = ['a function', (value) => typeof value === 'function'];
const record: Rule = ['an object', (value) => typeof value === 'object'];
const names: Rule = ['a list of names', (value) => Array.isArray(value) && value.every((f) => typeof f === 'string')];
const positive: Rule = ['a number above 0', (value) => typeof value === 'number' && value > 0];
const delay: Rule = ['a number of milliseconds', (value) => typeof value === 'number' && value >= 0];

const rules: Readonly<Record<Field, Rule>> = {
  name: text,
  summary: text,
  object: text,
  unchecked: text,
  operations: names,
  optional: names,
  occasional: names,
  finalMayFail: names,
  load: callable,
  final: callable,
  checkers: callable,
  adapt: callable,
  configured: callable,
  assumptions: callable,
  recordedOperation: callable,
  recordedResult: callable,
  situations: record,
  onRequest: flag,
  roaming: flag,
  sessions: flag,
  finalIsLoad: flag,
  concurrencyMax: positive,
  attempts: positive,
  timeoutMs: positive,
  leaseMs: positive,
  valueBytes: positive,
  settleMs: delay,
  options: record,
  protocol: record,
  alwaysSettles: flag,
  writesMayConflict: flag,
  clients: ["'in-process' or 'processes'", (value) => value === 'in-process' || value === 'processes'],
};

function findProblem(workload: Partial<Workload>): string | undefined {
  const { name, operations, load, checkers, optional = [] } = workload;
  if (typeof name !== 'string' || name === '') return "needs a 'name'";
  if (!Array.isArray(operations) || operations.length === 0 || operations.some((f) => typeof f !== 'string'))
    return "needs 'operations': the names of the operations that it performs, as in ['read', 'write']";
  if (typeof load !== 'function') return "needs a function 'load', which returns a generator of operations";
  if (typeof checkers !== 'function') return "needs a function 'checkers', which returns the checkers of its histories";
  for (const [field, value] of Object.entries(workload)) {
    if (!Object.hasOwn(rules, field)) {
      const { message } = unknownName('field', field, Object.keys(rules));
      const absent = Object.keys(rules).filter((known) => !Object.hasOwn(workload, known));
      if (
        misspelledName(
          field,
          absent.map((known) => known.toLowerCase()),
        )
      )
        return `has an ${message}`;
      warnOnce(`workload '${name}' has an ${message}; the field is ignored`, name);
      continue;
    }
    const [expected, isValid] = rules[field as Field];
    if (value !== undefined && !isValid(value)) return `must have ${expected} as '${field}', found ${describe(value)}`;
  }
  return operations.every((f) => optional.includes(f)) ? "needs an operation that is not 'optional'" : undefined;
}
