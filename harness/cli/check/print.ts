import { notesOf } from '../../../checkers/framework/notes.ts';
import { type History, NEVER, UNKNOWN } from '../../../checkers/history/history.ts';
import type { Value } from '../../../checkers/history/operation.ts';
import { formatProblem } from '../../../checkers/history/problem.ts';
import { capitalised } from '../../../checkers/linearizability/explain/describe.ts';
import type { Explanation } from '../../../checkers/linearizability/explain/explanation.ts';
import { headline, othersViolated } from '../../../checkers/linearizability/explain/headline.ts';
import type { KeyResult } from '../../../checkers/linearizability/linearizability.ts';
import { nilReadNote } from '../../../checkers/linearizability/nil-reads.ts';
import { excerpt } from '../../../checkers/models/excerpt.ts';
import { show } from '../../../checkers/models/value.ts';
import type { IsolationResult } from '../../../checkers/transactions/checker.ts';
import { describeLevels } from '../../../checkers/transactions/describe-levels.ts';
import { anomalyAsData } from '../../../checkers/transactions/findings.ts';
import type { TransactionResult } from '../../../checkers/transactions/transactions.ts';
import type { Verdict } from '../../../checkers/verdict.ts';
import { describeExpected } from '../../diagnosis/expected-violation.ts';
import { invariantLines, linesOrError, storyLines } from '../../report/story-text.ts';
import type { Diagnosis } from '../../store/diagnosis.ts';
import { invariantsIn } from '../../store/invariants.ts';
import { oneLine, printable } from '../../support/terminal.ts';
import type { CheckedFile } from './check-file.ts';
import type { PropertyResult } from './property-result.ts';

export interface PrintOptions {
  readonly json: boolean;
  /** Also print the result for each key. */
  readonly perKey: boolean;
  /** Present only for the history of a stored run. */
  readonly diagnosis?: Diagnosis | undefined;
}

type Violation = Extract<Verdict, { kind: 'violation' }>;

/** Formats the result of one file as text or JSON. */
export const formatCheckedFile = (checked: CheckedFile, { json, perKey, diagnosis }: PrintOptions): string =>
  json
    ? `${printable(JSON.stringify({ ...jsonOf(checked, perKey), ...(diagnosis && { diagnosis }) }))}\n`
    : textOf(checked, perKey, diagnosis);

/** These fields are a stable public interface. */
function jsonOf({ file, verdict, results, history, parseMs, checkMs }: CheckedFile, perKey: boolean): object {
  const weaker = results.find((answer) => answer.weaker !== undefined)?.weaker;
  const notes = results.flatMap(({ details }) => notesOf(details));
  const invariants = invariantsIn(results);
  return {
    file,
    verdict: verdict.kind,
    operations: history?.length ?? 0,
    keys: keysOf(history, results),
    procedure: proceduresOf(results),
    parseMs: milli(parseMs),
    checkMs: milli(checkMs),
    ...(verdict.kind === 'pass' ? {} : { why: verdict.why }),
    ...(verdict.kind === 'violation' ? { indexes: verdict.operations, ...jsonOfOperation(results, history) } : {}),
    ...(weaker === undefined ? {} : { weaker }),
    ...(notes.length === 0 ? {} : { notes }),
    ...(invariants.length === 0 ? {} : { invariants }),
    ...(history?.warnings === undefined ? {} : { warnings: history.warnings.map(formatProblem) }),
    ...results.map(({ isolation }) => (isolation === undefined ? {} : jsonOfIsolation(isolation, history!)))[0],
    ...(perKey && history !== undefined
      ? { perKey: results.flatMap((answer) => answer.perKey.map((key) => jsonOfKey(key, history))) }
      : {}),
  };
}

/** For a linearizability violation, the offending operation, which is one of `indexes`. */
function jsonOfOperation(results: readonly PropertyResult[], history: History | undefined): object {
  const primary = history && results.map(({ perKey }) => headline(history, violationsOf(perKey))).find(Boolean);
  if (primary === undefined) return {};
  const { operation, anomaly } = primary.explanation;
  return { operation: history!.index(operation), anomaly };
}

