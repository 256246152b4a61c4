import { listPoints } from '../config/crash-point.ts';
import { endOf } from '../store/run-summary.ts';
import type { ExitOutcome } from '../support/exit-codes.ts';
import { oneLine } from '../support/terminal.ts';
import type { FinishedRun } from './campaign.ts';
import type { JobPlan } from './races/jobs.ts';

export interface Progress {
  readonly start: (plan: JobPlan) => void;
  readonly end: (run: FinishedRun, replaces?: FinishedRun) => void;
}

export const silentProgress: Progress = { start: () => undefined, end: () => undefined };

function nameOf(plan: JobPlan): string {
  if ('races' in plan) return oneLine(`${plan.system.name} ${plan.request.race} ${plan.nemesis}`);
  const { at } = plan.request;
  if (at === undefined) return oneLine(`${plan.system.name} ${plan.workload.name} ${plan.nemesis}`);
  return at === listPoints ? 'observation of the crash points' : oneLine(`${plan.nemesis} at ${at}`);
}

/** Prints one line per finished run. On a terminal, also keeps a status line with the runs in progress. */
export function progressOf(total: number, endedBefore = 0): Progress {
  const running = new Set<JobPlan>();
  let ended = endedBefore;
  const terminal = process.stderr.isTTY;
  const clear = terminal ? '\r\u001b[2K' : '';
  const redraw = (): void => {
    if (!terminal) return;
    const names = [...running].map(nameOf).join(' · ');
    process.stderr.write(`${clear}${`${ended}/${total}  ${names}`.slice(0, (process.stderr.columns ?? 80) - 1)}`);
    if (running.size === 0) process.stderr.write(clear);
  };
  return {
    start(plan) {
      running.add(plan);
      redraw();
    },
    end(run, replaces) {
      running.delete(run.plan);
      if (replaces === undefined) ended++;
      const why = oneLine(reasonOf(run));
      const seconds = (run.wallMs / 1000).toFixed(1);
      process.stderr.write(
        `${clear}[${ended}/${total}] ${verdictOf(run)}  ${nameOf(run.plan)}  ${seconds} s${why === '' ? '' : `  ${why}`}\n`,
      );
      redraw();
    },
  };
}

export const verdictOf = ({ result }: FinishedRun): ExitOutcome => {
  if (result.kind === 'summary') return endOf(result.summary);
  if (result.kind === 'races') return result.record.results[0]!.verdict;
  return result.kind === 'error' ? 'error' : 'undecided';
};

/** The run's headline, or the reason it has no verdict. Empty for a pass. */
export function reasonOf({ result }: FinishedRun): string {
  if (result.kind === 'interrupted') return 'interrupted';
  if (result.kind === 'error') return result.why;
  if (result.kind === 'races') return result.record.results.find(({ verdict }) => verdict !== 'pass')?.why ?? '';
  const { verdict, why, diagnosis, infrastructureError } = result.summary;
  if (infrastructureError !== undefined && verdict !== 'violation') return infrastructureError;
  if (verdict === 'undecided' && result.summary.crash?.isMissed) return 'the point did not recur';
  return verdict === 'pass' ? '' : (diagnosis?.headline ?? why);
}
