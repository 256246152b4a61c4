import { fieldNames, type LooseEvent, NO_PROCESS } from './event.ts';
import type { PairingMismatch } from './event-matcher.ts';
import type { BareEvent, EventRows } from './event-rows.ts';
import { TimeOrigin } from './event-time.ts';
import type { EventScan } from './formats/event-scan.ts';
import type { History } from './history.ts';
import type { PairingOptions } from './pairing-options.ts';
import { malformedHistoryError, type Problem, Problems } from './problem.ts';
import { Renaming } from './renaming.ts';
import { reorderAndPair } from './reorder.ts';
import { isNumberingWarning, type Paired, SequentialPairing } from './sequential-pairing.ts';
import { UnreadFieldFilter } from './unread-fields.ts';

export type { PairingOptions } from './pairing-options.ts';
export type { Paired } from './sequential-pairing.ts';

/**
 * Pairs events into operations, one event at a time. Nothing is guessed: malformed input is rejected with its line, the
 * problem and what was expected.
 *
 * Events are taken in file order by default. Once an index decreases or an event does not fit its predecessors, all
 * events are buffered until the end and then sorted (`reorderAndPair`).
 *
 * Errors: a completion without an invocation, a second invocation while one is open, a completion with a different `f`
 * or key, and an event of a retired process. Warnings: times that decrease or are sometimes missing (the history is
 * then marked as untimed), and indexes that are not consecutive (messages then use the file's indexes).
 */
export class Pairing {
  readonly unreadFields: UnreadFieldFilter;
  private readonly options: PairingOptions;
  private readonly sequential: SequentialPairing;
  private readonly renaming: Renaming;
  private readonly timeOrigin = new TimeOrigin();
  private readonly problems = new Problems();
  /** Readers warn once per field or kind, and a dropped warning could be the one that explains the verdict. */
  private readonly warnings = new Problems(200);
  private readonly skipped = new Problems(1);
  private hasNested = false;
  private missingProcess: Problem | undefined;
  /** Buffers all events once the file order is in doubt. */
  private rows: EventRows | undefined;

  constructor(options: PairingOptions = {}) {
    this.options = options;
    this.sequential = new SequentialPairing(options, false);
    this.renaming = new Renaming(options);
    this.unreadFields = new UnreadFieldFilter(options.errors);
  }

  /** Consumes the next event of the file. */
  take(loose: LooseEvent, line: number): void {
    const renamed = this.renaming.apply(loose);
    if (renamed === undefined) return;
    const event = this.bare(this.unreadFields.apply(renamed));
    if (event.process === NO_PROCESS) this.missingProcess ??= withoutProcess(loose, line);
    const mismatch = this.rows === undefined ? this.sequential.take(event, line) : undefined;
    if (mismatch !== undefined) {
      if (this.isFatal(event, mismatch)) {
        this.refuse(this.missingProcess ?? { line, what: mismatch.what, right: mismatch.right });
        return;
      }
      this.rows = this.sequential.rows();
      this.hasNested = mismatch.nested === true;
    }
    this.rows?.push(event, line);
  }

  /**
   * Allocation-free equivalent of `take` for a scanned event. Returns false, and changes nothing, if the event is
   * invalid or irregular; `take` then produces the message.
   */
  takeScanned(scan: EventScan, line: number): boolean {
    if (this.rows !== undefined || this.renaming.affects(scan)) return false;
    if (!scan.isRegular && scan.seconds > 0) {
      scan.time = this.timeOrigin.readParts(scan.seconds, scan.time);
      if (!(scan.time >= 0)) return false;
    } else if (this.timeOrigin.isRelative) return false;
    return this.sequential.takeScanned(scan, line);
  }

  ignores(field: string): boolean {
    return this.unreadFields.ignores(field);
  }

  /** Reports an error that makes the history malformed. */
  refuse(problem: Problem): void {
    this.problems.add(problem);
  }

  /** Reports an irregularity that does not affect the verdict. */
  warn(problem: Problem): void {
    this.warnings.add(problem);
  }

  /** Reports a record that is not an event and was skipped. */
  skip(problem: Problem): void {
    this.skipped.add(problem);
  }

  finish(): Paired {
    const { problems, skipped } = this;
    if (problems.count > 0) return { kind: 'malformed', problems: problems.first, count: problems.count };
    const paired = this.rows === undefined ? this.sequential.finish() : reorderAndPair(this.rows, this.options);
    if (this.missingProcess !== undefined && (paired.kind === 'malformed' || hasSeveralClients(paired.history))) {
      return { kind: 'malformed', problems: [this.missingProcess], count: 1 };
    }
    if (paired.kind === 'malformed') return paired;
    const [first] = skipped.first;
    if (first !== undefined) {
      if (paired.history.length === 0) return { kind: 'malformed', problems: [first], count: skipped.count };
      const what = skipped.count === 1 ? first.what : `${first.what}, and ${skipped.count - 1} more like it`;
      this.warn({ ...first, what, right: 'records that are not events are ignored' });
    }
    const hasGaps = this.renaming.hasDropped || this.hasNested;
    const pairingWarnings = paired.warnings.filter((warning) => !(hasGaps && isNumberingWarning(warning)));
    return { ...paired, warnings: [...this.warnings.first, ...pairingWarnings, ...this.renaming.warnings()] };
  }

  private bare(loose: LooseEvent): BareEvent {
    const time = loose.time === undefined ? undefined : this.timeOrigin.read(loose.time);
    return time === loose.time ? (loose as BareEvent) : { ...loose, time: time! };
  }

  /** True if reordering cannot help: the event fits no order, or it has neither an index nor a time to sort by. */
  private isFatal(event: BareEvent, mismatch: PairingMismatch): boolean {
    if (mismatch.retired) return true;
    if (mismatch.nested) return false;
    const isSortable = event.index !== undefined || event.time !== undefined;
    return !isSortable && this.sequential.operations > 0;
  }
}

function withoutProcess(event: LooseEvent, line: number): Problem {
  const unread = Object.keys(event).filter((field) => !fieldNames.includes(field));
  const right = 'only the events of a single client can do without one';
  const names = unread.map((field) => JSON.stringify(field)).join(' or ');
  const advice = unread.length === 0 ? '' : `; if ${names} is the client, name that field "process"`;
  return { line, what: 'the event has no process', right: `${right}${advice}` };
}

const hasSeveralClients = ({ process }: History): boolean => process.some((other) => other !== process[0]);

/** Pairs events that are already in memory. */
export function pair(events: Iterable<LooseEvent>, options: PairingOptions = {}): Paired {
  const pairing = new Pairing(options);
  let line = 0;
  for (const event of events) pairing.take(event, ++line);
  return pairing.finish();
}

/**
 * Builds a history from events that are known to be well-formed, such as those of the recorder or a test. Throws if
 * they are not.
 */
export function historyOf(events: Iterable<LooseEvent>): History {
  const problems = new Problems();
  const paired = pair(events);
  if (paired.kind === 'history') return paired.history;
  for (const problem of paired.problems) problems.add(problem);
  throw malformedHistoryError(problems);
}
