import { ABSENT } from './absent.ts';
import type { Columns } from './columns.ts';
import { type EventScan, FAIL_EVENT, INFO_EVENT, INVOKE, OK_EVENT } from './formats/event-scan.ts';
import { ScannedBuilder } from './formats/scanned-builder.ts';
import { HistoryBuilder } from './history-builder.ts';
import { isKafkaTransaction, withPartialResults } from './kafka-fields.ts';
import { IDLE, OpenCalls, RETIRED } from './open-calls.ts';
import type { HistoryEvent } from './operation.ts';
import type { PairingOptions } from './pairing-options.ts';
import { VALUE } from './tables/cells.ts';
import { canonical, isList } from './tables/values.ts';

/** The reason why an event does not fit the events before it. */
export interface PairingMismatch {
  readonly what: string;
  readonly right: string;
  /** The process is retired: another order of the events would not help. */
  readonly retired?: boolean;
  /** A dequeue inside a drain of the same process, which `NestedDequeues` can rewrite. */
  readonly nested?: boolean;
}

/**
 * Matches each completion to the open invocation of its process. Events must arrive in order. An event that does not
 * fit changes nothing.
 */
export class EventMatcher {
  private readonly builder: HistoryBuilder;
  private scanned: ScannedBuilder | undefined;
  private readonly open = new OpenCalls();
  private readonly reuse: PairingOptions['reuse'];
  /** Set if a process continued after an unknown outcome and this was accepted. */
  reused: PairingMismatch | undefined;
  /** Set if a named process that never invoked an operation logged an `info` event. */
  strayInfo: PairingMismatch | undefined;

  constructor({ operationsExpected, reuse }: PairingOptions) {
    this.builder = new HistoryBuilder(operationsExpected);
    this.reuse = reuse;
  }

  get operations(): number {
    return this.builder.size;
  }

  /** Consumes the next client event. */
  take(event: HistoryEvent): PairingMismatch | undefined {
    const process = this.builder.processOf(event.process);
    return event.type === 'invoke' ? this.invoke(process, event) : this.complete(process, event);
  }

  /** Consumes the next nemesis event. */
  note(event: HistoryEvent): void {
    this.builder.note(event);
  }

  /** Consumes a scanned client event. Returns false, and changes nothing, if it does not fit. */
  takeScanned(scan: EventScan): boolean {
    this.scanned ??= new ScannedBuilder(scan, this.builder);
    const { scanned } = this;
    const { process, type } = scan;
    const op = this.open.get(process);
    if (scanned.scan !== scan) return false;
    if (type === INVOKE) {
      if (op !== IDLE) return false;
      this.open.set(process, scanned.invoke());
      return true;
    }
    if (op === IDLE || op === RETIRED || !scanned.completes(op)) return false;
    if (type === FAIL_EVENT && scan.cells.has(VALUE) && this.nameOf(op) === 'dequeue') return false; // see withReason
    if (type !== OK_EVENT && scan.cells.has(VALUE) && this.isKafka(op)) return false; // see withPartialResults
    scanned.complete(op);
    this.open.set(process, type === INFO_EVENT ? RETIRED : IDLE);
    return true;
  }

  /** Builds the history of all accepted events. No more events can be consumed afterwards. */
  build(timed: boolean): Columns {
    return this.builder.build(timed);
  }

  private invoke(process: number, event: HistoryEvent): PairingMismatch | undefined {
    const op = this.open.get(process);
    if (op !== IDLE && op !== RETIRED) {
      const what = `process ${event.process} invokes ${event.f} while its ${this.nameOf(op)} is open`;
      return { what, right: 'a process has at most one open operation', nested: this.isNested(op, event) };
    }
    if (op === RETIRED) {
      const what = `process ${event.process} continues after an unknown outcome`;
      if (this.reuse !== 'accept')
        return { what, right: 'after info, a client must continue as a new process', retired: true };
      this.reused = { what, right: 'that operation may still take effect, even after later ones of the process' };
    }
    this.open.set(process, this.builder.invoke(event));
    return undefined;
  }

  private isNested(open: number, { f }: HistoryEvent): boolean {
    return f === 'dequeue' && this.nameOf(open) === 'drain';
  }

  private isKafka(op: number): boolean {
    const name = this.nameOf(op);
    const input = this.builder.inputOf(op);
    if (name !== 'txn') return name === 'send' || name === 'poll';
    return input !== ABSENT && isKafkaTransaction(this.builder.values.get(input));
  }

  private nameOf(op: number): string {
    return this.builder.names.get(this.builder.functionOf(op));
  }

  private complete(process: number, event: HistoryEvent): PairingMismatch | undefined {
    const op = this.open.get(process);
    if (op === IDLE || op === RETIRED) {
      const what = `${event.type} of ${event.f} by process ${event.process}, which has no open operation`;
      if (event.type === 'info' && process < 0 && !this.open.hasOverflowEntry(process)) {
        this.strayInfo = { what, right: 'it is ignored' };
        this.builder.note(event);
        return undefined;
      }
      return { what, right: 'a completion must follow an invoke by the same process' };
    }
    const mismatch = difference(this.builder, op, event);
    if (mismatch !== undefined) {
      const right = 'a completion must match the open operation of its process';
      return { what: `process ${event.process} ${mismatch}`, right, nested: this.isNested(op, event) };
    }
    this.builder.complete(op, withPartialResults(withReason(this.builder, op, event)));
    this.open.set(process, event.type === 'info' ? RETIRED : IDLE);
    return undefined;
  }
}

/**
 * Jepsen's queue clients put the reason for a failed dequeue into its value (`:timeout`, `:exhausted`). A history keeps no
 * values of failures, and the reason decides whether the queue was empty, so it becomes the error.
 */
function withReason(builder: HistoryBuilder, op: number, event: HistoryEvent): HistoryEvent {
  const { type, f, value = null, error = null } = event;
  if (type !== 'fail' || f !== 'dequeue' || error !== null || value === null) return event;
  const input = builder.inputOf(op);
  const argument = input === ABSENT ? null : builder.values.get(input);
  if (canonical(argument) === canonical(value)) return event;
  const isKeyed = isList(argument) && isList(value) && value.length === 2;
  return { ...event, error: isKeyed ? value[1]! : value };
}

/** Describes how a completion differs from its invocation, if it does. A completion may omit the key. */
function difference(builder: HistoryBuilder, op: number, completion: HistoryEvent): string | undefined {
  const f = builder.names.get(builder.functionOf(op));
  if (f !== completion.f) return `invoked ${f}, but completes ${completion.f}`;
  const key = builder.keyOf(op);
  if (completion.key === undefined || (builder.keys.find(completion.key) === key && key !== ABSENT)) return undefined;
  const invokedKey = key === ABSENT ? 'no key' : `key ${canonical(builder.keys.get(key))}`;
  return `invoked ${f} on ${invokedKey}, but completes it on key ${canonical(completion.key)}`;
}