const violationsOf = (perKey: readonly KeyResult[]) => perKey.filter((key) => key.kind === 'violation');

/** `violated` lists the weakest isolation levels that the history violates. */
function jsonOfIsolation(
  { isolation, strongest, violated, anomalies, skipped }: IsolationResult,
  history: History,
): object {
  return {
    isolation: { checked: isolation, strongest },
    violated,
    anomalies: anomalies.map((anomaly) => anomalyAsData(anomaly, history)),
    skipped,
  };
}

function jsonOfKey(result: KeyResult, history: History): object {
  const { key, kind, operations, procedure, configurations } = result;
  const common = { ...(key === undefined ? {} : { key }), verdict: kind, operations, procedure, configurations };
  switch (result.kind) {
    case 'pass':
      return common;
    case 'undecided':
      return { ...common, why: result.why, explained: result.explained };
    case 'violation':
      return { ...common, ...jsonOfExplanation(result.explanation, history) };
    default:
      return result satisfies never;
  }
}

/** Operations are identified by their index in the file. */
function jsonOfExplanation(explanation: Explanation, history: History): object {
  const { why, paragraph, operation, anomaly, involved, shrunk } = explanation;
  const indexes = (ops: readonly number[]) => ops.map((op) => history.index(op));
  const common = { why, paragraph, indexes: indexes(involved), operation: history.index(operation), anomaly };
  if (shrunk === undefined) return common;
  const { core, maybe, anchor } = shrunk;
  const named = anchor === undefined ? {} : { anchor: history.index(anchor) };
  return { ...common, shrunk: { ...shrunk, core: indexes(core), maybe: indexes(maybe), ...named } };
}

function textOf(
  { file, verdict, results, history, parseMs, checkMs }: CheckedFile,
  perKey: boolean,
  diagnosis: Diagnosis | undefined,
): string {
  const invariants = invariantsIn(results);
  const objects =
    invariants.length > 0 ? counted(invariants.length, 'invariant') : counted(keysOf(history, results), 'key');
  const counts = `${counted(history?.length ?? 0, 'operation')}, ${objects}, ${Math.round(parseMs + checkMs)} ms`;
  const statistics = results.length === 0 ? [] : [`${counts}  (${proceduresOf(results)})`];
  const lines = [[verdict.kind, file, ...statistics].join('  ')];
  if (verdict.kind === 'undecided') lines.push('', `  ${verdict.why}`);
  if (diagnosis !== undefined) {
    lines.push('', `  ${diagnosis.headline}`, ...wrapped(diagnosis.sentence));
    if (diagnosis.expected !== undefined) lines.push(...wrapped(describeExpected(diagnosis.expected)));
  }
  if (diagnosis?.invariant !== undefined) {
    lines.push('', ...indented(storyLines(diagnosis)));
    for (const { checker, verdict } of results.filter(isViolated))
      if (checker !== 'invariants') lines.push('', ...wrapped(`Also, ${checker}: ${verdict.why}`));
  } else if (verdict.kind === 'violation')
    lines.push('', ...linesOrError('  The explanation', () => violationLines(verdict, results, history!)));
  if (invariants.length > 0) lines.push('', ...indented(invariantLines(invariants)));
  for (const { isolation } of results)
    if (isolation !== undefined) lines.push(...wrapped(describeLevels({ ...isolation })!));
  for (const note of results.flatMap(({ details }) => notesOf(details))) lines.push(`  note: ${note}`);
  if (perKey) lines.push('', ...results.flatMap((answer) => answer.perKey.map(keyLine)));
  return `${lines.map(oneLine).join('\n')}\n${lines.length > 1 ? '\n' : ''}`;
}

