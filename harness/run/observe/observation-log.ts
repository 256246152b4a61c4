import {
  type Incident,
  incidentIn,
  type MinorityTest,
  type NodeRepair,
  type ProcessEvent,
  type RunNote,
} from '../../store/observations.ts';
import type { HostMonitor } from './host-monitor.ts';
import { StatusLog } from './status-log.ts';

export const maxProcessEvents = 50_000;

/** Collects the observations of a run in progress. It judges none of them. */
export class ObservationLog {
  readonly statusLog: StatusLog;
  /** See `Observations.inspected`. */
  inspected: StatusLog | undefined;
  readonly processes: ProcessEvent[];
  readonly repairs: NodeRepair[][];
  incidents: Incident[] = [];
  readonly notes: RunNote[] = [];
  /** Only in real time. */
  host: HostMonitor | undefined;
  hasLoadSamples = false;
  minorityTest: MinorityTest | undefined;
  recoveredNs: number | undefined;
  convergenceMs: number | undefined;

  /** A companion shares the logs of the nodes with the `main` workload. */
  constructor(main?: ObservationLog) {
    this.statusLog = main?.statusLog ?? new StatusLog();
    this.processes = main?.processes ?? [];
    this.repairs = main?.repairs ?? [];
  }

  /** Does nothing if `what` is undefined. */
  report(kind: Exclude<Incident['kind'], 'slow-recovery' | 'missed-fault'>, what: string | undefined): void {
    if (what !== undefined) this.incidents.push({ kind, what } as Incident);
  }

  has(...kinds: readonly Incident['kind'][]): boolean {
    return incidentIn(this, ...kinds) !== undefined;
  }

  note(texts: readonly string[], showWith?: RunNote['showWith']): void {
    for (const text of texts) if (!this.notes.some((note) => note.text === text)) this.notes.push({ text, showWith });
  }

  recordProcess(event: ProcessEvent): void {
    if (this.processes.length === maxProcessEvents) return;
    if (this.processes.push(event) === maxProcessEvents)
      this.note([`only the first ${maxProcessEvents} starts and exits of processes were recorded`]);
  }
}
