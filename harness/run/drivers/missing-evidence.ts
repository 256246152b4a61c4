/** Finds out during the load what a pass would still lack, so that the run can go on until it has that. */

import assert from 'node:assert';
import { readOwnHistory } from '../../../checkers/history/chunk-reader.ts';
import type { History } from '../../../checkers/history/history.ts';
import { walkName } from '../../../nemesis/fault-list.ts';
import { faultWindows } from '../../store/schedule/fault-windows.ts';
import { nsPerMs, sleep } from '../../support/time.ts';
import { hasFixedLoad } from '../driver.ts';
import { recordOf } from '../recording/record-run.ts';
import type { RunState } from '../run-state.ts';
import { countOk, exercised, minOkDuringFault, minOkOverall } from '../verdict/coverage.ts';
import { minCountsOf } from '../verdict/min-counts.ts';
import { situationChecks } from '../verdict/situations.ts';

const maxTimeLimits = 3;
const maxMakeUpMs = 300_000;
const minSearchMs = 15_000;
const pollMs = 500;
/** Reading a history blocks the clients, and a longer one rarely lacks a situation, or operations during a fault. */
const maxEvents = { forSituations: 2000, forFaults: 200_000 };

/** How much longer a run may take to make up for missing evidence. Maelstrom's runs end at their time limit. */
export function makeUpMsOf({ options, isVirtualTime, maxMakeUpMs: leftMs }: RunState): number {
  const { plan, driver } = options;
  if (isVirtualTime || hasFixedLoad(driver) || minCountsOf(plan) !== undefined) return 0;
  // In a search, the next run gathers the same evidence, and looks for bugs meanwhile.
  const ms =
    options.loadEndsByMs === undefined ? maxTimeLimits * plan.timeLimitMs : Math.max(minSearchMs, plan.timeLimitMs / 2);
  return Math.max(1, Math.min(maxMakeUpMs, ms, leftMs));
}

function historySoFar({ options }: RunState): History {
  const read = readOwnHistory(options.history.readBack());
  assert(read.kind === 'history', 'the history of a run is well-formed');
  return read.history;
}

export function lacksLoadDuring(state: RunState, fault: string): boolean {
  if (state.recorder.count > maxEvents.forFaults) return false;
  const { nodes, workload } = state.options.plan;
  const history = historySoFar(state);
  const windows = faultWindows(history.named, nodes, state.nowNs).filter((window) => window.fault === fault);
  return !exercised({ history, operations: workload.operations }, fault, windows).ok;
}

/** The kinds of operation that a fault needs to succeed after it, because nothing could during it. */
export function kindsLackingAfterFaults(state: RunState): string[] {
  const { activeClients: clients, recorder, nemesis } = state;
  const maxCount = clients.failingKinds.length > 0 ? maxEvents.forFaults : maxEvents.forSituations;
  if (makeUpMsOf(state) === 0 || !nemesis?.faults.length || recorder.count > maxCount) return [];
  const { nodes, workload } = state.options.plan;
  const { operations } = workload;
  const history = historySoFar(state);
  const byFault = Map.groupBy(faultWindows(history.named, nodes, state.nowNs), ({ fault }) => fault);
  const endsNs = [...byFault]
    .filter(([fault, windows]) => fault !== walkName && !exercised({ history, operations }, fault, windows).ok)
    .map(([, windows]) => Math.min(...windows.map(({ toNs }) => toNs)));
  const afterwards = { fromNs: Math.max(...endsNs), toNs: Infinity };
  if (endsNs.length === 0) return [];
  return operations.filter((f) => clients.hasServed(f) && countOk(history, f, [afterwards]) < minOkDuringFault);
}

/** False if more load would not help, because a kind of operation always fails or is never generated. */
function lacksOperations(state: RunState): boolean {
  const { workload } = state.options.plan;
  const { count: events } = state.recorder;
  const counts = workload.operations.map((f) => state.activeClients.counts.load?.[f]);
  const isHopeless = counts.some((own) =>
    own === undefined ? events > 20 * minOkOverall : own.ok === 0 && own.failed + own.unknown >= minOkOverall,
  );
  if (isHopeless || events === 0) return false;
  if (counts.some((own) => (own?.ok ?? 0) < minOkOverall)) return true;
  const main = workload.situations?.filter(({ isMain }) => isMain) ?? [];
  if (main.length === 0 || events > maxEvents.forSituations) return false;
  const observations = {
    processes: state.observations.processes,
    guarantees: { situations: main.map(({ name }) => name) },
  };
  return situationChecks({ history: historySoFar(state), run: recordOf(state), observations, workload }).some(
    ({ ok }) => !ok,
  );
}

/** Resolves to whether it had to wait. */
export async function untilEnoughOperations(state: RunState, untilNs: number, stop: AbortSignal): Promise<boolean> {
  const isLacking = (): boolean => !stop.aborted && state.nowNs < untilNs && lacksOperations(state);
  if (!isLacking()) return false;
  using _ = state.waitFor('enough operations to succeed', (untilNs - state.nowNs) / nsPerMs);
  do await sleep(state.options.environment.time, pollMs, stop);
  while (isLacking());
  return true;
}
