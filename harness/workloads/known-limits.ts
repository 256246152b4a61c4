import { faultNameIn } from '../../nemesis/fault-length.ts';
import { splitFaults } from '../../nemesis/fault-list.ts';
import { withParts } from '../../nemesis/faults/catalogue.ts';
import type { KnownLimit } from '../../system-under-test/contract/known-limit.ts';
import type { System } from '../../system-under-test/contract/system.ts';

type SystemLimits = Pick<System, 'knownLimits' | 'options'>;

export interface RunConditions {
  readonly workload: string;
  /** By name, without variants. */
  readonly faults: readonly string[];
  /** The explicitly set options; the others have their defaults. */
  readonly options: Readonly<Record<string, string>>;
}

/** The first known limit of the system that such a run exceeds. */
export function exceededLimit(
  system: SystemLimits,
  { workload, faults, options }: RunConditions,
): KnownLimit | undefined {
  const settingOf = (name: string): string | undefined => options[name] ?? system.options[name]?.default;
  return system.knownLimits?.find(
    (limit) =>
      (limit.faults.length === 0 || limit.faults.some((fault) => faults.flatMap(withParts).includes(fault))) &&
      (limit.workloads === undefined || limit.workloads.includes(workload)) &&
      Object.entries(limit.options ?? {}).every(([name, value]) => settingOf(name) === value),
  );
}

/** Restricts a run to the system's guarantees by removing the faults and options that exceed its known limits. */
export function withinLimits<
  Request extends Pick<RunConditions, 'workload' | 'options'> & { readonly nemesis: string },
>(system: SystemLimits, request: Request): Request {
  const conditions = { workload: request.workload, options: request.options };
  const always = exceededLimit(system, { ...conditions, faults: [] });
  if (always !== undefined) {
    const kept = Object.entries(request.options).filter(([name]) => always.options?.[name] === undefined);
    // The default itself may exceed the limit. Then every run does, and there is nothing to remove.
    if (kept.length < Object.keys(request.options).length)
      return withinLimits(system, { ...request, options: Object.fromEntries(kept) });
    return request;
  }
  const faults = splitFaults(request.nemesis).filter(
    (fault) => exceededLimit(system, { ...conditions, faults: [faultNameIn(fault)] }) === undefined,
  );
  return { ...request, nemesis: faults.length === 0 ? 'none' : faults.join(',') };
}
