import { ABSENT } from '../absent.ts';
import { MAX_EVENT_NUMBER } from '../event.ts';
import type { Value } from '../operation.ts';
import type { ByteStrings } from './byte-strings.ts';

/** The cells of an event's fields. List items follow them. */
export const KEY = 0;
export const VALUE = 1;
export const RESULT = 2;
export const ERROR = 3;
const FIELDS = 4;

/** Cell kinds. */
export const NULL = 1;
export const FALSE = 2;
export const TRUE = 3;
/** An integer. */
export const NUMBER = 4;
/** The cell holds an id in the string table. */
export const TEXT = 5;
/** The cell holds the index of its first item. Items are laid out in preorder. */
export const LIST = 6;

/** Deeper lists take the slow path. A transaction needs three levels. */
const MAX_DEPTH = 8;

/** Longer strings take the slow path, because they are not worth comparing and copying. */
const MAX_TEXT_LENGTH = 256;

const TAB = 9;
const SPACE = 32;
const QUOTE = 34;
const COMMA = 44;
const MINUS = 45;
const ZERO = 48;
const NINE = 57;
const OPEN = 91;
const BACKSLASH = 92;
const CLOSE = 93;
/** `null`, `true` and the `alse` of `false`, as `DataView.getInt32` reads them. */
export const NULL_WORD = 0x6c6c756e;
const TRUE_WORD = 0x65757274;
const ALSE_WORD = 0x65736c61;

/**
 * Scans the values of an event's fields into cells, each a kind and a number, without allocating. Supports null, booleans,
 * integers up to 2^53 - 1, short ASCII strings without escapes, and lists of these. Anything else is not recognised.
 *
 * The first four cells are the fields, and the items of lists follow. `"value":[["w","x",7],null]` becomes
 *
 *     cell      0     1      2       3      4      5      6      7        8
 *               KEY   VALUE  RESULT  ERROR  items of the lists
 *     kind            LIST                  LIST   TEXT   TEXT   NUMBER   NULL
 *     number          4                     5      "w"    "x"    7        0
 *     end             9                     8
 *
 * where a list's number is the cell of its first item, and a string's number is its id in the string table.
 *
 * Scan methods take the offset at which a value starts, and return the offset after it or `ABSENT`. None reads past a
 * newline, since no supported value contains one.
 */
export class Cells {
  /** The result of the last `natural` call. */
  number = 0;
  /**
   * The result of the last `count` or `text` call. Separate from `number` because small integers are cheaper than
   * doubles.
   */
  small = 0;
  /**
   * Cache of recently scanned short strings, since few distinct strings occur. A row has six numbers: the eight bytes at
   * the start of the string as two words, each with a mask of the bytes that belong to the string or its closing quote; the
   * string's id; and the number of bytes that the masks cover. For `read","pr` after the opening quote:
   *
   *     bytes     r  e  a  d     "  ,  "  p
   *     masks     ff ff ff ff    ff 00 00 00
   *     length    5
   */
  private readonly recent = emptyRecent();
  private kinds = new Uint8Array(64);
  private numbers = new Float64Array(64);
  /** For a list, the cell after its last item. */
  private ends = new Int32Array(64);
  private used = FIELDS;
  /** Bit set of the fields that are present. */
  private present = 0;
  private readonly strings: ByteStrings;
  private bytes: Uint8Array = new Uint8Array(0);
  private view: DataView = new DataView(new ArrayBuffer(0));

  constructor(strings: ByteStrings) {
    this.strings = strings;
  }

  setBuffer(bytes: Uint8Array, view: DataView): void {
    this.bytes = bytes;
    this.view = view;
  }

  /** Discards the cells of the previous event. */
  clear(): void {
    this.present = 0;
    this.used = FIELDS;
  }

  /** True if the event has the field. Otherwise the field's cell is invalid. */
  has(field: number): boolean {
    return (this.present & (1 << field)) !== 0;
  }

  kind(cell: number): number {
    return this.kinds[cell]!;
  }

  /** The value of a `NUMBER`, the id of a `TEXT`, or the first item of a `LIST`. */
  content(cell: number): number {
    return this.numbers[cell]!;
  }

  /** The cell after the last item of a `LIST`. */
  end(cell: number): number {
    return this.ends[cell]!;
  }

  /** The cell after an item and its nested items. */
  next(item: number): number {
    return this.kinds[item] === LIST ? this.ends[item]! : item + 1;
  }

  /** Scans a field's value into its cell. */
  value(field: number, at: number): number {
    this.present |= 1 << field;
    return this.bytes[at] === OPEN ? this.list(field, at + 1, 1) : this.atom(field, at);
  }

