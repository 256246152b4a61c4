import { describeWorkloads } from '../../report/data/header.ts';
import { runSummary, type SummaryParts } from '../../report/run-text.ts';
import { wrapWithPrefix } from '../../report/wrap.ts';
import { overallResult, summarise, verdictLine } from '../../store/run-summary.ts';
import { oneLine, type TextOptions } from '../../support/terminal.ts';
import { type StoredRun, shrinkCommand } from '../stored-run.ts';

const width = 80;

/** The terminal summary of a stored run. With companions, that of the decisive run, and then the verdict of each workload. */
export function describeRun(main: StoredRun, parts: Pick<SummaryParts, 'isBrief'> = {}, options?: TextOptions): string {
  const overall = overallResult(summarise(main));
  const all = [main, ...(main.companionRuns ?? [])];
  const shown = all.find(({ directory }) => directory === overall.dir) ?? main;
  const { record: run, verdict, reportPath } = shown;
  const summary = runSummary({ run, verdict, reportPath, shrink: shrinkCommand(shown), ...parts }, options);
  if (main.record.companions === undefined) return summary;

  const stored = all.map((one) => ({ workload: one.record.workload, verdict: one.verdict.verdict }));
  const others = main.record.companions.filter(({ workload }) => !stored.some((one) => one.workload === workload));
  const problems = all.filter((one) => one !== shown && one.verdict.verdict !== 'pass');
  const lines = [
    ...wrapWithPrefix('workloads  ', describeWorkloads([...stored, ...others]), width),
    ...problems.flatMap((one) => [
      ...wrapWithPrefix('also       ', oneLine(`${one.record.workload}: ${verdictLine(one.verdict)}`), width),
      `           ${oneLine(one.reportPath ?? one.directory)}`,
    ]),
    ...(overall.verdict === verdict.verdict
      ? []
      : wrapWithPrefix('verdict    ', oneLine(`${overall.verdict}: ${overall.why}`), width)),
  ];
  return `${summary}\n${lines.join('\n')}\n`;
}
