/** The readings in which a field that is not read, such as `"swapped": false` or `"status": 412`, holds the outcome. */
import { Columns } from '../history/columns.ts';
import { isQuery } from '../history/formats/operation-names.ts';
import { ABSENT, FAILED, type History, OK } from '../history/history.ts';
import { excused } from '../verdict.ts';
import { withUnknownOutcomes } from './doubtful-operations.ts';
import { doubtfulGroups, type Group, isServerError } from './outcome-fields.ts';
import { initialValueOf, type ReadObject, type SecondReading, type Violation } from './second-reading.ts';

/** Each costs a check. With more, all doubtful outcomes are unknown instead. */
const maxReadings = 32;

/** For the history of each reading, the one to try next if it has a violation too. */
const successors = new WeakMap<History, () => SecondReading | undefined>();

/**
 * The outcome of a doubtful read is unknown, and so is that of an update with false or a server error. Any other value
 * may be unrelated, so it explains a violation only if the history is legal when its updates had no effect.
 */
export function withoutUnreadFields(
  history: History,
  violation: Violation,
  object: ReadObject,
): SecondReading | undefined {
  if (!(history instanceof Columns) || history.rare.unreadFields.isEmpty) return undefined;
  if (successors.has(history)) return successors.get(history)!();
  const groups = doubtfulGroups(history, initialValueOf(object));
  if (groups.length === 0) return undefined;
  const withUnknown = (doubtful: readonly Group[]): SecondReading => {
    const reading = withUnknownOutcomes(history, opsOf(doubtful), causeOf(history, doubtful, violation), violation);
    successors.set(reading.history, () => undefined);
    return reading;
  };
  const unknown = groups.filter(({ name, value }) => value === false || isServerError(value) || isQuery(name));
  const updates = groups.filter((group) => !unknown.includes(group));
  const choices = choicesOf(updates)?.slice(unknown.length === 0 ? 1 : 0);
  if (updates.length === 0 || choices === undefined) return withUnknown(groups);

  const base = unknown.length === 0 ? history : (withUnknown(unknown).history as Columns);
  let cause: string | undefined;
  let isBlameCertain = false;
  /** The violation is real. This finds operations to blame that no field explains, unless most would be unknown. */
  const forBlame = (): SecondReading | undefined => {
    if (2 * new Set(opsOf(groups)).size > history.length) return undefined;
    return {
      ...withUnknown(groups),
      doubtOf(second) {
        isBlameCertain = second.kind === 'violation';
        return isBlameCertain ? second : undefined;
      },
    };
  };
  const readingAt = (at: number): SecondReading | undefined => {
    const failed = choices[at];
    if (failed === undefined) return forBlame();
    const reread = withFailures(base, opsOf(failed));
    successors.set(reread, () => readingAt(at + 1));
    return {
      history: reread,
      doubtOfKey: 'it may depend on a response that was misread',
      doubtOf(second) {
        if (second.kind === 'violation') return isBlameCertain ? second : undefined;
        cause ??= causeOf(history, [...failed, ...unknown], violation);
        return excused(cause, violation.why);
      },
    };
  };
  return readingAt(0);
}

const opsOf = (groups: readonly Group[]): number[] => groups.flatMap(({ ops }) => ops);

/**
 * The sets of groups that may have failed, starting with the empty one. For each operation name, one field holds the
 * outcome, and one of its doubtful values means failure, or all but one, or all.
 * Undefined if there are too many.
 */
function choicesOf(groups: readonly Group[]): Group[][] | undefined {
  let choices: Group[][] = [[]];
  for (const [name, ofName] of Map.groupBy(groups, (group) => group.name)) {
    const options: Group[][] = [[]];
    for (const ofField of Map.groupBy(ofName, ({ field }) => field).values()) {
      options.push(...ofField.map((group) => [group]));
      if (ofField.length > 2) options.push(...ofField.map((_, at) => ofField.toSpliced(at, 1)));
      const mayAllFail = name === 'cas' || opsOf(ofField).length < ofField[0]!.outOf;
      if (ofField.length > 1 && mayAllFail) options.push(ofField);
    }
    choices = options.flatMap((option) => choices.map((choice) => [...choice, ...option]));
    if (choices.length > maxReadings) return undefined;
  }
  return choices;
}

function withFailures(history: Columns, ops: readonly number[]): Columns {
  const outcome = history.outcome.slice();
  const output = history.output.slice();
  const result = history.result.slice();
  for (const op of ops.filter((one) => outcome[one] === OK)) {
    outcome[op] = FAILED;
    output[op] = ABSENT;
    result[op] = ABSENT;
  }
  return history.with({ outcome, output, result });
}

function causeOf(history: History, groups: readonly Group[], { operations }: Violation): string {
  const blamed = new Set(operations);
  const isBlamed = (op: number): boolean => blamed.has(history.index(op));
  const { name, field, value, ops } = groups.find((group) => group.ops.some(isBlamed)) ?? groups[0]!;
  const option = (text: string): string =>
    `faultline check FILE --model NAME --map-error '${`${name}.${field}${text}`.replaceAll("'", "'\\''")}'`;
  return (
    `the ${name} at index ${history.index(ops.find(isBlamed) ?? ops[0]!)} has ${JSON.stringify(value)} in a field that is not read ` +
    `(use ${option(value === false ? '=MEANING' : `=${value}=MEANING`)}, ` +
    'or in a program the read option errors: absent if the key is missing, fail if the operation had no effect, ' +
    `or info if its outcome is unknown; if the field says nothing about that, use ${option('=ok')})`
  );
}
