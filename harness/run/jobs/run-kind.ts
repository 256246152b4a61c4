/** The run as a kind of job. */
import { isSuspect } from '../../store/doubts.ts';
import { decisiveRun, endOf, type RunSummary } from '../../store/run-summary.ts';
import { type OnWait, RunPool, runInChildProcess } from './child-run.ts';
import { type JobKind, type Outcome, outcomeOfUnfinished } from './job.ts';
import type { RunResult, RunUnit } from './run-unit.ts';

/** On a worker: time for an aborted run to heal its faults and stop its nodes. */
const killAfterMs = 20_000;

export const runKindWith = (onWait?: OnWait): JobKind<RunUnit, RunResult> => ({
  name: 'run',
  describe: ({ request }) => `${request.system} ${request.workload} ${request.nemesis}, seed ${request.seed}`,
  open: ({ workerFlags }) =>
    workerFlags === undefined
      ? new RunPool(onWait)
      : { run: (unit, store, signal) => runInChildProcess(unit, store, signal, { killAfterMs }) },
  outcomeOf,
  toCheckpoint: (done, wasAborted) => (isFinished(done, wasAborted) ? done : undefined),
});

export const runKind = runKindWith();

function outcomeOf({ result, isWorkerFailure }: RunResult): Outcome {
  if (result.kind === 'trial') return { verdict: 'undecided', headline: '', doubts: [] };
  if (result.kind !== 'summary') return outcomeOfUnfinished(result, isWorkerFailure);
  const summary = decisiveRun(result.summary);
  const { doubts = [], dir: directory, infrastructureError } = summary;
  const headline = headlineOf(summary);
  return { verdict: endOf(summary), headline, doubts, directory, infrastructureError, isWorkerFailure };
}

function headlineOf({ verdict, why, diagnosis, infrastructureError, crash }: RunSummary): string {
  if (infrastructureError !== undefined && verdict !== 'violation') return infrastructureError;
  if (verdict === 'undecided' && crash?.isMissed) return 'the point did not recur';
  return verdict === 'pass' ? '' : (diagnosis?.headline ?? why);
}

/** A violation or a suspect stands even if its run was cut short. Other such runs, and those that their machine failed, are repeated. */
function isFinished({ result }: RunResult, wasAborted: boolean): boolean {
  if (result.kind !== 'summary') return result.kind === 'trial' && !wasAborted;
  const { verdict, doubts, infrastructureError } = decisiveRun(result.summary);
  if (verdict === 'violation' || doubts?.some(isSuspect)) return true;
  return infrastructureError === undefined && (verdict === 'pass' || !wasAborted);
}
