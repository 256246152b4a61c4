/** The results of kept findings, for the terminal and for CI. */
import { join, relative } from 'node:path';
import type { CiResults } from '../../report/ci/results.ts';
import { sameAsLines, width, wrappedStoryLine } from '../../report/terminal-lines.ts';
import { wrapWithPrefix } from '../../report/wrap.ts';
import { isSuspect } from '../../store/doubts.ts';
import { files } from '../../store/names.ts';
import { shellCommand } from '../../support/format.ts';
import { oneLine, type Paint, verdictStyle } from '../../support/terminal.ts';
import type { KeptResult } from './result.ts';

const labelWidth = 10;

/** One sentence, without the verdict. */
export function describeKept({ name, state, why, reason }: KeptResult): string {
  switch (state) {
    case 'accepted':
      return `${name}: ${why} (${reason})`;
    case 'accepted, but not found':
      return `${name}: accepted, but not found: ${why}. Delete its entry, so that it fails if it returns`;
    case 'not recurred':
      return `${name}: ${why}. To confirm a fix, run ${shellCommand(['npx', 'faultline', 'test', name, '--confirm'])}`;
    case 'recurred':
      return `${name} has recurred: ${why}`;
    case 'new':
      return `${name} shows a new finding: ${why}`;
    default:
      return `${name}: ${why}`;
  }
}

export const labelOfKept = ({ state, verdict, doubts }: KeptResult): string => {
  if (doubts?.some(isSuspect)) return 'suspect';
  return state === 'accepted' ? state : verdict;
};

export function keptLines(result: KeptResult, store: string, paint: Paint): string[] {
  const { verdict, id, story = [], notes = [] } = result;
  const label = labelOfKept(result);
  const [first = '', ...rest] = wrapWithPrefix(label.padEnd(labelWidth), oneLine(describeKept(result)), width);
  const text = [paint(verdictStyle(verdict), label) + first.slice(label.length), ...rest];
  const noteLines = notes.flatMap((note) => wrapWithPrefix('  note'.padEnd(labelWidth), oneLine(note), width));
  if (verdict === 'pass' || id === undefined) return [...text, ...noteLines];
  const report = join(store, id, files.report);
  return [
    ...text,
    ...story.flatMap(wrappedStoryLine),
    `  report    ${oneLine(report)}`,
    ...sameAsLines(report, result.mayBe),
  ];
}

export function resultsOfKept(results: readonly KeptResult[], store: string, startedAt: Date): CiResults {
  const repeatOf = ({ name }: KeptResult): string => shellCommand(['npx', 'faultline', 'test', name]);
  return {
    title: 'faultline test',
    startedAt,
    cases: results.map((result) => ({
      group: `${result.system}.kept`,
      name: result.name,
      verdict: result.verdict,
      doubts: result.doubts,
      seconds: result.wallMs / 1000,
      headline: describeKept(result),
      ...(result.verdict === 'pass' && { explanation: [describeKept(result), ...(result.notes ?? [])] }),
      details: [
        ...(result.story ?? []),
        ...(result.id === undefined ? [] : [`run ${relative('', join(store, result.id))}`]),
        `repeat ${repeatOf(result)}`,
      ],
    })),
    problems: results.flatMap((result) => {
      const { verdict, name, story = [] } = result;
      const text = [describeKept(result), ...story].join('\n');
      return verdict === 'pass' ? [] : { verdict, title: `kept finding ${name}`, text, repeat: repeatOf(result) };
    }),
    notes: results
      .filter(({ verdict, reason }) => verdict === 'pass' && reason !== undefined)
      .map((result) => `${labelOfKept(result)}: ${describeKept(result)}`),
  };
}
