/**
 * The code versions by which jobs find their workers. A worker offers one for each set of programs that a system of its
 * config starts, so a program that it lacks or has in another version keeps only that system's jobs away.
 */

import { createHash } from 'node:crypto';
import { faultNameIn } from '../../../nemesis/fault-length.ts';
import { splitFaults } from '../../../nemesis/fault-list.ts';
import { CodeDigest, describeFiles } from '../../campaign/resume/code-digest.ts';
import { forwarding } from '../../campaign/resume/forwarding.ts';
import { type Setup, setupOf } from '../../campaign/resume/planned-programs.ts';
import { builtInSystems } from '../../config/built-in-systems.ts';
import { builtInCode, configCode, configProject, declaredVersion } from '../../config/code/code-version.ts';
import { configInUse } from '../../config/in-use.ts';
import { simulatedSecret, systemNamed } from '../../config/systems.ts';
import type { Notify } from '../../environments/cluster/descriptor.ts';
import type { Executor, UnitRequest, WorkUnit } from '../../run/jobs/job.ts';
import { defaults } from '../../run/plan.ts';
import { monotonicMs } from '../../support/host.ts';
import { attempt } from '../../support/paths.ts';

/** `programs` is present if no worker could know them in advance, as when a free option value selects them. */
export type QueuedUnit = WorkUnit & { readonly programs?: string };

export function usesConfig({ system, workload, nemesis }: UnitRequest): boolean {
  const { workloads = [], faults = [] } = configInUse();
  const named = splitFaults(nemesis).map(faultNameIn);
  return (
    !builtInSystems.includes(system) ||
    workloads.some(({ name }) => name === workload) ||
    faults.some(({ name }) => named.includes(name))
  );
}

/** `programs of my-store 1a2b3c4d`. Names are left out, because a program outside the project has none that is portable. */
async function programsCode(digest: CodeDigest, setup: Setup): Promise<string | undefined> {
  const digests = (await digest.include(setup))
    .filter(({ isInstalled }) => !isInstalled)
    .map((program) => program.digest);
  if (digests.length === 0 || declaredVersion() !== undefined) return undefined;
  return `programs of ${setup.system} ${createHash('sha256').update(digests.sort().join()).digest('hex').slice(0, 8)}`;
}

/** For each declared value of an option, and last for the defaults. */
async function foreseenPrograms(digest: CodeDigest, system: string): Promise<(string | undefined)[]> {
  const declared = Object.entries(attempt(() => systemNamed(system, simulatedSecret).options) ?? {});
  const variants = declared.flatMap(([name, option]) =>
    (option.values ?? []).filter((value) => value !== option.default).map((value) => ({ [name]: value })),
  );
  const codes: (string | undefined)[] = [];
  for (const options of [...variants, {}])
    codes.push(
      await programsCode(digest, { system, options, environment: defaults.environment, nodes: defaults.nodes }),
    );
  return codes;
}

const withPrograms = (programs: string | undefined): string =>
  [configCode(), ...(programs ? [programs] : [])].join(', ');

const noPrograms = 'no programs';

/** The submitter's side. By setup. */
const required = new Map<string, string>();
const keyOf = (request: UnitRequest): string => JSON.stringify(setupOf(request));

/** Call `forQueue` first. */
export const codeOf = (request: UnitRequest): string =>
  usesConfig(request) ? (required.get(keyOf(request)) ?? configCode()) : builtInCode();

/** Fingerprints the programs of each unit, for `codeOf` or else in the unit itself. */
export function forQueue<Unit extends WorkUnit, Result>(
  queue: Executor<Unit, Result>,
  digest: CodeDigest,
): Executor<Unit, Result> {
  const extras = new Map<string, Promise<{ programs?: string }>>();
  async function extraOf(request: UnitRequest): Promise<{ programs?: string }> {
    const programs = await programsCode(digest, request);
    if (!configInUse().systemNames?.includes(request.system) || declaredVersion() !== undefined) return {};
    const isForeseen = programs !== undefined && (await foreseenPrograms(digest, request.system)).includes(programs);
    if (isForeseen) required.set(keyOf(request), withPrograms(programs));
    return isForeseen ? {} : { programs: programs ?? noPrograms };
  }
  async function queued(unit: Unit): Promise<Unit> {
    if (!usesConfig(unit.request)) return unit;
    const key = keyOf(unit.request);
    if (!extras.has(key)) extras.set(key, extraOf(unit.request));
    return { ...unit, ...(await extras.get(key)) };
  }
  return forwarding(queue, {
    run: async (unit, signal) => queue.run(await queued(unit), signal),
  });
}

/** The worker's side. */
let served: { readonly digest: CodeDigest; readonly codes: readonly string[] } | undefined;

/** Fingerprints the config's code and programs, once per process. @throws UsageError */
export async function digestOfferedCode(notify: Notify): Promise<void> {
  if (served !== undefined) return;
  configCode();
  const digest = new CodeDigest(configProject(), notify);
  const codes: string[] = [];
  for (const system of configInUse().systemNames ?? [])
    codes.push(...(await foreseenPrograms(digest, system)).map(withPrograms));
  served = { digest, codes };
}

/** The versions of the config's code with which the worker started. */
export const configCodes = (): string[] => [...new Set([configCode(), ...(served?.codes ?? [])])];

/** In a large project, comparing all of its files takes at most this share of the time. */
const maxShareOfTime = 0.05;
let nextComparisonMs = 0;

/** Why the worker must leave the jobs of one of its codes to others. It stays so until the worker is restarted. */
export function outdated(code: string | undefined): string | undefined {
  if (served === undefined || code === builtInCode()) return undefined;
  const startMs = monotonicMs();
  if (startMs >= nextComparisonMs) {
    served.digest.compare();
    nextComparisonMs = startMs + (monotonicMs() - startMs) / maxShareOfTime;
  }
  const { changed } = served.digest;
  if (changed.length === 0) return undefined;
  return `code that changed after it started (${describeFiles(changed)}); restart the worker`;
}

/** Executes a worker's job, and then compares its programs; see `outdated`. @throws Error if the job needs other programs */
export async function withOfferedCode<Result>(unit: QueuedUnit, work: () => Promise<Result>): Promise<Result> {
  if (served === undefined || !usesConfig(unit.request)) return work();
  const own = (await programsCode(served.digest, unit.request)) ?? noPrograms;
  if ((unit.programs ?? own) !== own) throw new Error(`the job needs ${unit.programs}, but this worker has ${own}`);
  const { digest } = served;
  return work().finally(() => digest.comparePrograms());
}
