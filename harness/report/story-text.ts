/** The story of a violation and the results of invariants as text, for the terminal and for CI. */
import type { InvariantSummary } from '../../checkers/properties/applications/invariants.ts';
import type { Diagnosis, ViolatedInvariant } from '../store/diagnosis.ts';
import { seconds } from '../support/format.ts';
import {
  describeCaughtError,
  oneLine,
  type Paint,
  painter,
  printable,
  table,
  verdictStyle,
} from '../support/terminal.ts';
import { describeChoice, describeInvariant, describeRows, numberedRows } from './data/invariants.ts';
import { wrapText, wrapWithPrefix } from './wrap.ts';

const width = 80;
const maxRows = 10;
const plain = painter(false);

/** Replaces a part of the output that throws with the error, so that the verdict around it is still printed. */
export function linesOrError(part: string, lines: () => string[]): string[] {
  try {
    return lines();
  } catch (error) {
    return [describeCaughtError(`${part} could not be shown`, error)];
  }
}

/** Highlights the culprit. For an invariant, its source and the offending rows come first. */
export const storyLines = (diagnosis: Diagnosis, paint: Paint = plain): string[] =>
  linesOrError('The story', () => formatStoryLines(diagnosis, paint));

function formatStoryLines(diagnosis: Diagnosis, paint: Paint): string[] {
  const { story, invariant } = diagnosis;
  const times = story.map(({ atNs }) => seconds(atNs));
  const longest = Math.max(...times.map(({ length }) => length));
  const told = story.flatMap(({ text, role, details = [] }, at) => {
    const lines = wrapWithPrefix(`  ${times[at]!.padStart(longest)}  `, oneLine(text), width);
    const below = details.flatMap((detail) => wrapWithPrefix(' '.repeat(longest + 6), oneLine(detail), width));
    return [...(role === 'culprit' ? lines.map((line) => paint('red', line)) : lines), ...below].map((line, at) =>
      at < lines.length ? line : paint('dim', printable(line)),
    );
  });
  if (invariant === undefined) return told;
  return [...evidenceLines(invariant, paint), ...wrapText(`${describeChoice(diagnosis, invariant)}:`, width), ...told];
}

function evidenceLines(invariant: ViolatedInvariant, paint: Paint): string[] {
  const { source } = invariant;
  const { columns, rows } = numberedRows(invariant);
  const shown = rows.slice(0, Math.max(maxRows, ...invariant.matchedRows.map((row) => row + 1)));
  const indented = (lines: readonly string[]): string[] => [...lines.map((line) => `  ${line}`.trimEnd()), ''];
  return [
    ...(source === undefined ? [] : indented(printable(source.trim()).split('\n'))),
    ...(shown.length === 0
      ? []
      : [
          `${describeRows(invariant, shown.length)}:`,
          ...indented(table({ header: columns.map(oneLine), rows: shown, numeric: [] }, paint)),
        ]),
  ];
}

/** One entry for each invariant, with how often it was checked. */
export function invariantLines(summaries: readonly InvariantSummary[], paint: Paint = plain): string[] {
  if (summaries.length === 0) return [];
  const lines = summaries.flatMap((summary) => {
    const label = summary.verdict.padEnd('undecided'.length);
    const text = oneLine(`${summary.name}: ${describeInvariant(summary)}`);
    const [first = '', ...more] = wrapWithPrefix(`${label}  `, text, width);
    return [paint(verdictStyle(summary.verdict), label) + first.slice(label.length), ...more.map(printable)];
  });
  return [paint('bold', 'invariants'), ...lines];
}

/** The details of a CI test case. Empty unless the run has invariants. */
export const invariantDetails = (
  summaries: readonly InvariantSummary[],
  diagnosis: Diagnosis | undefined,
): string[] => [
  ...(diagnosis?.invariant === undefined ? [] : [oneLine(diagnosis.sentence), '', ...storyLines(diagnosis), '']),
  ...invariantLines(summaries),
];
