/** The RPC interface of the tracer in a container, which faultline's own containers and Compose services share. */
import type {
  ClockReading,
  DiskCalls,
  DiskUse,
  Miss,
  NodeName,
  Remains,
  TracedRemains,
} from '../../../nemesis/cluster.ts';
import type { TracedCalls } from '../../config/traced-calls.ts';

export interface TracerSettings extends Pick<TracedCalls, 'clock' | 'slowestRate' | 'fast' | 'storage' | 'reads'> {
  readonly node: NodeName;
  readonly seed: number;
  /** The only directory that gets disk faults. */
  readonly directory: string;
}

export type TracerAction =
  | { readonly do: 'jump-clock'; readonly byMs: number }
  | { readonly do: 'set-clock-rate'; readonly rate: number }
  | { readonly do: 'slow-syncs'; readonly delayMs: number }
  | { readonly do: 'fail-disk'; readonly calls: DiskCalls }
  | {
      readonly do:
        | 'reset-clock'
        | 'stall-syncs'
        | 'release-syncs'
        | 'fill-disk'
        | 'free-disk'
        | 'repair-disk'
        | 'begin-load';
    };

/** All evidence in one message, so that the harness still has it after the container has exited. */
export interface TracerReport {
  readonly failure?: string | undefined;
  readonly inaccuracy?: string | undefined;
  readonly wasClockRead?: boolean | undefined;
  readonly disk?: DiskReport | undefined;
}

export interface DiskReport {
  readonly notes: readonly string[];
  readonly denied: readonly string[];
  readonly failedCalls: readonly string[];
  readonly syncMs: number;
  readonly waitingMs: number;
  readonly use?: DiskUse | undefined;
  /** Why a disk fault would not hit the node's data. */
  readonly miss: Miss | undefined;
  readonly powerMiss: Miss | undefined;
}

export interface TracerCalls {
  trace(action: TracerAction): Promise<void>;
  /** `atMs` and `monotonicMs` have the origin of the process that serves the calls. */
  readClock(): Promise<ClockReading>;
  /** Kills the node, and discards unsynced changes. */
  cutPower(): Promise<Remains | TracedRemains>;
  tracerReport(): Promise<TracerReport>;
}
