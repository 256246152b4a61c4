/** Selects the faults of a run, and explains each one that `all` leaves out. */

import type { Cluster } from '../../../nemesis/cluster.ts';
import type { Fault } from '../../../nemesis/fault.ts';
import { faultNameIn } from '../../../nemesis/fault-length.ts';
import { splitFaults } from '../../../nemesis/fault-list.ts';
import { faultKindNamed, faultKinds } from '../../../nemesis/faults/catalogue.ts';
import { linkEndsIn } from '../../../nemesis/faults/link-scope.ts';
import type { NemesisReport } from '../../../nemesis/nemesis.ts';
import { choose, defaultFaultSettings, parseNemesis, withParts } from '../../../nemesis/parse-nemesis.ts';
import { faultSettingsFor } from '../../config/fault-settings.ts';
import { findEnvironment } from '../../environments/catalogue.ts';
import type { RunningCluster } from '../../environments/cluster/environment.ts';
import { byName } from '../../environments/cluster/tracing.ts';
import type { SkippedFault } from '../../store/run-record.ts';
import { defined } from '../../support/defined.ts';
import { UsageError } from '../../support/errors.ts';
import { givenSetting, setting } from '../../support/settings.ts';
import { exclusionOf } from '../../workloads/exclusions.ts';
import { promisesFailover } from '../availability/needs.ts';
import type { RunPlan } from '../plan.ts';

export interface FaultSelection {
  readonly faults: readonly Fault[];
  readonly skipped: readonly SkippedFault[];
}

export const noFaults: FaultSelection = { faults: [], skipped: [] };

/** In a shorter run of `all`, an exclusive fault would leave no time for the other faults to overlap. */
const minExclusiveRunMs = 20_000;

type Explainer = Pick<RunningCluster, 'whySkipped'>;

/** @throws UsageError if an explicitly requested fault cannot be injected into this cluster. */
export function selectFaults(plan: RunPlan, cluster: Cluster, running: Explainer = {}): FaultSelection {
  const { nemesis: text, workload, system, nodes } = plan;
  const settings = faultSettingsFor(system, nodes);
  const progressMs = system.health.progress?.withinMs?.(plan.options);
  const nemesis = parseNemesis(text, {
    ...settings,
    progressMs,
    promisesFailover: promisesFailover(system, nodes.length),
    failoverMs: plan.failoverMs,
    leaseMs: workload.leaseMs ?? settings.leaseMs,
    hasLeases: workload.leaseMs !== undefined,
    isExcluded: (name) => excludedFrom(plan, name) !== undefined,
  });
  if (nemesis.kind === 'unknown') throw new UsageError(nemesis.why);
  if (nemesis.kind === 'faults' && plan.request.hasDrawnFaults) {
    const skipped = nemesis.faults.flatMap(
      (fault) => excludedFrom(plan, fault.name) ?? impossible(fault, plan, cluster, running) ?? [],
    );
    return without({ faults: nemesis.faults, skipped: [] }, skipped);
  }
  const choice = choose(nemesis, cluster);
  const given = `${givenSetting('nemesis')} ${text}`;
  if (choice.kind === 'impossible') {
    const remedies = new Set(
      nemesis.kind === 'faults' ? nemesis.faults.flatMap((fault) => remedyFor(fault, plan, cluster)) : [],
    );
    throw new UsageError([`${given}: ${choice.why}`, ...remedies].join('; '));
  }
  if (cluster.fileDamage !== undefined && choice.faults.some(({ name }) => name === 'membership'))
    throw new UsageError(
      `${given}: membership also deletes data, so with damaged files a majority could lose it; use separate runs`,
    );
  if (nemesis.kind === 'faults') return { faults: choice.faults, skipped: [] };
  const skipped = faultKinds.flatMap(({ name, make, whyNotMixed }) => {
    const included = nemesis.faults.find((fault) => fault.name === name);
    if (included !== undefined)
      return excludedFrom(plan, name) ?? impossible(included, plan, cluster, running) ?? tooLong(included, plan) ?? [];
    const reason = defined(whyNotMixed?.(settings), 'all omits a fault only for a reason');
    return impossible(make(undefined, settings), plan, cluster, running) ?? { name, reason, remedy: byName() };
  });
  return without({ faults: choice.faults, skipped: [] }, skipped);
}

