import { describeExpected } from '../diagnosis/expected-violation.ts';
import { runCheckExplainers } from '../diagnosis/failures/run-checks.ts';
import { formatPoint } from '../store/crash-record.ts';
import { invariantsIn } from '../store/invariants.ts';
import type {
  FaultRecord,
  Figures,
  Finding,
  FrequentError,
  RunRecord,
  UnusualResponse,
  VerdictRecord,
} from '../store/run-record.ts';
import { verdictLine } from '../store/run-summary.ts';
import { totalOf } from '../store/stored-runs.ts';
import { count, counted, seconds, shellCommand } from '../support/format.ts';
import {
  describeCaughtError,
  oneLine,
  type Paint,
  painter,
  printable,
  type TextOptions,
  verdictStyle,
} from '../support/terminal.ts';
import { briefLine } from './brief.ts';
import { paragraphsOf } from './data/explanation.ts';
import { describeNemesis } from './data/faults.ts';
import { checkersOf, describeSuccesses, formatOptions } from './data/header.ts';
import { undecidedReasonsOf } from './data/undecided.ts';
import { describeUnusualResponse, unusualResponseQuestion } from './data/unusual-responses.ts';
import { mergedNotes, notesOf, overloadOf } from './data/warnings.ts';
import { describeIsolationLevels } from './levels.ts';
import { availabilityLines, latencyTable, operationsTable } from './run-tables.ts';
import { skippedFaultLines, skippedLine } from './skipped-text.ts';
import { invariantLines, storyLines } from './story-text.ts';
import { acceptLines, doubtLines } from './suspect-text.ts';
import { wrapText, wrapWithPrefix } from './wrap.ts';

/** The wrap width for prose. */
const width = 80;

export interface SummaryParts {
  readonly run: RunRecord;
  readonly verdict?: VerdictRecord | undefined;
  /** The path of the HTML report, if one was written. */
  readonly reportPath?: string | undefined;
  /** The command that shrinks the run, if it has a violation. */
  readonly shrink?: readonly string[] | undefined;
  /** Leaves the tables of a violation to the report, so that the summary fits a screen. */
  readonly isBrief?: boolean;
}

/** The terminal summary of a run: the verdict, the setup, statistics, and the command that repeats it. */
export function runSummary(parts: SummaryParts, { colour = false }: TextOptions = {}): string {
  try {
    return fullSummary(parts, painter(colour));
  } catch (error) {
    return `${verdictLine(parts.verdict)}\n${describeCaughtError('The summary could not be shown', error)}\n`;
  }
}

function fullSummary({ run, verdict, reportPath, shrink, isBrief }: SummaryParts, paint: Paint): string {
  const place = placeOf(reportPath);
  const fitsScreen = isBrief && verdict?.diagnosis !== undefined && reportPath !== undefined;
  const tables = [
    operationsTable(run, paint),
    errorLines(verdict?.errors ?? [], paint),
    latencyTable(verdict?.latencies ?? {}, paint),
    verdict?.availability === undefined ? [] : availabilityLines(verdict.availability, paint),
    verdict?.figures === undefined ? [] : figureLines(verdict.figures),
    run.faults.length === 0 ? ['no faults were injected'] : faultLines(run.faults, paint),
    place === undefined ? skippedFaultLines(run.skippedFaults) : skippedLine(run.skippedFaults ?? []),
  ];
  const notes = noteLines({ verdict, reportPath });
  const parts = [
    outcomeLines({ run, verdict, reportPath }, paint),
    (verdict?.diagnosis?.crashTrace ?? []).map(printable),
    run.crash?.crashes.length === 0 ? run.crash.points.map(formatPoint) : [],
    invariantLines(invariantsIn(verdict?.findings ?? []), paint),
    fitsScreen ? limited([...briefFindingLines(verdict), ...notes]) : [...otherFindingLines(verdict), ...notes],
    verdict?.verdict === 'undecided'
      ? undecidedReasonsOf({ verdict }, run.crash).advice.flatMap((line) => wrapText(line, width))
      : [],
    (verdict?.unusualAnswers ?? []).flatMap(unusualResponseLines),
    fitsScreen ? [] : wrapText(oneLine(describeSetup(run)), width),
    ...(fitsScreen ? [] : tables),
    [
      ...(reportPath === undefined ? [] : [`report  ${oneLine(reportPath)}`]),
      `repeat  ${oneLine(shellCommand(run.command))}`,
      ...acceptLines(verdict, reportPath),
      ...(shrink === undefined ? [] : [`shrink  ${oneLine(shellCommand(shrink))}`]),
    ],
  ];
  return `${parts
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.join('\n'))
    .join('\n\n')}\n`;
}

