import type { Notes } from '../../framework/notes.ts';
import type { Skipped } from '../../framework/skipped.ts';
import { FAILED, type History, OK } from '../../history/history.ts';
import type { Value } from '../../history/operation.ts';
import { isList } from '../../history/tables/values.ts';
import { checkFieldNames, unknownFields } from '../common/field-names.ts';
import { field, inputOf, isRecord, malformed, outputOf } from '../common/operation-fields.ts';
import { firstCompleted, type KeyOperations } from './keyed-operations.ts';

const deliveries = ['at-least-once', 'at-most-once', 'exactly-once'] as const;

interface Guarantees {
  /** Undefined if the declaration was not understood. */
  readonly effects: (typeof deliveries)[number] | undefined;
  readonly mayRerun: boolean;
  readonly mayOverlap: boolean;
  readonly withinMs?: number | undefined;
}

const guaranteeNames = ['effects', 'mayRerun', 'mayOverlap', 'withinMs'];
const statusFields = ['finished', 'effects', 'executions'];
const executionFields = ['worker', 'startedMs', 'endedMs'];

export interface Execution {
  readonly worker: string;
  readonly startedMs: number;
  /** Undefined if the execution is still running, or its worker died. */
  readonly endedMs: number | undefined;
}

export interface JobStatus {
  readonly op: number;
  readonly finished: boolean;
  readonly effects: number;
  readonly executions: readonly Execution[] | undefined;
}

export interface QueuedJob {
  readonly key: string;
  readonly guarantees: Guarantees;
  readonly submissions: readonly number[];
  /** The submission that succeeded first. */
  readonly accepted: number | undefined;
  /** In order of invocation. */
  readonly statuses: readonly JobStatus[];
}

export function parseJob(history: History, operations: KeyOperations, skipped: Skipped, notes: Notes): QueuedJob {
  const { key, writes, reads } = operations;
  const guarantees = guaranteesOf(history, writes, skipped, notes);
  const succeeded = writes.filter((op) => history.outcome[op] === OK).map((op) => ({ op }));
  const statuses = reads.flatMap((op) => skipped.operation(op, () => parseStatus(history, op, notes)) ?? []);
  return { key, guarantees, submissions: writes, accepted: firstCompleted(history, succeeded)?.op, statuses };
}

/** Before the queue has accepted a job, it does not know it, and may report it as finished. */
export const statusesAfterAcceptance = ({ accepted, statuses }: QueuedJob, history: History): readonly JobStatus[] =>
  accepted === undefined ? [] : statuses.filter(({ op }) => history.precedes(accepted, op));

/** No history violates these, except by a phantom job. */
const noGuarantees: Guarantees = { effects: undefined, mayRerun: true, mayOverlap: true };

/** The submissions that did not fail must agree. */
function guaranteesOf(history: History, submissions: readonly number[], skipped: Skipped, notes: Notes): Guarantees {
  const possible = submissions.filter((op) => history.outcome[op] !== FAILED);
  const [first, ...others] = possible.map((op) => parseGuarantees(history, op, skipped, notes));
  const at = others.findIndex((other) => JSON.stringify(other) !== JSON.stringify(first));
  if (at < 0) return first ?? noGuarantees;
  const op = possible[at + 1]!;
  const expected = `the same guarantees as at index ${history.index(possible[0]!)}`;
  skipped.partly(malformed(history, op, expected, inputOf(history, op)).message);
  return noGuarantees;
}

/** A guarantee that is not understood prevents a pass. The others are still checked. */
function parseGuarantees(history: History, op: number, skipped: Skipped, notes: Notes): Guarantees {
  const value = inputOf(history, op) ?? {};
  const refuse = (expected: string, found: Value): undefined =>
    void skipped.partly(malformed(history, op, expected, found).message);
  if (!isRecord(value)) return refuse('guarantees such as {"effects": "exactly-once"}', value) ?? noGuarantees;
  const [unknown] = unknownFields(value, guaranteeNames);
  if (unknown !== undefined) refuse(`one of the guarantees ${guaranteeNames.join(', ')}`, unknown);
  const flag = (name: string): boolean => {
    const { [name]: given = true } = value;
    return typeof given === 'boolean' ? given : (refuse(`true or false as "${name}"`, given) ?? true);
  };
  const deadline = (given: Value | undefined): number | undefined =>
    given === undefined || (typeof given === 'number' && given > 0)
      ? given
      : refuse('a positive number as "withinMs"', given);
  const others = { mayRerun: flag('mayRerun'), mayOverlap: flag('mayOverlap'), withinMs: deadline(value.withinMs) };
  if (value.effects !== undefined) {
    const effects = deliveries.find((delivery) => delivery === value.effects);
    return { effects: effects ?? refuse(`one of ${deliveries.join(', ')} as "effects"`, value.effects), ...others };
  }
  if (unknown !== undefined) return { effects: undefined, ...others };
  notes.add('default', () => [
    'job-submit declares no "effects", so at-least-once was checked, which allows duplicates',
    op,
  ]);
  return { effects: 'at-least-once', ...others };
}

function parseStatus(history: History, op: number, notes: Notes): JobStatus {
  const value = outputOf(history, op) ?? null;
  const [finished, effects, listed] = statusFields.map((name) => field(value, name));
  if (typeof finished !== 'boolean' || typeof effects !== 'number' || !Number.isSafeInteger(effects) || effects < 0)
    throw malformed(history, op, '"finished" as a boolean and "effects" as a count', value);
  checkFieldNames(history, op, value, statusFields, notes);
  if (listed === undefined) return { op, finished, effects, executions: undefined };
  const executions = isList(listed) ? listed.map(parseExecution) : undefined;
  if (!executions?.every((execution) => execution !== undefined))
    throw malformed(history, op, '"executions" as a list, each with "worker" and "startedMs"', listed);
  for (const execution of listed as readonly Value[]) checkFieldNames(history, op, execution, executionFields, notes);
  return { op, finished, effects, executions };
}

function parseExecution(value: Value): Execution | undefined {
  const [worker, startedMs, endedMs] = executionFields.map((name) => field(value, name) ?? undefined);
  if (typeof worker !== 'string' || typeof startedMs !== 'number') return undefined;
  return endedMs === undefined || typeof endedMs === 'number' ? { worker, startedMs, endedMs } : undefined;
}
