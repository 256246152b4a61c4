/** What the search of the nodes' logs means for a verdict. */
import type { Checker, Finding } from '../../../checkers/checker.ts';
import { pass, undecided, violation } from '../../../checkers/verdict.ts';
import { clientNodes } from '../../../system-under-test/contract/topology.ts';
import type { LogMatch } from '../../cluster/log-errors.ts';
import { files } from '../../store/names.ts';
import { seconds } from '../../support/format.ts';
import type { RunState } from '../run-state.ts';

export const logsChecker = 'no errors in logs';

const describe = ({ node, atNs, lineNumber, line, count }: LogMatch): string =>
  `${node} logged at ${seconds(atNs)} (${files.nodeLog(node)}:${lineNumber}): ${line}${count > 1 ? ` (and ${count - 1} more)` : ''}`;

/** Empty unless the system lists `logErrors`. */
export function logCheckers({ options: { plan }, logSearch }: RunState): Checker[] {
  if (!plan.system.logErrors?.length) return [];
  const { matches = [], logs } = logSearch ?? {};
  const unread = clientNodes(plan.system.topology, plan.nodes).filter((node) => !logs?.has(node));
  const findingOf = (): Omit<Finding, 'checker'> => {
    if (matches.length > 0) return { verdict: violation(describe(matches[0]!), []), details: { matches } };
    if (unread.length > 0)
      return { verdict: undecided(`the system has 'logErrors', but the run has no log of ${unread.join(', ')}`) };
    const states = [...logs!];
    const cut = states.filter(([, state]) => state === 'cut').map(([node]) => node);
    const missing = plan.nodes.filter((node) => !logs!.has(node));
    const notes = [
      ...(states.every(([, state]) => state === 'empty')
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
export function logNotes({ options, logSearch, crashes }: RunState): string[] {
  if (options.plan.system.logErrors !== undefined) return [];
  const first = logSearch?.matches.find(({ node }) => !crashes.some((crash) => crash.node === node));
  return first === undefined ? [] : [`${describe(first)}; to fail a run on such a line, list it in 'logErrors'`];
}