/** The verdict with its evidence. */
export function outcomeLines({ run, verdict, reportPath }: SummaryParts, paint: Paint): string[] {
  const lines = [
    ...headlines(verdict, paint),
    ...overloadLines({ run, verdict, reportPath }).map((line) => paint('yellow', line)),
  ];
  if (verdict?.verdict === 'pass') return [...lines, ...wrapText(oneLine(describePass(run, verdict)), width)];
  const { diagnosis } = verdict ?? {};
  return diagnosis === undefined
    ? [...lines, ...doubtLines(verdict), ...checkerExplanationLines(verdict)]
    : [...lines, '', ...storyLines(diagnosis, paint)];
}

/** The verdict, and the sentence on when, where and under which fault it happened. */
function headlines(verdict: VerdictRecord | undefined, paint: Paint): string[] {
  const { diagnosis } = verdict ?? {};
  const style = ['bold', verdictStyle(verdict?.verdict)] as const;
  return [
    ...wrapText(verdictLine(verdict), width).map((line) => paint([...style], line)),
    ...(diagnosis === undefined ? [] : wrapText(oneLine(diagnosis.sentence), width)),
    ...(diagnosis?.expected === undefined ? [] : wrapText(oneLine(describeExpected(diagnosis.expected)), width)),
    ...describeIsolationLevels(verdict?.findings ?? []).flatMap((levels) => wrapText(oneLine(levels), width)),
  ];
}

const placeOf = (reportPath: string | undefined) => (reportPath === undefined ? undefined : 'report');

function overloadLines({ run, verdict, reportPath }: SummaryParts): string[] {
  const overload = verdict && overloadOf(verdict, run);
  if (overload === undefined) return [];
  const { what, advice } = overload;
  return [briefLine('', `Warning: ${what}. ${advice}`, placeOf(reportPath))];
}

export function noteLines({ verdict, reportPath }: Omit<SummaryParts, 'run'>): string[] {
  if (verdict === undefined) return [];
  const oversized = verdict.coverage.filter(
    ({ kind, what }) => kind === 'response-size' && !verdict.why.includes(what),
  );
  const notes = [...oversized.map(({ what }) => what), ...mergedNotes(notesOf(verdict))];
  return notes.map((note) => briefLine('note       ', note, placeOf(reportPath)));
}

function errorLines(errors: readonly FrequentError[], paint: Paint): string[] {
  if (errors.length === 0) return [];
  const labels = errors.map(({ f, outcome }) => `${oneLine(f)} ${outcome}`);
  const longest = Math.max(...labels.map(({ length }) => length));
  const digits = count(errors[0]!.count).length;
  return [
    paint('bold', 'most frequent errors'),
    ...errors.flatMap((error, at) =>
      wrapWithPrefix(
        `${count(error.count).padStart(digits)}  ${labels[at]!.padEnd(longest)}  `,
        oneLine(error.example),
        width,
      ),
    ),
  ];
}

/** The checker's own explanation, for a verdict without a diagnosis. */
function checkerExplanationLines(verdict: VerdictRecord | undefined): string[] {
  const reported = verdict?.findings.find((finding) => isHeadlineFinding(finding, verdict));
  const [paragraph] = paragraphsOf(reported?.details);
  return paragraph === undefined ? [] : wrapText(oneLine(paragraph), width);
}

function describePass(run: RunRecord, verdict: VerdictRecord): string {
  const duringFaults = verdict.availability?.okDuringFaults ?? 0;
  const meanwhile = duringFaults === 0 ? '' : `, ${count(duringFaults)} of them during faults`;
  const checkers = checkersOf(verdict, run).join(', ');
  return `${counted(totalOf(run).ok, 'operation')} succeeded${meanwhile}. No violation found by ${checkers}.`;
}

/** The findings that the headline does not cover, most severe first, and the unmet coverage checks. */
function otherFindingLines(verdict: VerdictRecord | undefined): string[] {
  if (verdict === undefined) return [];
  const findings = verdict.findings.filter(
    (finding) => finding.verdict !== 'pass' && !isHeadlineFinding(finding, verdict),
  );
  const violations = findings.filter((finding) => finding.verdict === 'violation');
  const undecided = findings.filter((finding) => finding.verdict === 'undecided');
  const unmet = verdict.coverage.filter(({ ok, what }) => !ok && !verdict.why.includes(what));
  // A run stops at the first violated invariant, so its coverage is incomplete by design.
  const missing = verdict.diagnosis?.invariant === undefined ? unmet : [];
  return [
    ...violations.flatMap(({ checker, why }) => wrapWithPrefix('also       ', oneLine(`${checker}: ${why}`), width)),
    ...undecided.flatMap(({ checker, why }) => wrapWithPrefix('undecided  ', oneLine(`${checker}: ${why}`), width)),
    ...missing.flatMap(({ what }) => wrapWithPrefix('not shown  ', oneLine(what), width)),
  ];
}

