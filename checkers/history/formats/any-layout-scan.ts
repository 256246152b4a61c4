import { ABSENT } from '../absent.ts';
import { ByteStrings } from '../tables/byte-strings.ts';
import { Cells, ERROR, KEY, NULL_WORD, RESULT, skipSpaces, VALUE } from '../tables/cells.ts';
import { type EventScan, FAIL_EVENT, OK_EVENT } from './event-scan.ts';
import {
  CLOSE_OBJECT,
  COMMA,
  OPEN_LIST,
  OPEN_OBJECT,
  QUOTE,
  skipColon,
  skipDigits,
  skipValue,
  ZERO,
} from './json-skip.ts';

/** The codes of the fields, after those that are cells. */
const PROCESS = 4;
const TYPE = 5;
const F = 6;
const INDEX = 7;
const TIME = 8;
const NODE = 9;
const PHASE = 10;
const SKIPPED = 11;
const fieldNames = ['key', 'value', 'result', 'error', 'process', 'type', 'f', 'index', 'time', 'node', 'phase'];
const REQUIRED = (1 << PROCESS) | (1 << TYPE) | (1 << F);

const NEWLINE = 10;
const RETURN = 13;
const LETTER_F = 102;

/** Nanoseconds since 1970 have ten digits of seconds, and nine more. */
const SECOND_DIGITS = 10;
const EPOCH_DIGITS = 19;

/** A string, a boolean, or a number whose value may be whole. */
const flagInObject = /:\s*(?:["tf]|-?\d+(?:\.0*)?\s*[,}]|-?[\d.]+[eE])/;
const decoder = new TextDecoder();

/**
 * Fills an `EventScan` from a line with any order of fields, spaces and unknown fields, and without `index` or `time`.
 * The full parser accepts every line that this accepts, with the same result.
 */
export class AnyLayoutScan {
  private readonly event: EventScan;
  private readonly canSkip: (field: string) => boolean;
  private readonly isIgnored: (field: string) => boolean;
  private readonly names = new ByteStrings();
  private readonly nameScanner = new Cells(this.names);
  /** By id in `names`. */
  private readonly codes: number[] = [];
  /** By id in `names`: the unknown fields that completions can do without. */
  private readonly ignored: boolean[] = [];
  /** The line has an unknown field that the full parser would keep in a completion. */
  private hasFlag = false;
  private bytes: Uint8Array = new Uint8Array(0);
  private view: DataView = new DataView(new ArrayBuffer(0));

  constructor(event: EventScan, canSkip: (field: string) => boolean, isIgnored: (field: string) => boolean) {
    this.isIgnored = isIgnored;
    this.event = event;
    this.canSkip = canSkip;
  }

  setBuffer(bytes: Uint8Array): void {
    this.bytes = bytes;
    this.view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    this.event.setBuffer(bytes);
    this.nameScanner.setBuffer(bytes, this.view);
  }

  /** See `EventScan.scan`. */
  scan(from: number): number {
    const { bytes, event, nameScanner } = this;
    let at = skipSpaces(bytes, from);
    if (bytes[at] !== OPEN_OBJECT) return ABSENT;
    this.clear();
    let found = 0;
    do {
      at = skipSpaces(bytes, at + 1);
      at = bytes[at] === QUOTE ? skipColon(bytes, nameScanner.text(at + 1)) : ABSENT;
      if (at === ABSENT) return ABSENT;
      const code = this.codes[nameScanner.small] ?? this.codeOf(nameScanner.small);
      if (code === ABSENT || (code !== SKIPPED && (found & (1 << code)) !== 0)) return ABSENT;
      found |= 1 << code;
      at = this.field(code, at);
      if (at === ABSENT) return ABSENT;
      at = skipSpaces(bytes, at);
    } while (bytes[at] === COMMA);
    if (bytes[at] !== CLOSE_OBJECT || (found & REQUIRED) !== REQUIRED) return ABSENT;
    if (this.hasFlag && (event.type === OK_EVENT || event.type === FAIL_EVENT)) return ABSENT;
    event.isRegular = event.index !== ABSENT && event.time !== ABSENT && event.seconds === 0;
    at = skipSpaces(bytes, at + 1);
    if (bytes[at] === RETURN) at++;
    return bytes[at] === NEWLINE ? at + 1 : ABSENT;
  }

  private clear(): void {
    const { event } = this;
    this.hasFlag = false;
    event.cells.clear();
    event.index = ABSENT;
    event.time = ABSENT;
    event.seconds = 0;
    event.node = ABSENT;
    event.phase = ABSENT;
  }

  private codeOf(id: number): number {
    const name = this.names.text(id);
    const known = fieldNames.indexOf(name);
    if (known === -1 && !this.canSkip(name)) return ABSENT;
    this.codes[id] = known === -1 ? SKIPPED : known;
    return this.codes[id];
  }

  private field(code: number, at: number): number {
    const { event, bytes } = this;
    const { cells } = event;
    if (code === VALUE || code === RESULT || code === ERROR) return cells.value(code, at);
    // In the other fields, null means that the event has none.
    if (this.view.getInt32(at, true) === NULL_WORD) return (REQUIRED & (1 << code)) === 0 ? at + 4 : ABSENT;
    switch (code) {
      case KEY:
        return cells.value(KEY, at);
      case PROCESS:
      case INDEX: {
        const end = cells.count(at);
        if (code === PROCESS) event.process = cells.small;
        else event.index = cells.small;
        return end;
      }
      case TYPE: {
        const end = bytes[at] === QUOTE ? event.typeAt(at + 1) : ABSENT;
        return end !== ABSENT && bytes[end] === QUOTE ? end + 1 : ABSENT;
      }
      case TIME:
        return this.time(at);
      case SKIPPED: {
        const end = skipValue(bytes, at);
        if (end !== ABSENT) this.hasFlag ||= this.mayHaveFlag(at, end);
        return end;
      }
      default:
        return this.label(code, at);
    }
  }

  /** For the value of the current field, between these positions. */
  private mayHaveFlag(at: number, end: number): boolean {
    const first = this.bytes[at];
    if (first === OPEN_LIST) return false;
    if (first === OPEN_OBJECT) return flagInObject.test(decoder.decode(this.bytes.subarray(at, end)));
    const id = this.nameScanner.small;
    this.ignored[id] ||= this.isIgnored(this.names.text(id));
    return first === LETTER_F || !this.ignored[id];
  }

  private label(code: number, at: number): number {
    const { event, bytes } = this;
    if (bytes[at] !== QUOTE || (code === F && bytes[at + 1] === QUOTE)) return ABSENT;
    const end = event.cells.text(at + 1);
    if (code === F) event.f = event.cells.small;
    else if (code === NODE) event.node = event.cells.small;
    else if (code === PHASE) event.phase = event.cells.small;
    return end;
  }

  private time(at: number): number {
    const { event, bytes } = this;
    const end = event.cells.natural(at);
    event.time = event.cells.number;
    if (end !== ABSENT) return end;
    if (bytes[at] === ZERO || skipDigits(bytes, at) !== at + EPOCH_DIGITS) return ABSENT;
    event.seconds = integerIn(bytes, at, at + SECOND_DIGITS);
    event.time = integerIn(bytes, at + SECOND_DIGITS, at + EPOCH_DIGITS);
    // The full parser rounds a numeral with few significant digits to a double.
    return event.time % 10_000 === 0 ? ABSENT : at + EPOCH_DIGITS;
  }
}

function integerIn(bytes: Uint8Array, from: number, to: number): number {
  let value = 0;
  for (let at = from; at < to; at++) value = 10 * value + bytes[at]! - ZERO;
  return value;
}
