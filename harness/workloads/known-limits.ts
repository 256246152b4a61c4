import { nemesisNames, withParts } from '../../nemesis/parse-nemesis.ts';
import { type KnownLimit, optInFaults } from '../../system-under-test/contract/known-limit.ts';
import type { System } from '../../system-under-test/contract/system.ts';
import { UsageError, unknownName } from '../support/errors.ts';

type SystemLimits = Pick<System, 'knownLimits' | 'options'>;

export interface RunConditions {
  readonly workload: string;
  /** By name, without variants. */
  readonly faults: readonly string[];
  /** The explicitly set options; the others have their defaults. */
  readonly options: Readonly<Record<string, string>>;
}

/** The limits that concern this workload and these options, under whichever faults. */
export function applicableLimits(
  system: SystemLimits,
  workload: string | undefined,
  options: RunConditions['options'],
): KnownLimit[] {
  const settingOf = (name: string): string | undefined => options[name] ?? system.options[name]?.default;
  return (system.knownLimits ?? []).filter(
    (limit) =>
      (limit.workloads?.some((name) => name === workload) ?? true) &&
      Object.entries(limit.options ?? {}).every(([name, value]) => settingOf(name) === value),
  );
}

export const isLimitOfFault = (limit: KnownLimit, fault: string): boolean =>
  limit.faults.some((name) => withParts(fault).includes(name));

/** The first known limit of the system that such a run exceeds. */
export const exceededLimit = (
  system: SystemLimits,
  { workload, faults, options }: RunConditions,
): KnownLimit | undefined =>
  applicableLimits(system, workload, options).find(
    (limit) => limit.faults.length === 0 || faults.some((fault) => isLimitOfFault(limit, fault)),
  );

/** @throws UsageError for a misspelt name in `excludeFaults` */
export function checkExcludedFaults({ knownLimits = [] }: SystemLimits): void {
  for (const { faults, source } of knownLimits) {
    const unknown = faults.find((fault) => ![...nemesisNames, ...optInFaults].includes(fault));
    if (unknown !== undefined)
      throw new UsageError(`${source}: ${unknownName('fault', unknown, nemesisNames).message}`);
  }
}
