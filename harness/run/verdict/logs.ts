/** What the search of the nodes' logs means for a verdict. */
import type { Checker, Finding } from '../../../checkers/checker.ts';
import { pass, undecided, violation } from '../../../checkers/verdict.ts';
import { files } from '../../store/names.ts';
import type { LogMatch, Observations } from '../../store/observations.ts';
import { seconds } from '../../support/format.ts';

export const logsChecker = 'no errors in logs';

const describe = ({ node, atNs, lineNumber, line, count }: LogMatch): string =>
  `${node} logged at ${seconds(atNs)} (${files.nodeLog(node)}:${lineNumber}): ${line}${count > 1 ? ` (and ${count - 1} more)` : ''}`;

/** Empty unless the system lists `logErrors`. */
export function logCheckers({ guarantees, logs: search }: Observations): Checker[] {
  if (!guarantees.logErrors?.length) return [];
  const { matches = [], nodes: logs = {} } = search ?? {};
  const unread = guarantees.needs.serving.filter((node) => (logs[node]?.state ?? 'missing') === 'missing');
  const findingOf = (): Omit<Finding, 'checker'> => {
    if (matches.length > 0) return { verdict: violation(describe(matches[0]!), []), details: { matches } };
    if (unread.length > 0)
      return { verdict: undecided(`the system has 'logErrors', but the run has no log of ${unread.join(', ')}`) };
    const {
      read = [],
      cut = [],
      missing = [],
    } = Object.groupBy(Object.keys(logs), (node) => logs[node]?.state ?? 'missing');
    const notes = [
      ...(read.length + cut.length === 0
        ? ['no node wrote to stdout or stderr, and other log files are not searched']
        : []),
      ...(cut.length > 0
        ? [`the log of ${cut.join(', ')} was searched only in part, because it or one of its lines was too long`]
        : []),
      ...(missing.length > 0 ? [`the run has no log of ${missing.join(', ')}`] : []),
    ];
    return { verdict: pass, ...(notes.length > 0 && { details: { notes } }) };
  };
  return [{ name: logsChecker, check: () => ({ checker: logsChecker, ...findingOf() }) }];
}

/** The usual signs of a failed assertion prove nothing, because some programs log them in normal operation. */
export function logNotes({ guarantees, logs, crashes }: Observations): string[] {
  if (guarantees.logErrors !== undefined) return [];
  const first = logs?.matches.find(({ node }) => !crashes.some((crash) => crash.node === node));
  return first === undefined ? [] : [`${describe(first)}; to fail a run on such a line, list it in 'logErrors'`];
}