const indented = (lines: readonly string[]): string[] => lines.map((line) => `  ${line}`.trimEnd());

/** Explains each checker's violation. If no checker found one, the verdict came from following the file. */
function violationLines(verdict: Violation, results: readonly PropertyResult[], history: History): string[] {
  const violated = results.filter(isViolated);
  if (violated.length === 0) return reasonLines(verdict, history);
  if (violated.length === 1) return resultLines(violated[0]!, history);
  return violated.flatMap((answer, at) => [
    ...(at === 0 ? [] : ['']),
    `  ${answer.checker}`,
    '',
    ...resultLines(answer, history),
  ]);
}

type Violated = PropertyResult & { readonly verdict: Violation };

const isViolated = (answer: PropertyResult): answer is Violated => answer.verdict.kind === 'violation';

function resultLines({ verdict, perKey, weaker, isolation, unexplained }: Violated, history: History): string[] {
  if (isolation !== undefined) return isolationLines(verdict.why, isolation, history);
  const violated = violationsOf(perKey);
  const primary = headline(history, violated);
  if (primary === undefined) return reasonLines(verdict, history);
  if (unexplained) return wrapped(verdict.why);
  const { explanation } = primary;
  const ops = listedOperations(explanation);
  const others = violated.length - 1;
  const shrunk = explanation.proof === undefined ? explanation.shrunk : undefined;
  const maybe = shrunk?.maybe.filter((op) => !explanation.sources?.includes(op)) ?? [];
  const values = ops.map((op) => history.operation(op)).map(({ input, output }) => input ?? output ?? null);
  return [
    ...wrapped(explanation.paragraph),
    '',
    ...operationsTable(
      [
        ...ops.map((op) => rowOf(op, history, ['', ''], values)),
        ...maybe.slice(0, maxListedOperations).map((op) => rowOf(op, history, ['', weakerOutcome(op, history)])),
      ],
      history,
    ),
    ...(primary.restsOnNilReads === true ? ['', ...wrapped(`${capitalised(nilReadNote)}.`)] : []),
    ...(weaker === undefined ? [] : ['', `  ${weaker}`]),
    ...(others === 0 ? [] : ['', `  ${othersViolated(others)}; --per-key lists all.`]),
  ];
}

/** Marks a listed operation whose response, or even whether it happened, is irrelevant to the violation. */
const weakerOutcome = (op: number, history: History): string =>
  history.outcome[op] === UNKNOWN ? ' (maybe)' : ' (at any time)';

/** The conflicting operations, the offending operation, and the misreported operations that explain it. */
function listedOperations(explanation: Explanation): readonly number[] {
  const { proof, shrunk, involved, operation, misreported, sources = [] } = explanation;
  if (proof !== undefined) return involved.slice(-maxListedOperations);
  const ops = (shrunk?.core ?? involved).slice(-maxListedOperations);
  return [...new Set([...ops, operation, ...misreported, ...sources])].sort((a, b) => a - b);
}

/** The reason and the operations it refers to. */
function reasonLines({ why, operations }: Violation, history: History): string[] {
  const shown = operations.slice(0, maxListedOperations);
  const rows = Array.from(history.f.keys()).filter((op) => shown.includes(history.index(op)));
  const table = operationsTable(
    rows.map((op) => rowOf(op, history)),
    history,
  );
  return [...wrapped(`${why}.`), ...(rows.length === 0 ? [] : ['', ...table])];
}

/** The anomaly named in the verdict, its transactions, and any other anomalies. */
function isolationLines(
  why: string,
  { shown, anomalies, violated, skipped }: TransactionResult,
  history: History,
): string[] {
  const others = anomalies.filter((anomaly) => anomaly !== shown);
  const also = others.map(({ anomaly, count }) => (count === 1 ? anomaly : `${anomaly} (${count})`));
  return [
    ...wrapped(`${why}.`),
    '',
    ...operationsTable(shown?.operations.map((op, at) => rowOf(op, history, [`T${at + 1}  `, ''])) ?? [], history),
    '',
    ...(also.length === 0 ? [] : wrapped(`Also found: ${also.join(', ')}.`)),
    ...wrapped(`Ruled out: ${violated.join(', ')}, and everything stronger.`),
    ...(skipped === undefined ? [] : wrapped(`Not checked: ${skipped}.`)),
  ];
}

