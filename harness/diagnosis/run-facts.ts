import type { History } from '../../checkers/history/history.ts';
import { faultEvents } from '../../checkers/history/named-events.ts';
import type { Diagnosis } from '../store/diagnosis.ts';
import type { Observations, StatusSample } from '../store/observations.ts';
import type { RunRecord } from '../store/run-record.ts';
import { injectionsOf, type Note } from '../store/schedule/notes.ts';
import type { FaultSchedule } from '../store/schedule/schedule.ts';
import { actionsOfNotes } from './actions-of-notes.ts';
import type { Failure } from './failure.ts';
import { momentOf } from './operation-index.ts';
import type { RecordedStatements } from './statements.ts';

/** Adds what the run's driver knows about the cause of a failure. */
export type Explainer = (diagnosis: Diagnosis, failure: Failure, history: History) => Diagnosis;

/** The facts about a run other than its client operations. */
export interface RunFacts {
  /** The nemesis notes, in order. */
  readonly notes: readonly Note[];
  readonly nodes: readonly string[];
  /** The nodes do not all run the same program. */
  readonly hasRoles?: true;
  /** When the load started: time 0 of the schedule. */
  readonly beganNs: number;
  readonly endNs: number;
  /** Set if faults were not recorded, or only in an unrecognised format. There may have been faults. */
  readonly faultsUnknown?: true;
  /** The number of concurrent clients. */
  readonly concurrency: number | undefined;
  /** The actions that were performed and the observed leaders. Without it, faults are derived from the notes. */
  readonly schedule: FaultSchedule | undefined;
  readonly statuses?: readonly StatusSample[] | undefined;
  readonly crashes?: Observations['crashes'] | undefined;
  readonly processes?: Observations['processes'] | undefined;
  readonly repeatedRequests?: Observations['repeatedRequests'];
  readonly logs?: Observations['logs'];
  readonly repairs?: Observations['repairs'];
  readonly explain?: Explainer | undefined;
  /** Known only to the process that performed the run. */
  readonly statements?: RecordedStatements | undefined;
}

/** The stored parts of a run. An imported history has neither a record nor a schedule. */
export interface StoredRunInfo {
  readonly run: Pick<RunRecord, 'nodes' | 'phases' | 'concurrency' | 'clientsUse'> | undefined;
  /** See `explainerOf`. */
  readonly explain?: Explainer | undefined;
  readonly schedule: FaultSchedule | undefined;
  readonly observations?:
    | Partial<
        Pick<Observations, 'statuses' | 'inspected' | 'crashes' | 'processes' | 'repeatedRequests' | 'logs' | 'repairs'>
      >
    | undefined;
}

export function factsOf(history: History, { run, schedule, observations, explain }: StoredRunInfo): RunFacts {
  const phases = run?.phases ?? [];
  const ended = phases.map(({ startNs, endNs }) => endNs ?? startNs);
  const span = {
    nodes: run?.nodes ?? nodesOf(history),
    beganNs: phases.find(({ name }) => name === 'load')?.startNs ?? 0,
    endNs: Math.max(lastNs(history), ...ended),
  };
  const notes = faultEvents(history);
  return {
    notes,
    ...(schedule === undefined && !notesExplainAllFaults(notes, span, run) && { faultsUnknown: true as const }),
    ...span,
    ...(run?.clientsUse !== undefined && { hasRoles: true as const }),
    concurrency: run?.concurrency,
    schedule,
    statuses: observations?.inspected ?? observations?.statuses,
    crashes: observations?.crashes,
    processes: observations?.processes,
    repeatedRequests: observations?.repeatedRequests,
    logs: observations?.logs,
    repairs: observations?.repairs,
    explain,
  };
}

/** True if the notes describe every fault. In a faultline run, no notes means that there were no faults. */
function notesExplainAllFaults(
  notes: readonly Note[],
  span: Pick<RunFacts, 'nodes' | 'beganNs' | 'endNs'>,
  run: StoredRunInfo['run'],
) {
  const injections = injectionsOf(notes);
  if (injections.length === 0) return run !== undefined;
  return injections.every((injection) => actionsOfNotes([injection], span.nodes, span).length > 0);
}

function nodesOf(history: History): string[] {
  const names = new Set<string>();
  for (let op = 0; op < history.length; op++) {
    const node = history.node(op);
    if (node !== undefined) names.add(node);
  }
  return [...names].sort();
}

export function lastNs(history: History): number {
  let last = history.named.at(-1)?.time ?? 0;
  for (let op = 0; op < history.length; op++) last = Math.max(last, momentOf(op, history));
  return last;
}
