/** The first runs of a search: every workload without faults, and then under a partition and a restart. */
import { workloadNamed } from '../../workloads/catalogue.ts';
import { allowsFault } from '../../workloads/exclusions.ts';
import { canShare } from '../../workloads/sharing.ts';
import type { CampaignOverrides } from './campaign-file.ts';
import { loadOf, manyKeys } from './clients.ts';
import { type DefaultRun, setupOf } from './default-matrix.ts';
import { contextOf } from './drawn-run.ts';
import { possibleCompanions, searchedWorkloads } from './searched-workloads.ts';

/** From each list, the first fault that the system allows. */
const basicFaults = [['partition'], ['kill', 'graceful-restart', 'pause']];
const nodes = 3;

export function openingRuns(overrides: CampaignOverrides): DefaultRun[] {
  const runs = basicRuns(overrides, searchedWorkloads(overrides));
  return [...runs.map(withoutFaults), ...runs];
}

/** As few runs as the workloads need, under the basic faults. */
export function basicRuns(overrides: CampaignOverrides, workloads: readonly string[]): DefaultRun[] {
  const [main, ...others] = workloads;
  if (main === undefined) return [];
  const run = withBasicFaults(overrides, main);
  // One that cannot be a companion has needs of its own, such as a lower speed.
  const companions = canShare(run.system, workloadNamed(main)) ? possibleCompanions(run, others) : [];
  const rest = others.filter((name) => !companions.includes(name));
  return [{ ...run, companions }, ...basicRuns(overrides, rest)];
}

function withBasicFaults(overrides: CampaignOverrides, workload: string): DefaultRun {
  const setup = { ...setupOf(overrides, workload, nodes), canSkipFaults: true };
  const context = contextOf(setup);
  const faults = basicFaults.flatMap((names) => names.find((name) => allowsFault(name, context)) ?? []);
  return {
    ...setup,
    purpose: 'basic',
    faults: faults.map((name) => ({ name })),
    padsValues: workload === manyKeys && !workloadNamed(workload).isOwn,
    clientsFor: (rate) => loadOf(workload, setup.nodes, rate),
    load: { ...loadOf(workload, setup.nodes, overrides.settings?.rate), 'time-limit': '10s' },
  };
}

function withoutFaults(run: DefaultRun): DefaultRun {
  // A lock must outlive several of its leases.
  const limit = workloadNamed(run.workload).leaseMs === undefined ? '4s' : '8s';
  return { ...run, purpose: 'calm', faults: [], load: { ...run.load, 'time-limit': limit } };
}
