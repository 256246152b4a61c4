import { ABSENT } from '../absent.ts';
import { ByteStrings } from '../tables/byte-strings.ts';
import { Cells, ERROR, KEY, NULL, RESULT, VALUE } from '../tables/cells.ts';

/** Number of bytes after the last line that a scan may read. */
export const SLACK = 8;

/** Numeric codes of the event types. */
export const INVOKE = 0;
export const OK_EVENT = 1;
export const FAIL_EVENT = 2;
export const INFO_EVENT = 3;

const COMMA = 44;
const CLOSE = 125;
const NEWLINE = 10;
const RETURN = 13;

/** Packs four characters as `DataView.getInt32` reads them, so that field names can be compared one word at a time. */
const word = (text: string): number =>
  text.charCodeAt(0) | (text.charCodeAt(1) << 8) | (text.charCodeAt(2) << 16) | (text.charCodeAt(3) << 24);

const INDEX_0 = word('{"in');
const INDEX_4 = word('dex"');
const INDEX_5 = word('ex":');
const TIME_0 = word(',"ti');
const TIME_4 = word('me":');
const PROCESS_0 = word(',"pr');
const PROCESS_4 = word('oces');
const PROCESS_7 = word('ss":');
const TYPE_0 = word(',"ty');
const TYPE_4 = word('pe":');
const TYPE_5 = word('e":"');
const INVOKE_0 = word('invo');
const INVOKE_2 = word('voke');
const FAIL_0 = word('fail');
const INFO_0 = word('info');
const F_0 = word('","f');
const F_3 = word('f":"');
const KEY_0 = word(',"ke');
const KEY_3 = word('ey":');
const VALUE_0 = word(',"va');
const VALUE_4 = word('lue"');
const VALUE_5 = word('ue":');
const RESULT_0 = word(',"re');
const RESULT_4 = word('sult');
const RESULT_6 = word('lt":');
const NODE_0 = word(',"no');
const NODE_4 = word('de":');
const NODE_5 = word('e":"');
const ERROR_0 = word(',"er');
const ERROR_4 = word('ror"');
const ERROR_5 = word('or":');
const PHASE_0 = word(',"ph');
const PHASE_4 = word('ase"');
const PHASE_6 = word('e":"');

/**
 * Allocation-free fast path that parses a client event from the bytes of a line in the exact format of
 * `serializeEvent`: the same field order, with `index`, `time`, `process`, `type` and `f` present, no whitespace, plain
 * ASCII strings, and only values that the cell scanner supports. For any other line, valid or not, the reader falls
 * back to `AnyLayoutScan`, and then to the full JSON parser. Every line that the fast path accepts, the full parser accepts with the same result.
 *
 * The fields hold the event until the next scan. Strings are ids in `strings`.
 */
export class EventScan {
  readonly strings = new ByteStrings();
  readonly cells = new Cells(this.strings);
  /** False if `index` or `time` is `ABSENT`, or if the time is too large for a number. */
  isRegular = true;
  index = 0;
  time = 0;
  /** Only if the event is not regular: whole seconds that must be added to `time`. */
  seconds = 0;
  process = 0;
  type = INVOKE;
  f = 0;
  node = ABSENT;
  phase = ABSENT;

  private bytes: Uint8Array = new Uint8Array(0);
  private view: DataView = new DataView(new ArrayBuffer(0));

  /** Sets the buffer for subsequent scans. */
  setBuffer(bytes: Uint8Array): void {
    this.bytes = bytes;
    this.view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    this.cells.setBuffer(bytes, this.view);
  }

  /**
   * Scans the line at offset `from`, which must end with a newline followed by `SLACK` bytes. Returns the offset of the
   * next line, or `ABSENT` if the line is not recognised, in which case the fields are invalid.
   */
  scan(from: number): number {
    this.isRegular = true;
    const at = this.head(from);
    return at === ABSENT ? ABSENT : this.tail(at);
  }

