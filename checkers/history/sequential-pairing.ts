import { ABSENT } from './absent.ts';
import { isConcatenated, isLoggedOnCompletion, sortByTime } from './by-time.ts';
import { clampTimes } from './clamp.ts';
import type { Columns } from './columns.ts';
import { EventMatcher, type PairingMismatch } from './event-matcher.ts';
import { type BareEvent, EventRows } from './event-rows.ts';
import { events } from './events.ts';
import type { EventScan } from './formats/event-scan.ts';
import type { History } from './history.ts';
import { isNamedEvent } from './named-events.ts';
import { Offsets } from './offsets.ts';
import type { HistoryEvent } from './operation.ts';
import type { PairingOptions } from './pairing-options.ts';
import { type Problem, Problems } from './problem.ts';

/** The result of reading: a history, or the first problems and their total count. */
export type Paired<Read extends History = History> =
  | { readonly kind: 'history'; readonly history: Read; readonly warnings: readonly Problem[] }
  | { readonly kind: 'malformed'; readonly problems: readonly Problem[]; readonly count: number };

/**
 * Pairs events in arrival order, and checks that order against their indexes and times. A decreasing index is an error
 * until the order is final (`isOrderFinal`); after that, indexes are only labels.
 */
export class SequentialPairing {
  private readonly pairs: EventMatcher;
  private readonly options: PairingOptions;
  private readonly isOrderFinal: boolean;
  private readonly problems = new Problems();
  private readonly warnings = new Problems();
  private readonly indexes = new Offsets();
  private readonly lines = new Offsets();
  private position = 0;
  private nextIndex = 0;
  private nextLine = 0;
  private lastTime = Number.NEGATIVE_INFINITY;
  /** All events so far had an index, in order. */
  private indexed = true;
  /** Some event of a client had no time. */
  private withoutTime = false;
  /** The first occurrence of each kind of irregularity. */
  private firstMisnumbered: Problem | undefined;
  private indexRegression: Problem | undefined;
  private timeRegression: Problem | undefined;
  private reuse: Problem | undefined;
  private strayInfo: Problem | undefined;

  constructor(options: PairingOptions, isOrderFinal: boolean) {
    this.options = options;
    this.isOrderFinal = isOrderFinal;
    this.pairs = new EventMatcher(options);
  }

  get operations(): number {
    return this.pairs.operations;
  }

  /** Consumes the next event. If it does not fit, returns the reason and changes nothing. */
  take(event: BareEvent, line: number): PairingMismatch | undefined {
    if (event.index !== undefined && event.index < this.nextIndex && !this.isOrderFinal) {
      return { what: `index ${event.index} comes after ${this.nextIndex - 1}`, right: 'indexes must increase' };
    }
    const complete = this.complete(event);
    if (isNamedEvent(event)) this.pairs.note(complete);
    else {
      const mismatch = this.pairs.take(complete);
      if (mismatch !== undefined) return mismatch;
      this.noteTime(event.time, line);
    }
    this.noteLine(line);
    this.noteIndex(event.index, line);
    if (this.pairs.reused !== undefined) this.reuse ??= { line, ...this.pairs.reused };
    if (this.pairs.strayInfo !== undefined) this.strayInfo ??= { line, ...this.pairs.strayInfo };
    this.position++;
    return undefined;
  }

  /** Fast path for a scanned client event. Returns false if the event could cause an error or a warning. */
  takeScanned(scan: EventScan, line: number): boolean {
    if (!scan.isRegular || this.withoutTime || !this.indexed) return this.takeIrregular(scan, line);
    if (scan.index < this.nextIndex) return false;
    if (scan.time < this.lastTime && this.timeRegression === undefined) return false;
    if (!this.pairs.takeScanned(scan)) return false;
    if (scan.index === this.nextIndex) this.nextIndex++;
    else this.noteIndex(scan.index, line);
    if (line === this.nextLine) this.nextLine++;
    else this.noteLine(line);
    this.lastTime = scan.time;
    this.position++;
    return true;
  }

  private takeIrregular(scan: EventScan, line: number): boolean {
    const index = scan.index === ABSENT ? undefined : scan.index;
    const time = scan.time === ABSENT ? undefined : scan.time;
    if (index !== undefined && index < this.nextIndex) return false;
    scan.index = index ?? this.position;
    scan.time = time ?? (this.withTime ? this.lastTime : this.position);
    if (!this.pairs.takeScanned(scan)) return false;
    this.noteTime(time, line);
    if (line === this.nextLine) this.nextLine++;
    else this.noteLine(line);
    this.noteIndex(index, line);
    this.position++;
    return true;
  }

  refuse({ line, column, what, right }: Problem): void {
    this.problems.add({ line, ...(column === undefined ? {} : { column }), what, right });
  }

