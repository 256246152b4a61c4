import { invariantProcess } from '../../../checkers/history/named-events.ts';
import type { HistoryEvent } from '../../../checkers/history/operation.ts';
import type { Json } from '../../../nemesis/fault.ts';
import type { NotedTrigger } from '../../../nemesis/trigger.ts';

/** The payload of a nemesis note. */
export interface NoteValue {
  readonly target?: Json;
  /** The log line for which the fault waited. */
  readonly trigger?: NotedTrigger;
  readonly evidence?: {
    readonly proven?: boolean;
    readonly unmeasurable?: boolean;
    readonly what?: string;
    /** `required` names the user's actions that the run must prove. */
    readonly measured?: { readonly required?: readonly string[] };
  };
}

/** What a replay records in place of a measurement, for each action that it played. Stored in histories. */
export const playedEvidence = { what: 'played, not measured' } as const;

export const isPlayed = (note: Note | undefined): boolean =>
  note !== undefined && noteOf(note)?.noted.evidence?.what === playedEvidence.what;

export type Note = Pick<HistoryEvent, 'f' | 'time' | 'value'> & Partial<Pick<HistoryEvent, 'process'>>;

/** One injection of a fault, reconstructed from its notes. */
export interface Injection {
  readonly fault: string;
  readonly target: Json | undefined;
  /** When the injection started. */
  readonly fromNs: number;
  /** When a measurement proved the fault; undefined if none did. */
  readonly provenNs: number | undefined;
  /** When its heal started; undefined if the history ends first. */
  readonly healingNs: number | undefined;
  /** The time of the last note of its heal. */
  readonly toNs: number | undefined;
  readonly startNotes: readonly Note[];
}

const startSuffix = /-(start|begin|inject)$/;
const stopSuffix = /-(stop|end|heal)$/;

/** Parses a note into the fault's name and whether it marks a start or a stop. Undefined for other notes. */
export function noteOf({ process, f, value }: Note): { name: string; begins: boolean; noted: NoteValue } | undefined {
  // The name of an invariant may end like that of a fault.
  if (process === invariantProcess) return undefined;
  const end = [startSuffix, stopSuffix].find((end) => end.test(f));
  if (end === undefined) return undefined;
  const noted = typeof value === 'object' && value !== null && !Array.isArray(value) ? (value as NoteValue) : {};
  return { name: f.replace(end, ''), begins: end === startSuffix, noted };
}

/**
 * Groups nemesis notes into injections. The nemesis records four events for each: `partition-start` with the target
 * when injection starts, again with the evidence when it finishes, and likewise two `partition-stop` events. Injections
 * of one fault never overlap, but a replay notes every action and may apply one to several nodes at once; those are
 * distinguished by target. Imported histories may have only two events.
 */
export function injectionsOf(notes: readonly Note[]): Injection[] {
  const injections: Injection[] = [];
  const latest = new Map<string, number>();
  for (const event of notes) {
    const note = noteOf(event);
    if (note === undefined) continue;
    const { name: fault, noted } = note;
    const injectionKey = `${fault} ${JSON.stringify(noted.target)}`;
    const at = latest.get(injectionKey);
    const known = at === undefined ? undefined : injections[at]!;
    if (note.begins) {
      const provenNs = noted.evidence?.proven === true ? event.time : undefined;
      if (known !== undefined && known.healingNs === undefined) {
        injections[at!] = { ...known, provenNs: provenNs ?? known.provenNs, startNotes: [...known.startNotes, event] };
        continue;
      }
      latest.set(injectionKey, injections.length);
      injections.push({
        fault,
        target: noted.target,
        fromNs: event.time,
        provenNs,
        healingNs: undefined,
        toNs: undefined,
        startNotes: [event],
      });
    } else if (known !== undefined && (known.healingNs === undefined || noted.evidence !== undefined)) {
      // A stop with evidence completes the preceding stop. One without evidence after the heal is ignored.
      injections[at!] = { ...known, healingNs: known.healingNs ?? event.time, toNs: event.time };
    }
  }
  return injections;
}
