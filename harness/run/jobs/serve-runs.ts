import module from 'node:module';
import { setFlagsFromString } from 'node:v8';
import { type Wait, Waits } from '../../run/attempts/waits.ts';
import { plan } from '../../run/plan.ts';
import { runAndStore, type StoredRun } from '../../run/stored-run.ts';
import { runTrial } from '../../run/trial/run-trial.ts';
import { decisiveRun, endOf, type RunSummary, summarise } from '../../store/run-summary.ts';
import { readSchedule } from '../../store/schedule-file.ts';
import type { TrialResult } from '../../store/trial-result.ts';
import { exitCodes } from '../../support/exit-codes.ts';
import { monotonicMs, requireWritable } from '../../support/host.ts';
import { uncaughtErrorReason } from '../../support/interrupt.ts';
import { Parent } from './child-protocol.ts';
import type { RunUnit } from './run-unit.ts';

export interface RunCall {
  readonly unit: RunUnit;
  readonly store: string;
  /** Otherwise, the process exits after this run, with the run's exit code. */
  readonly isShared: boolean;
}

export type RunReply = RunSummary | { readonly trial: TrialResult };

/** Sent every second, unless something blocks the process. */
export interface RunStatus {
  readonly wait?: Wait | undefined;
  /** The checkers block it, within their own limits. */
  readonly isChecking: boolean;
}

export const statusEveryMs = 1000;

export const abortReason = 'stopped with its campaign';

/** The process that `child-run.ts` starts. An error ends it. Resolves to the exit code. */
export async function serveRuns(): Promise<number> {
  const parent = new Parent<RunCall, RunReply, RunStatus>(abortReason);
  const { signal } = parent;
  signal.addEventListener('abort', () => parent.endCalls());
  let timer: NodeJS.Timeout | undefined;
  for await (const [{ unit, store, isShared }] of parent.calls) {
    if (!isShared) requireWritable(store);
    const waits = new Waits(monotonicMs, () => sendStatus());
    const sendStatus = (): void => parent.sendStatus({ wait: waits.current, isChecking: waits.isBlocking });
    clearInterval(timer);
    timer = setInterval(sendStatus, statusEveryMs).unref();
    if (unit.isTrial) {
      const options = { store, signal, waits, campaign: unit.campaign, triesSpeed: unit.triesSpeed === true };
      const { result: trial, finding } = await runTrial(plan(unit.request), options);
      await parent.send({ ...(finding && summarise(finding)), trial });
      return exitCodes.pass;
    }
    const summary = summarise(await runUnit(unit, store, signal, waits));
    // The parent of a shared process looks for an uncaught error only if it gets no reply. A proven violation counts more.
    if (isShared && signal.reason === uncaughtErrorReason && decisiveRun(summary).verdict !== 'violation') break;
    clearInterval(timer);
    await parent.send(summary);
    if (!isShared) return exitCodes[endOf(decisiveRun(summary))];
    // Node writes its cache only at exit, which is too late for the processes that start meanwhile.
    module.flushCompileCache?.();
    // By default, a heap this small is collected in full during every run, and most of it is loaded code. Not before the
    // first run has loaded that, because V8 rejects code that was cached under other flags.
    setFlagsFromString('--heap-growing-percent=200');
  }
  return exitCodes.undecided;
}

function runUnit(unit: RunUnit, store: string, signal: AbortSignal, waits: Waits): Promise<StoredRun> {
  const { request, campaign, scheduleFile, isProvisional, loadWithinMs, stopOnViolation = false } = unit;
  // First, because the schedule gets its secret options from the plan.
  const planned = plan(request);
  // The recorded time of a crash would miss its point.
  const recorded = scheduleFile !== undefined && request.at === undefined && { schedule: readSchedule(scheduleFile) };
  const options = {
    store,
    signal,
    waits,
    campaign,
    stopOnViolation,
    quiet: true,
    reportsEachCompanion: unit.reportsEachCompanion,
    loadEndsByMs: loadWithinMs === undefined ? undefined : monotonicMs() + loadWithinMs,
    ...(isProvisional && { isProvisional }),
  };
  return runAndStore({ plan: planned, ...recorded, ...options });
}
