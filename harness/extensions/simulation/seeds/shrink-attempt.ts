/** One run for shrinking. Its job and result are plain data, because they are sent between threads. */
import { fieldsOf, recordsIn } from '../../../diagnosis/failures/fields.ts';
import type { RunRequest } from '../../../run/plan.ts';
import { crashChecker } from '../../../run/verdict/witnesses.ts';
import type { Diagnosis } from '../../../store/diagnosis.ts';
import type { Schedule } from '../../../store/schedule/schedule.ts';
import { nsPerMs, nsPerSecond } from '../../../support/time.ts';
import { loopAmong } from '../environment/endless-loop.ts';
import { catchesOf } from './catches.ts';
import { historyDigest, seedOptions, simulatedRun } from './one-run.ts';

export interface TrialJob {
  readonly kind: 'trial';
  readonly request: RunRequest;
  /** Without one, the request's seed is run. */
  readonly schedule?: Schedule;
  /** Skips the diagnosis. */
  readonly verdictOnly?: true;
}

export interface Trial {
  /** `atMs` is the time in the schedule at which the violation became observable. */
  readonly violations: readonly { readonly checker: string; readonly why: string; readonly atMs: number }[];
  readonly diagnosis: Diagnosis | undefined;
  /** The recorded schedule, if the job had none. */
  readonly schedule: Schedule | undefined;
  /** SHA-256 of the history. */
  readonly digest: string;
}

export interface TrialRunner {
  /** The number of trials that can run at once. */
  readonly threads: number;
  /** After an abort, it rejects or resolves to the result of an incomplete run. */
  trial(job: TrialJob, signal: AbortSignal): Promise<Trial>;
}

export async function runTrial({ kind: _, request, ...job }: TrialJob, signal?: AbortSignal): Promise<Trial> {
  const isSeed = job.schedule === undefined;
  const options = { ...job, ...(isSeed && seedOptions(request)), ...(signal && { signal }) };
  const { verdict, record, history, crashes, schedule } = await simulatedRun(request, options);
  const loadNs = record.phases.find(({ name }) => name === 'load')?.startNs ?? 0;
  // Shrinking must not turn a crash into an endless loop, whose every run waits for the time limit.
  const catches = loopAmong(crashes) === undefined ? catchesOf(verdict, history) : [];
  // The finding also has the exits that their faults did not excuse.
  const [firstCrash] = recordsIn(
    fieldsOf(verdict.findings.find(({ checker }) => checker === crashChecker)?.details).crashes,
  );
  return {
    violations: catches.map(({ checker, why, atSeconds }) => {
      const atNs = checker === crashChecker ? Number(firstCrash?.atNs) : atSeconds * nsPerSecond;
      return { checker, why, atMs: (atNs - loadNs) / nsPerMs };
    }),
    diagnosis: verdict.diagnosis,
    schedule: isSeed ? schedule : undefined,
    digest: historyDigest(history),
  };
}

export const inThisThread: TrialRunner = { threads: 1, trial: runTrial };