/** Why a run must not inject this fault. Undefined if it may, as it always may if the user has named the fault. */
export function excludedFrom(plan: RunPlan, name: string): SkippedFault | undefined {
  const { system, workload, options, nemesis, request } = plan;
  if (!request.hasDrawnFaults && splitFaults(nemesis).map(faultNameIn).includes(name)) return undefined;
  const exclusion = exclusionOf({ kind: 'fault', name }, { system, workload, options });
  return exclusion && { name, reason: exclusion.reason, remedy: exclusion.remedy };
}

/** The remedy of a kind of fault does not help if only the requested variant or target is impossible. */
function remedyFor(fault: Fault, plan: RunPlan, cluster: Cluster): string[] {
  const plain = faultKindNamed(fault.name)?.make(undefined, faultSettingsFor(plan.system, plan.nodes));
  const skipped = plain && impossible(plain, plan, cluster, {});
  return skipped !== undefined && plain?.possible(cluster) === fault.possible(cluster) ? [skipped.remedy] : [];
}

function impossible(fault: Fault, plan: RunPlan, cluster: Cluster, running: Explainer): SkippedFault | undefined {
  const { name } = fault;
  const reason = fault.possible(cluster);
  if (reason === true) return undefined;
  const kind = faultKindNamed(name);
  const parts = withParts(name)
    .slice(1)
    .map((part) =>
      defined(faultKindNamed(part), 'the fault is in the catalogue').make(undefined, defaultFaultSettings),
    );
  // A scenario gives its reason in other words than its parts.
  const missingPart = parts.find((part) =>
    kind ? part.possible(cluster) === reason : part.possible(cluster) !== true,
  );
  if (missingPart !== undefined)
    return { ...defined(impossible(missingPart, plan, cluster, running), 'the missing part is impossible'), name };
  if (kind === undefined) return { name, reason, remedy: 'use a cluster that the scenario supports' };
  if (['partitioning', 'linkQualities'].includes(kind.needs) && linkEndsIn(cluster).length < 2)
    return { name, reason: 'one node has no links', remedy: 'use two or more nodes' };
  const known = running.whySkipped?.(name);
  if (known !== undefined) return { name, reason: known.reason, remedy: known.remedy };
  return { name, reason, remedy: usualRemedy(name, plan.environment) };
}

/** What makes a kind of fault possible, unless the running cluster knows better. */
export function usualRemedy(name: string, environment: string): string {
  const remedy =
    findEnvironment(environment)?.remedies?.[name] ??
    defined(faultKindNamed(name), 'the fault is in the catalogue').remedy;
  return typeof remedy === 'string' ? remedy : remedy(setting);
}

function tooLong({ name, timing }: Fault, { timeLimitMs }: RunPlan): SkippedFault | undefined {
  if (!timing.exclusive || timeLimitMs >= minExclusiveRunMs) return undefined;
  return {
    name,
    reason: 'the run is too short',
    remedy: `use at least ${setting('time-limit', `${minExclusiveRunMs / 1000}s`)}`,
  };
}

const without = ({ faults, skipped }: FaultSelection, more: readonly SkippedFault[]): FaultSelection => ({
  faults: faults.filter((fault) => !more.some(({ name }) => name === fault.name)),
  skipped: [...skipped, ...more],
});

/** For a cluster in which no node reports being the leader: removes the faults that need one from `all`. */
export function withoutLeader({ nemesis }: RunPlan, selection: FaultSelection): FaultSelection {
  if (faultNameIn(nemesis) !== 'all') return selection;
  const skipped = selection.faults
    .filter(({ role }) => role === 'leader')
    .map(({ name }) => ({ name, reason: 'no node reports being the leader', remedy: "report the leader in 'status'" }));
  return without(selection, skipped);
}

/**
 * The faults that found nothing to act on, and that the run need not prove: the user did not name them, or the system has
 * `stdio`, some of whose workloads are correctly solved without messages.
 */
export function inapplicableFaults(
  { nemesis, request, system }: RunPlan,
  report: NemesisReport | undefined,
): SkippedFault[] {
  if (faultNameIn(nemesis) !== 'all' && !request.hasDrawnFaults && system.stdio === undefined) return [];
  return (report?.faults ?? []).flatMap(({ name, evidence }) => {
    const injections = evidence.map(({ inject }) => inject);
    const example = injections.findLast(({ miss }) => miss?.kind === 'inapplicable');
    const isIdle = injections.every(({ unmeasurable, miss }) => unmeasurable && miss?.kind !== 'unconfirmed');
    return example?.miss !== undefined && isIdle ? [{ name, reason: example.what, remedy: example.miss.remedy }] : [];
  });
}
