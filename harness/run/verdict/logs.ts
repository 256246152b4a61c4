/** What the search of the nodes' logs means for a verdict. */

import type { Checker, Finding } from '../../../checkers/checker.ts';
import { pass, undecided, violation } from '../../../checkers/verdict.ts';
import { files } from '../../store/names.ts';
import type { LogMatch, Observations } from '../../store/observations.ts';
import { defined } from '../../support/defined.ts';
import { seconds } from '../../support/format.ts';
import type { JudgedExit } from './exit-excuses.ts';
import { logExcuses } from './log-excuses.ts';
import type { RecordedRun } from './recorded-run.ts';

export const logsChecker = 'no errors in logs';

const describe = ({ node, atNs, lineNumber, line, count }: LogMatch): string =>
  `${node} logged at ${seconds(atNs)} (${files.nodeLog(node)}:${lineNumber}): ${line}${count > 1 ? ` (and ${count - 1} more)` : ''}`;

const firstOfEachNode = (matches: readonly LogMatch[]): LogMatch[] =>
  [...Map.groupBy(matches, ({ node }) => node).values()].map((own) => ({
    ...defined(own[0], 'no group is empty'),
    count: own.reduce((sum, { count }) => sum + count, 0),
  }));

/** Empty unless the system lists `logErrors`. */
export function logCheckers(run: RecordedRun, exits: readonly JudgedExit[]): Checker[] {
  const { guarantees, logs: search } = run.observations;
  if (!guarantees.logErrors?.length) return [];
  const { matches: all = [], nodes: logs = {} } = search ?? {};
  const byExcuse = Map.groupBy(all, logExcuses(run, exits));
  const unexcused = byExcuse.get(undefined) ?? [];
  const matches = firstOfEachNode(unexcused);
  const lines = [...new Set(unexcused.map(({ line }) => line))];
  const unread = guarantees.needs.serving.filter((node) => (logs[node]?.state ?? 'missing') === 'missing');
  const findingOf = (): Omit<Finding, 'checker'> => {
    if (matches.length > 0)
      return { verdict: violation(describe(defined(matches[0], 'a line matches')), []), details: { matches, lines } };
    if (unread.length > 0)
      return { verdict: undecided(`the system has 'logErrors', but the run has no log of ${unread.join(', ')}`) };
    const withGap = Object.keys(logs).filter((node) => logs[node]?.hasGap);
    if (withGap.length > 0) {
      const what = `the log of ${withGap.join(', ')} exceeded its size limit, so a part was not searched for 'logErrors'`;
      return { verdict: undecided(`${what}; lower the log level or the time limit`) };
    }
    const {
      read = [],
      cut = [],
      missing = [],
    } = Object.groupBy(Object.keys(logs), (node) => logs[node]?.state ?? 'missing');
    const notes = [
      ...[...byExcuse].flatMap(([excuse, same]) =>
        firstOfEachNode(same).map((match) => `${describe(match)}; excused, as ${excuse}`),
      ),
      ...(read.length + cut.length === 0
        ? ['no node wrote to stdout or stderr, and other log files are not searched']
        : []),
      ...(cut.length > 0
        ? [`the log of ${cut.join(', ')} was searched only in part, because a line was too long`]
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
  const first = firstOfEachNode(logs?.matches ?? []).find(({ node }) => !crashes.some((crash) => crash.node === node));
  return first === undefined ? [] : [`${describe(first)}; to fail a run on such a line, list it in 'logErrors'`];
}