  warn(problem: Problem): void {
    this.warnings.add(problem);
  }

  /** Returns the events so far, for reordering. No more events can be consumed afterwards. */
  rows(): EventRows {
    const rows = new EventRows();
    const indexes = this.indexes.first(this.position);
    const lines = this.lines.first(this.position);
    const timed = this.withTime && !this.withoutTime;
    for (const { index: _, time, ...event } of events(this.pairs.build(timed))) {
      const index = indexes.next().value!;
      const line = lines.next().value!;
      rows.push({ ...event, ...(this.indexed ? { index } : {}), ...(timed ? { time } : {}) }, line);
    }
    return rows;
  }

  finish(): Paired<Columns> {
    const history =
      this.problems.count === 0 ? this.resolveTimes(this.pairs.build(this.withTime && !this.withoutTime)) : undefined;
    if (history === undefined) return { kind: 'malformed', problems: this.problems.first, count: this.problems.count };
    for (const warning of [this.firstMisnumbered, this.reuse, this.strayInfo])
      if (warning !== undefined) this.warnings.add(warning);
    return { kind: 'history', history, warnings: this.warnings.first };
  }

  /**
   * Returns the history with reliable times, or marked as untimed. Returns `undefined` if its order cannot be
   * determined.
   */
  private resolveTimes(history: Columns): Columns | undefined {
    const { timeRegression, indexRegression } = this;
    if (!history.timed) {
      if (indexRegression === undefined || !isConcatenated(history)) return history;
      const right = 'concatenated files of several clients need a time, or one index for all events';
      this.problems.add({ ...indexRegression, right });
      return undefined;
    }
    if (timeRegression === undefined) return history;
    const concatenated = !this.indexed && isConcatenated(history);
    if (concatenated || (!this.indexed && isLoggedOnCompletion(history))) {
      const ordered = sortByTime(history, this.options);
      if (ordered !== undefined) {
        this.warnings.add({ ...timeRegression, right: sortedByTime });
        return ordered;
      }
    }
    if (concatenated) {
      const what = 'the file concatenates the events of several clients, and the clock of one of them was set back';
      this.problems.add({ line: timeRegression.line, what, right: 'number the events of all clients with one index' });
      return undefined;
    }
    if (clampTimes(history)) {
      this.warnings.add({ ...timeRegression, right: 'such times are clamped to the latest earlier time' });
      return history;
    }
    this.warnings.add(timeRegression);
    return history.with({ timed: false });
  }

  /** Fills in a missing index or time. */
  private complete(event: BareEvent): HistoryEvent {
    const { index = this.position, time = this.withTime ? this.lastTime : this.position } = event;
    return event.index === index && event.time === time ? (event as HistoryEvent) : { ...event, index, time };
  }

  /** Some event of a client had a time. */
  private get withTime(): boolean {
    return this.lastTime !== Number.NEGATIVE_INFINITY;
  }

  private noteLine(line: number): void {
    this.lines.note(this.position, line);
    this.nextLine = line + 1;
  }

  private noteIndex(index: number | undefined, line: number): void {
    if (index === undefined) {
      this.indexed = false;
      return;
    }
    if (index !== this.position) this.firstMisnumbered ??= misnumbered(index, this.position, line);
    if (index < this.nextIndex) {
      this.indexed = false;
      this.indexRegression ??= { line, what: `index ${index} comes after ${this.nextIndex - 1}`, right: '' };
    }
    this.indexes.note(this.position, index);
    this.nextIndex = index + 1;
  }

  private noteTime(time: number | undefined, line: number): void {
    if (time === undefined) {
      if (this.withTime && !this.withoutTime)
        this.warnings.add({ line, what: 'the event has no time, but earlier events have one', right: untimed });
      this.withoutTime = true;
      return;
    }
    if (this.withoutTime && !this.withTime)
      this.warnings.add({ line, what: 'the event has a time, but earlier events have none', right: untimed });
    if (time < this.lastTime)
      this.timeRegression ??= { line, what: `time goes back from ${this.lastTime} to ${time}`, right: untimed };
    this.lastTime = time;
  }
}

/**
 * Without indexes, concatenated files look like one file whose clock stepped back, and the two can get different
 * verdicts.
 */
const sortedByTime = 'the events were sorted by time; to keep the order of the file, give each event an index';

const untimed = 'times must come from one monotonic clock; the order of the file is used, and durations are ignored';

const numbering = 'expected consecutive indexes from 0; the order of the file is used';

const misnumbered = (index: number, position: number, line: number): Problem => ({
  line,
  what: `event ${position} of the file has index ${index}`,
  right: numbering,
});

/** Such a warning is expected if the reader itself dropped events. */
export const isNumberingWarning = ({ right }: Problem): boolean => right === numbering;
