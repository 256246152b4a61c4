/** What the search of the nodes' logs means for a verdict. */

import type { Checker, Finding } from '../../../checkers/checker.ts';
import { pass, undecided, violation } from '../../../checkers/verdict.ts';
import { type CoverageCheck, condition } from '../../store/conditions.ts';
import { files } from '../../store/names.ts';
import type { LogMatch, LogSearch, NodeSighting } from '../../store/observations.ts';
import { defined } from '../../support/defined.ts';
import { seconds } from '../../support/format.ts';
import type { JudgedExit } from './exit-excuses.ts';
import { logExcuses } from './log-excuses.ts';
import { logDelayNs, phaseOf, type RecordedRun } from './recorded-run.ts';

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
  const { guarantees, processes, logs: search } = run.observations;
  if (!guarantees.logErrors?.length) return [];
  const { matches: all = [], nodes: logs = {} } = search ?? {};
  const byExcuse = Map.groupBy(all, logExcuses(run, exits));
  const unexcused = byExcuse.get(undefined) ?? [];
  const matches = firstOfEachNode(unexcused);
  const lines = [...new Set(unexcused.map(({ line }) => line))];
  const started = processes.map(({ node }) => node).filter((node) => node in logs);
  const unread = [...new Set([...guarantees.needs.serving, ...started])].filter(
    (node) => (logs[node]?.state ?? 'missing') === 'missing',
  );
  const findingOf = (): Omit<Finding, 'checker'> => {
    if (matches.length > 0)
      return { verdict: violation(describe(defined(matches[0], 'a line matches')), []), details: { matches, lines } };
    if (unread.length > 0)
      return { verdict: undecided(`the system has 'logErrors', but the run has no log of ${unread.join(', ')}`) };
    const gap = describeGap(logs, "'logErrors'");
    if (gap !== undefined) return { verdict: undecided(`${gap}; lower the log level or the time limit`) };
    const isSilent = Object.values(logs).every(({ state }) => state === 'empty' || state === 'missing');
    const notes = [
      ...[...byExcuse].flatMap(([excuse, same]) =>
        firstOfEachNode(same).map((match) => `${describe(match)}; excused, as ${excuse}`),
      ),
      ...(isSilent ? ['no node wrote to stdout or stderr, and other log files are not searched'] : []),
    ];
    return { verdict: pass, ...(notes.length > 0 && { details: { notes } }) };
  };
  return [{ name: logsChecker, check: () => ({ checker: logsChecker, ...findingOf() }) }];
}

function describeGap(logs: LogSearch['nodes'], sought: string): string | undefined {
  const nodes = Object.keys(logs).filter((node) => logs[node]?.hasGap);
  if (nodes.length === 0) return undefined;
  return `the log of ${nodes.join(', ')} exceeded its size limit, so a part was not searched for ${sought}`;
}

/** Without `logErrors`, the usual panic lines are no proof, because some programs log them in normal operation. */
export function panicChecks(run: RecordedRun, exits: readonly JudgedExit[]): CoverageCheck[] {
  const { guarantees, logs } = run.observations;
  if (guarantees.logErrors !== undefined || logs === undefined) return [];
  const excuseOf = logExcuses(run, exits);
  const [panic] = firstOfEachNode(
    logs.matches.filter((match) => excuseOf(match) === undefined && !belongsToExit(match, run, exits)),
  );
  const unmet = { ...condition('nodes', 'logs'), ok: false };
  if (panic !== undefined) {
    const what = `${describe(panic)}; if that is a bug, list it in 'logErrors', and if it is normal, add 'logErrors: []'`;
    return [{ ...unmet, doubt: 'logged-panic', what, nodes: [panic.node] }];
  }
  const gap = describeGap(logs.nodes, 'panics');
  return gap === undefined ? [] : [{ ...unmet, what: `${gap}; lower the log level, or add 'logErrors: []'` }];
}

/**
 * Whether the line is the last words of a process whose exit has its own verdict: one that no fault excuses, one before the
 * load, or one at the end of the run.
 */
function belongsToExit({ node, atNs, line }: LogMatch, recorded: RecordedRun, exits: readonly JudgedExit[]): boolean {
  const { run, observations } = recorded;
  // The logs of remote hosts arrive only then.
  if (observations.host?.nodes !== 'elsewhere' && atNs > (phaseOf(run, 'stop')?.fromNs ?? Infinity)) return true;
  const loadNs = phaseOf(run, 'load')?.fromNs ?? Infinity;
  const early = observations.processes.filter((one) => one.event === 'exit' && one.atNs < loadNs);
  const judged = [...observations.crashes, ...exits.filter(({ outcome }) => outcome !== 'excused')];
  const isNear = (exit: NodeSighting): boolean =>
    exit.node === node && Math.abs(exit.atNs - atNs) <= logDelayNs(observations);
  const quote = line.replace(/…$/, '');
  return (
    [...early, ...judged].some(isNear) || judged.some((exit) => exit.node === node && exit.logTail.includes(quote))
  );
}
