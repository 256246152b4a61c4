/**
 * Jepsen and Maelstrom store a Kafka history twice, and neither file is complete: only `history.edn` has times and seeks,
 * and in Maelstrom's stores only `history.txt` has the records of the final polls.
 */
import { existsSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { Format } from '../../../checkers/history/format.ts';
import { ABSENT, type History, OK } from '../../../checkers/history/history.ts';
import { isKafkaTransaction, isMap, kafkaKeyOf } from '../../../checkers/history/kafka-fields.ts';
import type { Value } from '../../../checkers/history/operation.ts';
import { canonical, isList } from '../../../checkers/history/tables/values.ts';
import { maelstromFiles } from '../../store/names.ts';
import { UsageError } from '../../support/errors.ts';
import { displayPath } from '../../support/standard-input.ts';
import { oneLine } from '../../support/terminal.ts';
import { logToStderr } from '../command.ts';

const compressions = ['', '.gz', '.zst'];

/**
 * Completes a Kafka history from the other file of its store, and logs what it used. Returns any other history unchanged.
 * `read` resolves to undefined if a limit stopped it.
 */
export async function withCompanion(
  path: string,
  history: History,
  read: (path: string, format: Format) => Promise<History | undefined>,
): Promise<History> {
  const companion = companionOf(path, history);
  if (companion === undefined) return history;
  const file = displayPath(path);
  const otherFile = displayPath(companion.path);
  const alone = (why: string): History => {
    logToStderr(oneLine(`${file}: warning: ${why}; only ${file} is used`));
    return history;
  };
  let other: History | undefined;
  try {
    other = await read(companion.path, companion.isEdn ? 'edn' : 'jepsen-log');
  } catch (error) {
    if (error instanceof UsageError) return alone(error.message);
    throw error;
  }
  if (other === undefined) return history;
  const [edn, text] = companion.isEdn ? [other, history] : [history, other];
  const merge = fillInPolls(edn, text);
  if ('difference' in merge) return alone(`it disagrees with ${otherFile}: ${merge.difference}`);
  if (companion.isEdn) logToStderr(`${file}: using the times and seeks in ${otherFile}`);
  else if (merge.filled > 0) logToStderr(`${file}: using the final polls' records in ${otherFile}`);
  return edn;
}

/** The other file of the store, if `history`, which was read from `path`, is a Kafka history that has one. */
function companionOf(path: string, history: History): { path: string; isEdn: boolean } | undefined {
  const name = basename(path).replace(/\.(gz|zst)$/, '');
  const isEdn = name === maelstromFiles.text;
  if ((!isEdn && name !== maelstromFiles.history) || !isKafkaHistory(history)) return undefined;
  const plain = join(dirname(path), isEdn ? maelstromFiles.history : maelstromFiles.text);
  const found = compressions.map((suffix) => `${plain}${suffix}`).find((other) => existsSync(other));
  return found === undefined ? undefined : { path: found, isEdn };
}

const valueAt = ({ values }: History, id: number): Value => (id === ABSENT ? null : values.get(id));

function isKafkaHistory(history: History): boolean {
  const names = ['send', 'poll', 'txn'].map((name) => history.names.find(name));
  const first = history.f.findIndex((f) => names.includes(f));
  return first >= 0 && isKafkaTransaction(valueAt(history, history.input[first]!));
}

/**
 * Copies into `edn` the records that only `text` has, and returns the number of operations that got some. If the files
 * differ in any other way, changes nothing and describes the first difference.
 */
function fillInPolls(edn: History, text: History): { filled: number } | { difference: string } {
  const outputs = new Map<number, Value>();
  for (let op = 0; op < Math.min(edn.length, text.length); op++) {
    const ours = factsOf(edn, op);
    const theirs = factsOf(text, op);
    const output = mergedOutput(ours.output, theirs.output);
    const field = (['process', 'f', 'outcome', 'argument', 'order'] as const).find((one) => ours[one] !== theirs[one]);
    if (field !== undefined || output === undefined)
      return { difference: `the ${field ?? 'result'} of the operation at index ${edn.index(op)} differs` };
    if (output !== ours.output) outputs.set(op, output);
  }
  if (edn.length !== text.length)
    return {
      difference: `${maelstromFiles.history} has ${edn.length} operations, and ${maelstromFiles.text} has ${text.length}`,
    };
  for (const [op, output] of outputs) edn.output[op] = edn.values.intern(output);
  return { filled: outputs.size };
}

/** What both files record about an operation. */
function factsOf(history: History, op: number) {
  const f = history.names.get(history.f[op]!);
  const input = valueAt(history, history.input[op]!);
  const isTransaction = isKafkaTransaction(input);
  return {
    f,
    process: history.processName(op),
    outcome: history.outcome[op],
    // Positions cannot be compared, because one file may omit events of the nemesis.
    order: op > 0 && history.precedes(op - 1, op),
    argument: canonical(isTransaction ? input.map(withTextKey) : keysIn(input)),
    output: isTransaction && history.outcome[op] === OK ? valueAt(history, history.output[op]!) : null,
  };
}

const keysIn = (value: Value): string[] =>
  [...new Set(isMap(value) ? Object.keys(value) : isList(value) ? value.map(kafkaKeyOf) : [])].sort();

/** The files may write one key as 3 and "3". */
const withTextKey = (step: Value): Value =>
  isList(step) && step[0] === 'send' && step.length > 1 ? step.with(1, kafkaKeyOf(step[1]!)) : step;

const isBarePoll = (step: Value): boolean => isList(step) && step[0] === 'poll' && (step[1] ?? null) === null;

/** Returns `ours` itself if it lacks nothing, and undefined if the outputs contradict each other. */
function mergedOutput(ours: Value, theirs: Value): Value | undefined {
  if (!isKafkaTransaction(ours) || !isKafkaTransaction(theirs) || ours.length !== theirs.length)
    return canonical(ours) === canonical(theirs) ? ours : undefined;
  const fill = (steps: readonly Value[], from: readonly Value[]) =>
    steps.map((step, at) =>
      isBarePoll(step) && isList(from[at]) && from[at][0] === 'poll' && !isBarePoll(from[at]) ? from[at] : step,
    );
  const merged = fill(ours, theirs);
  if (canonical(merged.map(withTextKey)) !== canonical(fill(theirs, ours).map(withTextKey))) return undefined;
  return merged.every((step, at) => step === ours[at]) ? ours : merged;
}
