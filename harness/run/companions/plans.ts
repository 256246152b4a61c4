/**
 * Companions are workloads that share the cluster and the faults of a run. Each has its own plan, state and verdict, as a run
 * of its own would. This file plans them, `phases.ts` runs them, and `results.ts` decides which of them report a finding.
 */
import { clientNodes } from '../../../system-under-test/contract/topology.ts';
import type { RunPlan, RunRequest } from '../../config/request.ts';
import { UsageError } from '../../support/errors.ts';
import { workloadNamed } from '../../workloads/catalogue.ts';
import { fitToSystem } from '../../workloads/fit-to-system.ts';
import { atIsolation } from '../../workloads/isolation.ts';
import { canHaveCompanions, canShare, joinWorkloads, onOwnKeys, workloadsIn } from '../../workloads/sharing.ts';
import { isolationFor, isolationWhereChecked, withGuaranteesOf } from '../planning/checks.ts';

/** A companion has a third of the main rate, and all of them together at most three times that rate. */
const rateDivisor = 3;
const maxTotalRate = 3;
const clientsPerNode = 2;
/** A race takes three clients, besides the background load. */
const minClients = 6;

/** The rate of each of this many companions, as a share of the main rate. */
export const rateShareOf = (companions: number): number => Math.min(1 / rateDivisor, maxTotalRate / companions);

export const companionsIn = ({ workload }: Pick<RunRequest, 'workload'>): string[] => workloadsIn(workload).slice(1);

/** @throws UsageError if the workloads cannot share a cluster */
export function companionPlans(main: RunPlan): RunPlan[] {
  const names = companionsIn(main.request);
  if (names.length === 0) return [];
  requireSharing(main);
  const { isolation: _, hasShortTimeout: __, workloadOptions: ___, ...shared } = main;
  const { system } = main;
  const rate = Math.max(Math.min(1, main.rate), Math.round(main.rate * rateShareOf(names.length)));
  const concurrency = Math.max(minClients, clientsPerNode * clientNodes(system.topology, main.nodes).length);
  return names.map((name) => {
    const fitted = fitToSystem(system, workloadNamed(name));
    const request = requestOfCompanion(main, name, concurrency);
    const isolation = isolationFor(request, system, fitted);
    return {
      ...shared,
      request,
      workload: onOwnKeys(withGuaranteesOf(system, main.options, atIsolation(fitted, isolation))),
      ...(isolation !== undefined && { isolation }),
      ...((system.requestTimeoutMs ?? fitted.timeoutMs) < fitted.timeoutMs && { hasShortTimeout: true }),
      rate,
      concurrency,
    };
  });
}

function requireSharing({ request, system, workload }: RunPlan): void {
  const names = workloadsIn(request.workload);
  const refuse = (why: string): UsageError => new UsageError(`--workload ${request.workload}: ${why}`);
  if (request.at !== undefined) throw refuse('expected one workload for a crash point');
  if (new Set(names).size < names.length) throw refuse('expected each workload once');
  if (!canHaveCompanions(system, workload)) throw refuse(`'${workload.name}' needs a cluster of its own`);
  const unfit = companionsIn(request)
    .map(workloadNamed)
    .find((one) => !canShare(system, one));
  if (unfit !== undefined)
    throw refuse(
      `'${unfit.name}' ${canHaveCompanions(system, unfit) ? 'can only be the first workload' : 'needs a cluster of its own'}`,
    );
}

/** In the replays of a companion's finding, that companion is the main workload. */
function requestOfCompanion(main: RunPlan, name: string, concurrency: number): RunRequest {
  const { request, system, workloadOptions = {} } = main;
  const others = workloadsIn(request.workload).filter((one) => one !== name && canShare(system, workloadNamed(one)));
  return {
    ...withWorkloads(request, [name, ...others]),
    options: Object.fromEntries(
      Object.entries(request.options).filter(([one]) => !Object.hasOwn(workloadOptions, one)),
    ),
    ...(main.concurrency < concurrency && { concurrency: String(concurrency) }),
  };
}

function withWorkloads({ isolation, ...request }: RunRequest, names: readonly string[]): RunRequest {
  const workload = joinWorkloads(names);
  return { ...request, workload, ...isolationWhereChecked(workload, isolation) };
}

/** A schedule or a recipe with only these companions; by default, without any. */
export function withCompanions<Subject extends { readonly request: RunRequest }>(
  subject: Subject,
  companions: readonly string[] = [],
): Subject {
  const [main] = workloadsIn(subject.request.workload);
  return { ...subject, request: withWorkloads(subject.request, [main, ...companions]) };
}