/** Built-in checkers of the history mostly report the same anomalies in other words, so they are only named. */
function briefFindingLines(verdict: VerdictRecord): string[] {
  const others = verdict.findings.filter((one) => one.verdict !== 'pass' && !isHeadlineFinding(one, verdict));
  const ofHistory = (one: Finding): boolean =>
    one.verdict === 'violation' && !one.own && !Object.hasOwn(runCheckExplainers, one.checker);
  const checkers = others.filter(ofHistory).map(({ checker }) => checker);
  const kinds = (verdict.diagnosis?.otherFailures ?? []).filter(
    ({ checker, isRestatement }) => !isRestatement && !others.some((one) => one.checker === checker && !ofHistory(one)),
  );
  // A run stops at the first violated invariant by design.
  const earlyEnds = verdict.coverage.filter(
    ({ kind, ok }) => kind === 'completed' && !ok && !verdict.diagnosis?.invariant,
  );
  return [
    ...earlyEnds.map(({ what }) => briefLine('note       ', what, 'report')),
    ...kinds.map(({ headline }) => briefLine('also       ', headline, 'report')),
    ...(checkers.length > 0 ? [briefLine('also       ', `violated: ${checkers.join(', ')}`, 'report')] : []),
    ...others
      .filter((one) => !ofHistory(one))
      .map((one) =>
        briefLine(one.verdict === 'violation' ? 'also       ' : 'undecided  ', `${one.checker}: ${one.why}`, 'report'),
      ),
  ];
}

const maxNoteLines = 6;

const limited = (lines: readonly string[]): readonly string[] =>
  lines.length <= maxNoteLines
    ? lines
    : [...lines.slice(0, maxNoteLines - 1), `note       and ${lines.length - maxNoteLines + 1} more in the report`];

function unusualResponseLines(unusual: UnusualResponse): string[] {
  return [
    unusualResponseQuestion,
    ...wrapWithPrefix('  this   ', oneLine(unusual.answer), width),
    ...wrapWithPrefix('  usual  ', oneLine(unusual.usual), width),
    ...wrapText(oneLine(describeUnusualResponse(unusual)), width),
  ];
}

/**
 * Whether the headline covers this finding. Built-in checkers often report one anomaly in different words, which shows in
 * shared operations. Other checkers may find different faults in the same response.
 */
function isHeadlineFinding(finding: Finding, { diagnosis, why, findings }: VerdictRecord): boolean {
  if (diagnosis?.checker === finding.checker) return true;
  if (findings.some((other) => other.why === diagnosis?.headline)) return finding.why === diagnosis?.headline;
  const cited = diagnosis?.operations ?? [];
  if (cited.length === 0) return diagnosis?.checker === undefined && finding.why === why;
  return finding.own !== true && cited.some(({ operation }) => finding.operations.includes(operation));
}

function describeSetup(run: RunRecord): string {
  const bugs = run.bugs.length === 0 ? '' : ` · bug ${run.bugs.join(', ')}`;
  const { system, workload, nemesis, environment, nodes, seed } = run;
  const tested = [system, ...formatOptions(run)].join(' ');
  const setup = `${tested} · ${workload} · ${describeNemesis(nemesis)} · ${environment} · ${counted(nodes.length, 'node')}`;
  return `${setup} · seed ${seed}${bugs} · ${describeSuccesses(run.operations)}`;
}

function figureLines({ availability, messagesPerOp: messages, stableLatenciesMs: ms }: Figures): string[] {
  // Rounded down, so that 100% means every operation.
  const lines = [`availability            ${Math.floor(availability * 1e4 + 1e-9) / 100}%`];
  if (messages)
    lines.push(
      `messages per operation  ${messages.servers.toFixed(2)} between servers, ${messages.all.toFixed(2)} in all`,
    );
  if (ms)
    lines.push(
      `stable latency          median ${ms['0.5']} ms, p95 ${ms['0.95']} ms, p99 ${ms['0.99']} ms, max ${ms['1']} ms`,
    );
  return lines;
}

/** One line per fault, with an example measurement, preferring one that failed to prove the fault. */
function faultLines(faults: readonly FaultRecord[], paint: Paint): string[] {
  const longest = Math.max(...faults.map(({ name }) => oneLine(name).length));
  return faults.flatMap(({ name, injections, proven, unmeasurable = 0, evidence }) => {
    const style = proven > 0 && proven + unmeasurable === injections ? 'green' : 'yellow';
    const rest = unmeasurable === 0 ? '' : `, ${unmeasurable} unmeasurable`;
    const measurement = evidence.find((one) => !one.proven) ?? evidence[0];
    const example =
      measurement &&
      `; ${measurement.proven ? '' : 'not '}at ${seconds(measurement.atNs)}: ${oneLine(measurement.what)}`;
    const count = injections === 0 ? 'never injected' : `${proven} of ${counted(injections, 'injection')} proven`;
    const [first = '', ...more] = wrapWithPrefix(
      `${oneLine(name).padEnd(longest)}  `,
      `${count}${rest}${example ?? ''}`,
      width,
    );
    return [first.replace(count, paint(style, count)), ...more];
  });
}
