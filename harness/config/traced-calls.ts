import type { CapabilityName } from '../../nemesis/actions/definition.ts';
import { faultNameIn, splitDuration } from '../../nemesis/fault-length.ts';
import { splitFaults, walkName } from '../../nemesis/fault-list.ts';
import { faultKindNamed } from '../../nemesis/faults/catalogue.ts';
import { maxDrift } from '../../nemesis/faults/clock.ts';
import { scenarioNeeds, withParts } from '../../nemesis/parse-nemesis.ts';
import type { System } from '../../system-under-test/contract/system.ts';
import { roleOf, routesOf } from '../../system-under-test/contract/topology.ts';

/** All nodes read the same time: `speed` times as fast as real time since `originMs`, a Unix time. */
export interface FastClocks {
  readonly speed: number;
  readonly originMs: number;
}

/** The system calls that must be intercepted. Tracing slows a node down, so only a chosen fault turns it on. */
export interface TracedCalls {
  readonly clock: boolean;
  /** Of the clocks, if they may drift. Sleeps and timeouts are then traced too. */
  readonly slowestRate?: number | undefined;
  readonly fast?: FastClocks | undefined;
  readonly storage: boolean;
  readonly reads: boolean;
  readonly network: boolean;
  /** Which files each node reads and changes. That shows the data that a fault on a link or a disk misses. */
  readonly fileUses: boolean;
  /** The run can do without: `all` skips the faults that are impossible, and links also have proxies. */
  readonly isOptional: boolean;
}

export const slowestDrawnRate = 1 - maxDrift;

export function tracedCallsFor(nemesis: string, system: System, nodes: readonly string[]): TracedCalls {
  const { clocks, disks } = system;
  const faults = splitFaults(nemesis).flatMap((fault) => withParts(splitDuration(fault.trim()).name));
  const has = (...names: string[]): boolean => faults.some((fault) => names.includes(faultNameIn(fault)));
  const hasScenarioWith = (capability: CapabilityName): boolean =>
    faults.some((fault) => scenarioNeeds(fault, capability));
  const reads = faults.includes('disk:error');
  // A reference system has hooks for these.
  const slowsOrFills =
    has('slow-disk') || hasScenarioWith('disks') || faults.includes('disk') || faults.includes('disk:full');
  const clock = (has('clock', 'all') || hasScenarioWith('clocks')) && clocks?.hooks === undefined;
  const drifts = has('all') || hasScenarioWith('clocks') || faults.includes('clock') || faults.includes('clock:drift');
  const slowestRate = drifts ? slowestDrawnRate : undefined;
  const storage = reads || has('power', 'stuck-disk') || (slowsOrFills && disks === undefined);
  const usesLinks = has('all') ? !linksNeedTracer(system) : faults.map(faultNameIn).some(mayUseLinks);
  const network = usesLinks && mayAvoidProxies(system, nodes);
  const hasLinkFaults = nodes.length > 1 && (has('all') || usesLinks);
  // Reference systems use only their own directories.
  const fileUses = system.processes?.fixedPorts !== undefined && (storage || hasLinkFaults);
  return { clock, slowestRate, storage, reads, network, fileUses, isOptional: has('all') || !(clock || storage) };
}

/** Such a system gets faults on its local links only if they are named. */
export const linksNeedTracer = ({ processes, linkProbe }: System): boolean =>
  processes?.fixedPorts !== undefined && (processes.direct === true || linkProbe === undefined);

/** Scenarios and user-defined faults may do anything. */
export function mayUseLinks(fault: string): boolean {
  const kind = faultKindNamed(fault);
  return kind === undefined ? !['none', '', walkName].includes(fault) : kind.usesLinks === true;
}

/** Reference systems know only the addresses of the proxies, and no service or mock advertises its own. */
function mayAvoidProxies({ processes, topology }: System, nodes: readonly string[]): boolean {
  if (processes?.fixedPorts === undefined) return false;
  if (topology === undefined) return nodes.length > 1;
  return routesOf(topology, true).some(({ to }) => {
    const { service, endpoint, recordedCalls } = roleOf(topology, to)!;
    return (service ?? endpoint ?? recordedCalls) === undefined;
  });
}
