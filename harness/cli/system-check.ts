/** `faultline system check`: selects the systems, checks each, and derives the exit code. */

import { randomUUID } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { NodeStatus } from '../../system-under-test/contract/health.ts';
import type { System } from '../../system-under-test/contract/system.ts';
import { promisedBy, workloadsAsRun } from '../campaign/planning/promised.ts';
import { searchedWorkloads } from '../campaign/planning/searched-workloads.ts';
import { promisesBeforeSearch } from '../campaign/summary/promises.ts';
import { withRequestTimeout } from '../client/request-timeout.ts';
import { defaultSystem } from '../config/default-system.ts';
import { configInUse } from '../config/in-use.ts';
import { freshScope, isConfigFile, systemNamed } from '../config/systems.ts';
import { createEnvironment, environmentNamed, environments, requireField } from '../environments/catalogue.ts';
import { LogCapture } from '../environments/cluster/log-capture.ts';
import { serviceProvider } from '../environments/services/provide.ts';
import type { PromiseResult } from '../report/overview/updates.ts';
import { defaultEnvironmentFor, missingStartMessage } from '../run/plan.ts';
import { Redactor } from '../run/recording/redactor.ts';
import { checkSystem, type Finding, type SystemCheck } from '../run/system-check/check-system.ts';
import { UsageError } from '../support/errors.ts';
import { exitCodes } from '../support/exit-codes.ts';
import { onInterrupt } from '../support/interrupt.ts';
import { adviseFor } from '../support/settings.ts';
import { printable } from '../support/terminal.ts';
import { workloadNamed } from '../workloads/catalogue.ts';
import { fitToSystem } from '../workloads/fit-to-system.ts';
import { checkExcludedFaults } from '../workloads/known-limits.ts';
import {
  type CheckedSystem,
  findingText,
  gapsText,
  jsonOf,
  mistakesIn,
  promisesText,
  totalText,
} from './system-check-output.ts';

/** The check kills and pauses real nodes. */
export const checkable = environments.filter(({ nodes, hasOnlyOwnFaults }) => nodes !== 'virtual' && !hasOnlyOwnFaults);

export interface CheckSettings {
  readonly environment: string | undefined;
  readonly network?: SystemCheck['network'];
  readonly workload: string | undefined;
  readonly requestTimeout: string | undefined;
  readonly json: boolean;
}

type Subject = Pick<SystemCheck, 'system' | 'compose' | 'workload'>;

/** `file` is a system file, a config or the name of a system. Resolves to the exit code. */
export async function checkSystems(file: string | undefined, settings: CheckSettings): Promise<number> {
  const names = await systemsIn(file);
  const subjects = names.map((name) => subjectOrError(name, settings));
  if (subjects.every((subject) => subject instanceof UsageError)) throw subjects[0];
  const print = (text: string): void => void (settings.json || process.stdout.write(printable(text)));
  const interrupt = onInterrupt();
  const results: CheckedSystem[] = [];
  try {
    for (const [at, subject] of subjects.entries()) {
      if (interrupt.signal.aborted) break;
      if (subjects.length > 1) print(`${at === 0 ? '' : '\n'}${names[at]}\n`);
      if (subject instanceof UsageError) {
        const finding = { shows: 'the system can be checked', mistake: undefined, notTried: subject.message };
        print(findingText(finding));
        results.push({ name: names[at]!, findings: [finding], gaps: [], promises: [] });
        continue;
      }
      using _ = adviseFor({ system: names[at] });
      const result = await check(names[at]!, subject, settings, interrupt.signal, (finding) =>
        print(findingText(finding)),
      );
      if (!interrupt.signal.aborted) print(promisesText(result) + gapsText(result.gaps));
      results.push(result);
    }
  } finally {
    interrupt.done();
  }
  const isInterrupted = interrupt.signal.aborted;
  if (settings.json) process.stdout.write(`${JSON.stringify(jsonOf(results, isInterrupted), null, 2)}\n`);
  print(totalText(results, isInterrupted));
  if (isInterrupted) return exitCodes.undecided;
  return mistakesIn(results) === 0 ? exitCodes.pass : exitCodes.violation;
}