  /** Scans an integer from 0 to `MAX_EVENT_NUMBER` into `small`. */
  count(from: number): number {
    const { view } = this;
    const first = view.getInt32(from, true);
    const firstCount = digitCount(first);
    if (firstCount < 4) {
      this.small = digits(firstPart(first, firstCount));
      return firstCount === 0 || (firstCount > 1 && (first & 0xff) === ZERO) ? ABSENT : from + firstCount;
    }
    const second = view.getInt32(from + 4, true);
    const secondCount = digitCount(second);
    if (secondCount === 4) return this.longCount(from);
    this.small = digits(first) * powers[secondCount]! + digits(firstPart(second, secondCount));
    return (first & 0xff) === ZERO ? ABSENT : from + 4 + secondCount;
  }

  private longCount(from: number): number {
    const at = this.natural(from);
    if (this.number > MAX_EVENT_NUMBER) return ABSENT;
    this.small = this.number | 0;
    return at;
  }

  /** Scans an integer from 0 to 2^53 - 1 into `number`, four digits at a time. */
  natural(from: number): number {
    const { view } = this;
    const first = view.getInt32(from, true);
    const second = view.getInt32(from + 4, true);
    if (digitCount(first) < 4 || digitCount(second) < 4) {
      const at = this.count(from);
      this.number = this.small;
      return at;
    }
    return (first & 0xff) === ZERO ? ABSENT : this.longNatural(from + 8, digits(first) * 10_000 + digits(second));
  }

  /** Scans the digits after the eighth. */
  private longNatural(from: number, high: number): number {
    const { view } = this;
    const third = view.getInt32(from, true);
    const thirdCount = digitCount(third);
    const number = high * powers[thirdCount]! + digits(firstPart(third, thirdCount));
    this.number = number;
    return thirdCount < 4 ? from + thirdCount : this.longestNatural(from + 4, number);
  }

  /** Scans the digits after the twelfth. More than four would exceed 2^53. */
  private longestNatural(from: number, high: number): number {
    const last = this.view.getInt32(from, true);
    const lastCount = digitCount(last);
    this.number = high * powers[lastCount]! + digits(firstPart(last, lastCount));
    if (lastCount === 4 && digitCount(this.view.getInt32(from + 4, true)) > 0) return ABSENT;
    return this.number <= Number.MAX_SAFE_INTEGER ? from + lastCount : ABSENT;
  }

  /** Scans a string, starting after its opening quote, and stores its id in `small`. */
  text(from: number): number {
    const { view, recent } = this;
    const low = view.getInt32(from, true);
    const high = view.getInt32(from + 4, true);
    const row = recentRow(low);
    if (((low ^ recent[row]!) & recent[row + 1]!) === 0 && ((high ^ recent[row + 2]!) & recent[row + 3]!) === 0) {
      this.small = recent[row + 4]!;
      return from + recent[row + 5]!;
    }
    return this.anyText(from, low, high);
  }

  private anyText(from: number, low: number, high: number): number {
    const { bytes } = this;
    let hash = 0;
    let at = from;
    for (; ; at++) {
      const c = bytes[at]!;
      if (c === QUOTE) break;
      if (c < 32 || c > 127 || c === BACKSLASH) return ABSENT;
      hash = Math.imul(hash ^ c, 0x01000193);
    }
    if (at - from > MAX_TEXT_LENGTH) return ABSENT;
    this.small = this.strings.intern(bytes, from, at, hash);
    if (this.small === ABSENT) return ABSENT;
    if (at - from < 8) this.remember(low, high, at + 1 - from);
    return at + 1;
  }

  /** Caches the string just scanned. With its closing quote, it occupies the first `length` bytes of the two words. */
  private remember(low: number, high: number, length: number): void {
    const row = recentRow(low);
    this.recent[row] = low;
    this.recent[row + 1] = firstBytes(Math.min(4, length));
    this.recent[row + 2] = high;
    this.recent[row + 3] = firstBytes(Math.max(0, length - 4));
    this.recent[row + 4] = this.small;
    this.recent[row + 5] = length;
  }

  private atom(cell: number, at: number): number {
    const c = this.bytes[at]!;
    if (c === QUOTE) {
      const end = this.text(at + 1);
      return this.put(cell, TEXT, this.small, end);
    }
    if (c >= ZERO && c <= NINE) {
      const end = this.natural(at);
      return this.put(cell, NUMBER, this.number, end);
    }
    if (c === MINUS) return this.negative(cell, at + 1);
    const first = this.view.getInt32(at, true);
    if (first === NULL_WORD) return this.put(cell, NULL, 0, at + 4);
    if (first === TRUE_WORD) return this.put(cell, TRUE, 0, at + 4);
    if (c === 102 && this.view.getInt32(at + 1, true) === ALSE_WORD) return this.put(cell, FALSE, 0, at + 5);
    return ABSENT;
  }

