import { describeWait, type Wait } from '../../run/attempts/waits.ts';
import { companionsIn } from '../../run/companions/plans.ts';
import { summaryIn } from '../../run/jobs/run-unit.ts';
import { describeNemesis } from '../../support/format.ts';
import { monotonicMs } from '../../support/host.ts';
import { LiveStatus } from '../../support/live-status.ts';
import { StatusLine } from '../../support/status-line.ts';
import { oneLine } from '../../support/terminal.ts';
import { isRun, type JobPlan, loadMsOf } from '../planning/job-plan.ts';
import { type FinishedRun, outcomeOf, runsOfCluster } from './finished-run.ts';
import { TimeLeft } from './time-left.ts';

export interface Progress {
  readonly start: (plan: JobPlan) => void;
  readonly end: (run: FinishedRun, replaces?: FinishedRun) => void;
  /** See `DispatchOptions.onOverload`. */
  readonly overload: (first: FinishedRun) => void;
  /** For a run that was cut short, and has no result. */
  readonly drop: (run: FinishedRun) => void;
}

export const silentProgress: Progress = {
  start: () => undefined,
  end: () => undefined,
  overload: () => undefined,
  drop: () => undefined,
};

/** `raft-kv set+9 kill` for a main workload with nine companions. */
function usualName(plan: JobPlan, workload = plan.workload.name): string {
  if (!isRun(plan)) return `${plan.system.name} ${plan.label} ${plan.nemesis}`;
  const { length } = workload === plan.workload.name ? companionsIn(plan.request) : [];
  return `${plan.system.name} ${workload}${length === 0 ? '' : `+${length}`} ${describeNemesis(plan.nemesis)}`;
}

/** A log has no line to rewrite, so it gets the status at this interval. */
const logEveryMs = 30_000;
const redrawEveryMs = 1000;

/** Counts the runs of a command. */
export interface Tally {
  readonly timeLeft: TimeLeft<JobPlan>;
  /** Returns the label of the run's line, such as `3/10`. A run that replaces another one is not new. */
  count(plan: JobPlan, isNew: boolean): string;
  /** `workload` may be a companion. */
  nameOf(plan: JobPlan, workload?: string): string;
  /** Such as `3/10 done`. */
  status(): string;
  /** Replaces the estimate of `timeLeft`. */
  readonly leftMs?: (() => number) | undefined;
  /** What a slow run is waiting for. */
  readonly waitOf?: ((plan: JobPlan) => Wait | undefined) | undefined;
}

interface Forecast {
  /** The rest of the time, for a campaign without a fixed number of runs. */
  readonly leftMs?: (() => number) | undefined;
  readonly waitOf?: Tally['waitOf'];
}

export function progressOf(plans: readonly JobPlan[], { leftMs, waitOf }: Forecast = {}): Progress {
  let ended = 0;
  const total = leftMs === undefined ? `/${plans.length}` : '';
  return showProgress({
    timeLeft: new TimeLeft(plans, loadMsOf),
    waitOf,
    nameOf: usualName,
    count(_, isNew) {
      if (isNew) ended++;
      return `${ended}${total}`;
    },
    status: () => `${ended}${total} done`,
    leftMs,
  });
}

/** Prints one line per finished run, and a status with the active runs and the time left. */
export function showProgress(tally: Tally): Progress {
  const line = new StatusLine(process.stderr);
  const nameOf = (plan: JobPlan): string => oneLine(tally.nameOf(plan));
  const status = (): string => {
    const { timeLeft, waitOf } = tally;
    // A wait often ends before its deadline.
    const leftMs = tally.leftMs?.() ?? timeLeft.estimateMs(monotonicMs(), (plan) => (waitOf?.(plan)?.leftMs ?? 0) / 2);
    const waits = timeLeft.active.flatMap((plan) => {
      const wait = waitOf?.(plan);
      return wait === undefined ? [] : `; ${plan.workload.name} is ${describeWait(wait)}`;
    });
    const left = leftMs === undefined ? '' : `, about ${roughly(leftMs)} left`;
    return `${tally.status()}${left}${waits.join('')}; running: ${tally.timeLeft.active.map(nameOf).join(' · ')}`;
  };
  let timer: NodeJS.Timeout | undefined;
  const redraw = (): void => {
    if (tally.timeLeft.active.length === 0) {
      clearInterval(timer);
      timer = undefined;
      return;
    }
    if (!line.rewrites) {
      timer ??= setInterval(() => line.log(status()), logEveryMs).unref();
      return;
    }
    line.show(status());
    timer ??= setInterval(redraw, redrawEveryMs).unref();
  };
  const logEnd = (prefix: string, run: FinishedRun, remark: string): void => {
    const words = [
      `${prefix} ${outcomeOf(run).verdict}`,
      oneLine(tally.nameOf(run.plan, summaryIn(run)?.workload)),
      `${(run.wallMs / 1000).toFixed(1)} s`,
      remark,
    ];
    line.log(oneLine(words.join('  ')).trimEnd());
    redraw();
  };
  return {
    start(plan) {
      tally.timeLeft.start(plan, monotonicMs());
      redraw();
    },
    end(run, replaces) {
      tally.timeLeft.end(run.plan, run.wallMs, monotonicMs());
      const repeated = run.firstAttempt === undefined ? '' : '(repeated alone) ';
      const label = `[${tally.count(run.plan, replaces === undefined)}]`;
      for (const one of runsOfCluster(run)) logEnd(label, one, repeated + outcomeOf(one).headline);
    },
    drop(run) {
      tally.timeLeft.end(run.plan, run.wallMs, monotonicMs());
      line.clear();
      redraw();
    },
    overload(run) {
      tally.timeLeft.end(run.plan, run.wallMs, monotonicMs());
      tally.timeLeft.add(run.plan);
      logEnd('[overload]', run, `(will be repeated alone) ${outcomeOf(run).headline}`);
    },
  };
}

/** Shows what the trials are waiting for, until the result is disposed. */
export const showTrialProgress = (waitOf: () => Wait | undefined): Disposable =>
  new LiveStatus(() => {
    const wait = waitOf();
    return wait && `measuring: ${describeWait(wait)}`;
  }, logEveryMs / 2);

export const roughly = (ms: number): string =>
  ms < 90_000 ? `${Math.max(5, 5 * Math.round(ms / 5000))} s` : `${Math.round(ms / 60_000)} min`;