async function systemsIn(file: string | undefined): Promise<readonly string[]> {
  if (file === undefined) return [defaultSystem('argument: faultline system check <file>')];
  if (!isConfigFile(file)) return [file];
  await (await import('../api/use-config.ts')).useConfig(file);
  const { systemNames = [] } = configInUse();
  if (systemNames.length > 0) return systemNames;
  throw new UsageError(`config file ${file}: expected a system to check, as in defineConfig({ systems: [store] })`);
}

/** One system that cannot run here does not prevent the check of the others in its config. An invalid file does. */
function subjectOrError(name: string, settings: CheckSettings): Subject | UsageError {
  const system = systemNamed(name);
  checkExcludedFaults(system);
  try {
    return subjectOf(system, settings);
  } catch (error) {
    if (error instanceof UsageError) return error;
    throw error;
  }
}

/** @throws UsageError if the system cannot be checked with these settings */
function subjectOf(system: System, settings: CheckSettings): Subject {
  if (system.stdio !== undefined)
    throw new UsageError(
      `check takes a system file; to try ${system.name}, use faultline ${system.stdio.protocol.toLowerCase()} test`,
    );
  if (system.source === undefined)
    throw new UsageError(`system '${system.name}' is built in; check takes a system of your own`);
  const checked = inEnvironment(system, settings.environment ?? defaultEnvironmentFor(system));
  const name = settings.workload ?? (system.application && 'requests');
  return {
    ...checked,
    system: withRequestTimeout(checked.system, settings.requestTimeout),
    workload: name === undefined ? undefined : fitToSystem(checked.system, workloadNamed(name)),
  };
}

/** The system as a run in `environment` would see it. @throws UsageError if it cannot run there */
function inEnvironment(system: System, name: string): Pick<SystemCheck, 'system' | 'compose'> {
  const environment = environmentNamed(name);
  requireField(environment, system);
  if (environment.field === undefined) {
    if (system.processes !== undefined) return { system: serviceProvider(environment)(system) };
    const other = checkable.find(({ field }) => field !== undefined && system[field] !== undefined);
    const instead = other === undefined ? '' : `, or check it with --environment ${other.name}`;
    throw new UsageError(`${missingStartMessage(system)}, which the check requires: add a field 'start'${instead}`);
  }
  const scoped = system.configured?.({}, freshScope(), []) ?? system;
  return environment.resolve?.(scoped, {}, 'none') ?? { system: scoped };
}

function promisesOfSubject(
  name: string,
  { system, workload }: Subject,
  statuses: readonly NodeStatus[],
): PromiseResult[] {
  const names = searchedWorkloads({ system: name });
  const chosen = workload === undefined || names.includes(workload.name) ? [] : [workload];
  const promised = promisedBy(system, [...workloadsAsRun(system, names), ...chosen], statuses);
  return promisesBeforeSearch(promised, names);
}

async function check(
  name: string,
  subject: Subject,
  { environment = defaultEnvironmentFor(subject.system), network }: CheckSettings,
  signal: AbortSignal,
  onFinding: SystemCheck['onFinding'],
): Promise<CheckedSystem> {
  const directory = mkdtempSync(join(tmpdir(), 'faultline-system-'));
  const findings: Finding[] = [];
  let namesLog = false;
  try {
    const runDirectory = join(directory, 'run');
    const redactor = new Redactor(subject.system);
    using _ = new LogCapture(runDirectory, redactor).follow();
    const { gaps, statuses } = await checkSystem({
      ...subject,
      system: redactor.observed(subject.system),
      environment: await createEnvironment(environment),
      network,
      where: { runDirectory, storeDirectory: directory },
      signal,
      series: randomUUID().slice(0, 8),
      onFinding(finding) {
        findings.push(finding);
        if ((finding.mistake?.message ?? finding.note)?.includes(directory)) namesLog = true;
        onFinding(finding);
      },
    });
    return { name: subject.system.name, findings, gaps, promises: promisesOfSubject(name, subject, statuses) };
  } catch (error) {
    if (String(error).includes(directory)) namesLog = true;
    throw error;
  } finally {
    // A log that a message names must still exist when the user reads the message.
    if (!namesLog) rmSync(directory, { recursive: true, force: true });
  }
}