  /** Scans the required fields: `{"index":0,"time":0,"process":0,"type":"ok","f":"read"`. */
  private head(from: number): number {
    const { view, cells } = this;
    let at = from;
    if (view.getInt32(at, true) !== INDEX_0) return ABSENT;
    if (view.getInt32(at + 4, true) !== INDEX_4 || view.getInt32(at + 5, true) !== INDEX_5) return ABSENT;
    at = cells.count(at + 9);
    if (at === ABSENT) return ABSENT;
    this.index = cells.small;
    if (view.getInt32(at, true) !== TIME_0 || view.getInt32(at + 4, true) !== TIME_4) return ABSENT;
    at = cells.natural(at + 8);
    if (at === ABSENT) return ABSENT;
    this.time = cells.number;
    if (view.getInt32(at, true) !== PROCESS_0 || view.getInt32(at + 4, true) !== PROCESS_4) return ABSENT;
    if (view.getInt32(at + 7, true) !== PROCESS_7) return ABSENT;
    at = cells.count(at + 11);
    if (at === ABSENT) return ABSENT;
    this.process = cells.small;
    if (view.getInt32(at, true) !== TYPE_0 || view.getInt32(at + 4, true) !== TYPE_4) return ABSENT;
    if (view.getInt32(at + 5, true) !== TYPE_5) return ABSENT;
    at = this.typeAt(at + 9);
    if (at === ABSENT || view.getInt32(at, true) !== F_0 || view.getInt32(at + 3, true) !== F_3) return ABSENT;
    const start = at + 7;
    at = cells.text(start);
    this.f = cells.small;
    return at === start + 1 ? ABSENT : at; // the slow path rejects an empty name
  }

  /** Scans the type, without its quotes. */
  typeAt(at: number): number {
    switch (this.view.getInt32(at, true)) {
      case INVOKE_0:
        this.type = INVOKE;
        return this.view.getInt32(at + 2, true) === INVOKE_2 ? at + 6 : ABSENT;
      case FAIL_0:
        this.type = FAIL_EVENT;
        return at + 4;
      case INFO_0:
        this.type = INFO_EVENT;
        return at + 4;
      default:
        this.type = OK_EVENT;
        return this.bytes[at] === 111 && this.bytes[at + 1] === 107 ? at + 2 : ABSENT; // "ok"
    }
  }

  /** Scans the optional fields, in order, and the end of the line. */
  private tail(from: number): number {
    const { view, cells, bytes } = this;
    let at = from;
    cells.clear();
    this.node = ABSENT;
    this.phase = ABSENT;
    if (view.getInt32(at, true) === KEY_0 && view.getInt32(at + 3, true) === KEY_3) {
      at = cells.value(KEY, at + 7);
      if (at === ABSENT || cells.kind(KEY) === NULL) return ABSENT; // null means no key; the slow path handles it
    }
    if (
      view.getInt32(at, true) === VALUE_0 &&
      view.getInt32(at + 4, true) === VALUE_4 &&
      view.getInt32(at + 5, true) === VALUE_5
    ) {
      at = cells.value(VALUE, at + 9);
      if (at === ABSENT) return ABSENT;
    }
    if (
      view.getInt32(at, true) === RESULT_0 &&
      view.getInt32(at + 4, true) === RESULT_4 &&
      view.getInt32(at + 6, true) === RESULT_6
    ) {
      at = cells.value(RESULT, at + 10);
      if (at === ABSENT) return ABSENT;
    }
    if (
      view.getInt32(at, true) === NODE_0 &&
      view.getInt32(at + 4, true) === NODE_4 &&
      view.getInt32(at + 5, true) === NODE_5
    ) {
      at = cells.text(at + 9);
      if (at === ABSENT) return ABSENT;
      this.node = cells.small;
    }
    if (bytes[at] === COMMA) {
      at = this.rareTail(at);
      if (at === ABSENT) return ABSENT;
    }
    if (bytes[at] !== CLOSE) return ABSENT;
    if (bytes[at + 1] === NEWLINE) return at + 2;
    return bytes[at + 1] === RETURN && bytes[at + 2] === NEWLINE ? at + 3 : ABSENT; // CRLF
  }

  private rareTail(from: number): number {
    const { view, cells } = this;
    let at = from;
    if (
      view.getInt32(at, true) === ERROR_0 &&
      view.getInt32(at + 4, true) === ERROR_4 &&
      view.getInt32(at + 5, true) === ERROR_5
    ) {
      at = cells.value(ERROR, at + 9);
      if (at === ABSENT) return ABSENT;
    }
    if (
      view.getInt32(at, true) === PHASE_0 &&
      view.getInt32(at + 4, true) === PHASE_4 &&
      view.getInt32(at + 6, true) === PHASE_6
    ) {
      at = cells.text(at + 10);
      this.phase = cells.small;
    }
    return at;
  }
}
