/** The lines of a run's summary about its doubts. */
import { dirname, relative } from 'node:path';
import { type Doubt, isSuspect } from '../store/doubts.ts';
import type { VerdictRecord } from '../store/run-record.ts';
import { shellCommand } from '../support/format.ts';
import { oneLine } from '../support/terminal.ts';
import { doubtMeanings } from './data/undecided.ts';

/** The class of an undecided run, and the story of a suspect. */
export function doubtLines(verdict: VerdictRecord | undefined): string[] {
  const [first] = verdict?.verdict === 'undecided' ? verdict.doubts : [];
  if (first === undefined) return [];
  const story = (first.story ?? []).map((line) => `  ${oneLine(line)}`);
  // Allowing the doubt would not supply the operations that the run lacks after a fault.
  const unserved = (verdict?.coverage ?? []).filter(({ ok, kind }) => !ok && kind === 'load-during-fault');
  const settling = settlingLines(
    first,
    unserved.flatMap(({ subject }) => subject ?? []),
  );
  return [
    `${first.class} (${first.kind}): ${doubtMeanings[first.class]}`,
    ...(story.length > 0 ? ['', ...story] : []),
    ...(settling.length > 0 ? ['', 'One of these lines in the system file settles it:', ...settling] : []),
  ];
}

/** The promise that makes a lasting suspect a violation, and the declaration that makes it expected. */
export function settlingLines({ kind, boundSeconds }: Doubt, neededFaults: readonly string[] = []): string[] {
  if (boundSeconds === undefined) return [];
  const declaration = neededFaults.length === 1 ? `excludeFaults: [${neededFaults[0]}]` : `allowDoubts: [${kind}]`;
  return [`  if a bug  progress: { within: ${boundSeconds}s }`, `  if meant  ${oneLine(declaration)}`];
}

export const acceptCommand = (run: string): string[] => ['npx', 'faultline', 'keep', run, '--accept', 'REASON'];

/** Empty unless the run is suspect. */
export function acceptLines(verdict: VerdictRecord | undefined, reportPath: string | undefined): string[] {
  if (verdict?.verdict !== 'undecided' || reportPath === undefined || !verdict.doubts.some(isSuspect)) return [];
  return [`accept  ${oneLine(shellCommand(acceptCommand(relative('', dirname(reportPath)))))}`];
}
