import { existsSync, realpathSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { basename, dirname, join, relative } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { Checker } from '../../../checkers/checker.ts';
import type { LinearizabilityChecker } from '../../../checkers/linearizability/checker.ts';
import type { IsolationChecker } from '../../../checkers/transactions/checker.ts';
import { undecided } from '../../../checkers/verdict.ts';
import { files } from '../../store/names.ts';
import type { RunRecord, VerdictRecord } from '../../store/run-record.ts';
import { UsageError } from '../../support/errors.ts';
import type { Workload } from '../../workloads/workload.ts';
import { type Args, text } from '../command.ts';
import type { PropertyCheck } from './property-check.ts';

/** How long a run that has just stopped may take to write its verdict. */
const verdictWaitMs = 1000;

/** The checks of `--workload`, or else those of the run that the history belongs to. @throws UsageError */
export async function checksWithoutModel(path: string, args: Args): Promise<readonly PropertyCheck[]> {
  const name = text(args, 'workload');
  const isolation = text(args, 'isolation');
  return name === undefined ? await checksOfRun(path, isolation) : await checksOfWorkload(name, isolation);
}

async function checksOfWorkload(name: string, isolation: string | undefined): Promise<readonly PropertyCheck[]> {
  const [{ workloadNamed }, { atIsolation }, { workloadCoverage }] = await Promise.all([
    import('../../workloads/catalogue.ts'),
    import('../../workloads/isolation.ts'),
    import('../../run/verdict/workload-coverage.ts'),
  ]);
  const workload = atIsolation(workloadNamed(name), isolation);
  return await checksOf(workload, [workloadCoverage(workload)]);
}

/**
 * A history in a run directory is checked as the run itself was: by its workload's checkers and its coverage
 * requirements. `isolation` overrides the level that the run checked.
 *
 * @throws UsageError
 */
export async function checksOfRun(path: string, isolation?: string): Promise<readonly PropertyCheck[]> {
  const { readRunRecord } = await import('../../store/layout.ts');
  const directory = dirname(path);
  const run = await readRunRecord(directory);
  if (!run.ok)
    throw new UsageError(
      `${path}: requires --model or --workload, since there is no readable ${files.run} next to it; see faultline list models`,
    );
  const { atIsolation } = await import('../../workloads/isolation.ts');
  const names = await readdir(directory);
  const { workloads } = await import('../../workloads/built-in.ts');
  const fileOf = ({ name }: Workload): string => files.ofCompanion(name, files.history);
  const companions = workloads.filter((one) => names.includes(fileOf(one)));
  const companion = companions.find((one) => fileOf(one) === basename(path));
  if (companion !== undefined) return await checksOfCompanion(companion, run.record, isolation);
  const promised = await asPromised(await workloadOf(run.record, directory), run.record);
  const workload = atIsolation(promised, isolation ?? run.record.isolation);
  const open = companions.filter(({ name }) => !isSettled(name, run.record)).map(fileOf);
  const reminders = open.length === 0 ? [] : [reminderOf(open)];
  return [...(await checksOf(workload, reminders)), await runCheckOf(directory, run.record, workload)];
}

/** The run's record has the isolation level only of its main workload. @throws UsageError */
async function checksOfCompanion(
  named: Workload,
  run: RunRecord,
  isolation?: string,
): Promise<readonly PropertyCheck[]> {
  const [{ atIsolation, isolationOf }, { workloadCoverage }] = await Promise.all([
    import('../../workloads/isolation.ts'),
    import('../../run/verdict/workload-coverage.ts'),
  ]);
  if (isolation === undefined && isolationOf(named) !== undefined)
    throw new UsageError(`the history of the companion '${named.name}' requires --isolation, with the system's level`);
  const workload = atIsolation(await asPromised(named, run), isolation);
  return await checksOf(workload, [workloadCoverage(workload)]);
}

async function asPromised(workload: Workload, { reads, writes, clientsUse }: RunRecord): Promise<Workload> {
  const { atReads } = await import('../../workloads/weak-reads.ts');
  const { atWrites } = await import('../../workloads/convergent-writes.ts');
  return atWrites(atReads(workload, reads), writes, clientsUse);
}

/** False if the companion had a problem, or the run ended before its check. */
function isSettled(name: string, { companions = [] }: RunRecord): boolean {
  const result = companions.find(({ workload }) => workload === name);
  return result !== undefined && result.verdict !== 'violation' && result.doubts.every((one) => one.class === 'thin');
}

function reminderOf(histories: readonly string[]): Checker {
  const name = 'companions';
  const why = `other workloads of this run did not pass; check ${histories.join(', ')} too`;
  return { name, check: () => ({ checker: name, verdict: undecided(why) }) };
}

async function runCheckOf(directory: string, run: RunRecord, workload: Workload): Promise<PropertyCheck> {
  const [{ readObservations }, { readActions }, { verdictOf }, { concludeFromRecords }, { migrateHistory }] =
    await Promise.all([
      import('../../store/observations.ts'),
      import('../../store/read-actions.ts'),
      import('../../run/verdict/verdict.ts'),
      import('../../run/verdict/conclude.ts'),
      import('../../store/migrate.ts'),
    ]);
  const [observed, schedule] = await Promise.all([readObservations(directory), readActions(directory)]);
  if (!observed.ok && !observed.missing)
    throw new UsageError(
      `${join(directory, files.observations)} cannot be read: ${observed.problem}; restore it, or remove it to rely on ${files.verdict}`,
    );
  if (observed.ok && (schedule !== undefined || !run.phases.some(({ name }) => name === 'load'))) {
    const records = { run, observations: observed.record, schedule, workload };
    return {
      kind: 'run',
      verdictOf: (history, findings) =>
        verdictOf({ ...records, history: migrateHistory(history, directory) }, findings),
    };
  }
  const verdict = await storedVerdict(directory);
  return {
    kind: 'run',
    verdictOf: (history, findings) => concludeFromRecords({ run, history, workload }, verdict, findings),
  };
}

async function checksOf(workload: Workload, coverage: readonly Checker[]): Promise<readonly PropertyCheck[]> {
  const { isOwnChecker } = await import('../../workloads/own-checkers.ts');
  const ofWorkload = workload
    .checkers()
    .map(
      (checker): PropertyCheck =>
        isOwnChecker(checker) ? { kind: 'other', checker, own: true } : toPropertyCheck(checker),
    );
  return [...ofWorkload, ...coverage.map(toPropertyCheck)];
}

/** Loads the workload of a stored run. @throws UsageError if its module no longer exists */
export async function workloadOf({ workload, workloadFile }: RunRecord, directory: string): Promise<Workload> {
  const { workloadNamed } = await import('../../workloads/catalogue.ts');
  if (workloadFile === undefined) return workloadNamed(workload);
  const path = join(realpathSync(directory), workloadFile);
  if (existsSync(path)) return workloadNamed(path);
  throw new UsageError(
    `${directory}: checking this run requires workload '${workload}', but its file ${relative('', path)} is missing; restore it, or pass --model`,
  );
}

async function storedVerdict(directory: string): Promise<VerdictRecord | undefined> {
  const [{ readVerdictRecord }, { isRunFinished }] = await Promise.all([
    import('../../store/layout.ts'),
    import('../../run/follow/run-over.ts'),
  ]);
  const isPending = !(await readVerdictRecord(directory)).ok && (await isRunFinished(directory));
  if (isPending) await pause(verdictWaitMs);
  const verdict = await readVerdictRecord(directory);
  return verdict.ok ? verdict.record : undefined;
}

const isLinearizabilityChecker = (checker: Checker): checker is LinearizabilityChecker => 'asks' in checker;

const isIsolationChecker = (checker: Checker): checker is IsolationChecker => 'isolates' in checker;

function toPropertyCheck(checker: Checker): PropertyCheck {
  if (isLinearizabilityChecker(checker)) return { kind: 'linearizable', checker };
  return isIsolationChecker(checker) ? { kind: 'isolated', checker } : { kind: 'other', checker };
}