const maxListedOperations = 40;

function operationsTable(rows: readonly (readonly string[])[], history: History): string[] {
  const header = ['index', 'process', history.timed ? 'ms' : '', 'operation'];
  const widths = header.map((name, at) => Math.max(name.length, ...rows.map((row) => row[at]!.length)));
  return [header, ...rows].map((row) =>
    `  ${row.map((cell, at) => (at < 2 ? cell.padStart(widths[at]!) : cell.padEnd(widths[at]!))).join('  ')}`.trimEnd(),
  );
}

/** A long string or list that a read returned is shortened to the parts that matter next to `others`. */
function rowOf(op: number, history: History, [before, behind] = ['', ''], others: readonly Value[] = []): string[] {
  const { f, key, input, output, result, outcome } = history.operation(op);
  const object = key === undefined ? '' : ` ${show(key)}`;
  const argument = input === undefined || input === null ? '' : ` ${show(input)}`;
  const response = result ?? (history.output[op] === history.input[op] && input !== null ? undefined : output);
  const returned = response === undefined ? '' : ` -> ${excerpt(response, f === 'read' ? others : [])}`;
  const suffix = outcome === 'ok' ? returned : ` (${outcome})`;
  const text = `${before}${f}${object}${argument}${suffix}${behind}`;
  const cells = [
    String(history.index(op)),
    String(history.processName(op)),
    history.timed ? span(op, history) : '',
    text,
  ];
  // Escaped before the columns are measured.
  return cells.map(oneLine);
}

function span(op: number, history: History): string {
  const until = history.completedAt[op] === NEVER ? '' : inMs(history.completedNs[op]!);
  return `${inMs(history.invokedNs[op]!)} – ${until}`;
}

const inMs = (ns: number): string => (ns / 1e6).toFixed(3);

function keyLine(result: KeyResult): string {
  const { key, kind, operations, procedure } = result;
  const name = key === undefined ? 'whole history' : `key ${show(key)}`;
  const counts = `${counted(operations, 'operation')}  (${procedure})`;
  switch (result.kind) {
    case 'pass':
      return `  ${kind}  ${name}  ${counts}`;
    case 'undecided':
      return `  ${kind}  ${name}  ${counts}: ${result.why} after explaining ${result.explained}`;
    case 'violation':
      return `  ${kind}  ${name}  ${counts}: ${result.explanation.why}`;
    default:
      return result satisfies never;
  }
}

const lineWidth = 100;

/** Wraps and indents prose. */
function wrapped(text: string): string[] {
  const lines: string[] = [];
  let line = ' ';
  for (const word of text.split(/\s+/)) {
    if (line.length + word.length + 1 > lineWidth && line !== ' ') {
      lines.push(line);
      line = ' ';
    }
    line += ` ${word}`;
  }
  return [...lines, line];
}

const proceduresOf = (results: readonly PropertyResult[]): string =>
  [...new Set(results.map(({ procedure }) => procedure))].join(', ');

/** Keys inside transactions are known only to the checker. A history without keys counts as one object. */
const keysOf = (history: History | undefined, results: readonly PropertyResult[]): number =>
  history?.length === 0
    ? 0
    : Math.max(
        1,
        history?.keys.size ?? 0,
        ...results.map(({ isolation, details }) => isolation?.keys ?? keysIn(details)),
      );

const keysIn = (details: PropertyResult['details']): number => (typeof details?.keys === 'number' ? details.keys : 0);

const milli = (ms: number): number => Math.round(ms * 1000) / 1000;

const counted = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? '' : 's'}`;