  private negative(cell: number, from: number): number {
    const at = this.natural(from);
    return this.put(cell, NUMBER, -this.number, at);
  }

  private put(cell: number, kind: number, content: number, at: number): number {
    this.kinds[cell] = kind;
    this.numbers[cell] = content;
    return at;
  }

  /** Scans the items of a list, starting after its opening bracket. */
  private list(cell: number, from: number, depth: number): number {
    const { bytes } = this;
    const first = this.used;
    let at = skipSpaces(bytes, from);
    if (bytes[at] !== CLOSE) {
      for (;;) {
        if (this.used === this.kinds.length) this.grow();
        const item = this.used++;
        if (bytes[at] !== OPEN) at = this.atom(item, at);
        else at = depth === MAX_DEPTH ? ABSENT : this.list(item, at + 1, depth + 1);
        if (at === ABSENT) return ABSENT;
        at = skipSpaces(bytes, at);
        if (bytes[at] === CLOSE) break;
        if (bytes[at] !== COMMA) return ABSENT;
        at = skipSpaces(bytes, at + 1);
      }
    }
    this.kinds[cell] = LIST;
    this.numbers[cell] = first;
    this.ends[cell] = this.used;
    return at + 1;
  }

  private grow(): void {
    const { kinds, numbers, ends } = this;
    this.kinds = new Uint8Array(2 * kinds.length);
    this.numbers = new Float64Array(2 * kinds.length);
    this.ends = new Int32Array(2 * kinds.length);
    this.kinds.set(kinds);
    this.numbers.set(numbers);
    this.ends.set(ends);
  }

  /** The value of a field, or undefined if the event has no such field. */
  field(field: number): Value | undefined {
    return this.has(field) ? this.toValue(field) : undefined;
  }

  toValue(cell: number): Value {
    switch (this.kinds[cell]) {
      case NULL:
        return null;
      case FALSE:
        return false;
      case TRUE:
        return true;
      case NUMBER:
        return this.numbers[cell]!;
      case TEXT:
        return this.strings.text(this.numbers[cell]!);
      case LIST:
        return this.items(cell);
      default:
        throw new Error(`cell ${cell} is empty`);
    }
  }

  private items(cell: number): Value[] {
    const items: Value[] = [];
    for (let item = this.numbers[cell]!; item < this.ends[cell]!; item = this.next(item))
      items.push(this.toValue(item));
    return items;
  }
}

export function skipSpaces(bytes: Uint8Array, from: number): number {
  let at = from;
  while (bytes[at] === SPACE || bytes[at] === TAB) at++;
  return at;
}

const powers = Int32Array.from([1, 10, 100, 1000, 10_000]);

/** Counts the leading digits among the four characters of a word. */
function digitCount(word: number): number {
  const x = word ^ 0x30303030; // digits become 0 to 9
  const others = (((x & 0x7f7f7f7f) + 0x76767676) | x) & 0x80808080;
  return others === 0 ? 4 : (31 - Math.clz32(others & -others)) >> 3;
}

/** Right-aligns the first `count` of four characters, padding with zero bytes: `42,"` becomes `0 0 4 2`. */
const firstPart = (word: number, count: number): number => (count === 4 ? word : (word << 8) << (24 - 8 * count));

/**
 * Parses four digits, the first of which is in the lowest byte. A zero byte counts as the digit 0.
 *
 *     bytes from the lowest    '1'  '2'  '3'  '4'
 *     x                         1    2    3    4
 *     pairs                    12    0   34    0      ten times each digit, plus the next one
 *     result                   12 * 100 + 34
 */
function digits(word: number): number {
  const x = word & 0x0f0f0f0f;
  const pairs = (x * 10 + (x >>> 8)) & 0x00ff00ff;
  return (pairs & 0xff) * 100 + (pairs >>> 16);
}

const firstBytes = (count: number): number => (count === 4 ? -1 : (1 << (8 * count)) - 1);

const recentRow = (word: number): number => (Math.imul(word, 0x9e3779b1) >>> 26) * 6;

/** Creates a cache whose rows match only a zero word, which valid input never contains. */
function emptyRecent(): Int32Array {
  const recent = new Int32Array(64 * 6);
  for (let row = 0; row < recent.length; row += 6) recent[row + 1] = -1;
  return recent;
}
