import type { Value } from '../operation.ts';
import { canonical } from '../tables/values.ts';
import { atomOf, detached, symbolicValue } from './edn-atoms.ts';
import { EdnScanner } from './edn-text.ts';

const MAX_DEPTH = 500;
const closers: Readonly<Record<string, string>> = { '(': ')', '[': ']', '{': '}' };

/**
 * Most entries of an event: a keyword, then a keyword, a string without escapes, a small integer or nil, on one line. A
 * regular expression runs as machine code at once, while a file of a megabyte ends before the parser is optimised.
 */
const plainEntry = /[ ,]*:([a-z][\w-]*) (?::([a-z][\w-]*)|"([^"\\\n]*)"|(0|[1-9]\d{0,14})|nil)(?=[ ,}])/y;

/**
 * Parses EDN (Clojure's data notation: github.com/edn-format/edn) into history values, one form at a time.
 *
 * Types that JSON lacks are mapped deterministically, so that equal forms stay equal. Keywords, symbols, characters and
 * map keys become strings (`{1 2}` reads like `{"1" 2}`; colliding keys are an error). Lists become arrays, and sets
 * become sorted arrays. Integers beyond 2^53, decimals (`M`) and ratios that a double cannot represent become strings,
 * as do NaN and the infinities. Tags are dropped and their values kept, except that `tuples` records the pairs tagged
 * as tuples. Clojure's extensions to EDN are also accepted: `#:ns{...}`, metadata, regular expressions, vars,
 * hexadecimal numbers and `#<...>`.
 */
export class EdnParser extends EdnScanner {
  /** Pairs that were tagged as keyed tuples, such as `#jepsen.independent/tuple [k v]`. */
  readonly tuples = new WeakSet<object>();

  /** Skips whitespace, comments and discarded forms. Returns false at the end of the input. */
  more(): boolean {
    this.skip(0);
    if (this.at < this.text.length) return true;
    this.sawEnd = true;
    return false;
  }

  /** Parses the next form. */
  next(): Value {
    return this.form(0);
  }

  private form(depth: number): Value {
    this.skip(depth);
    if (depth > MAX_DEPTH)
      throw this.fail('the form is nested too deeply', `forms have at most ${MAX_DEPTH} levels (the nesting limit)`);
    const c = this.text[this.at];
    switch (c) {
      case undefined:
        this.sawEnd = true;
        throw this.fail('the text ends inside a form', 'expected a closing bracket');
      case '(':
      case '[':
        return this.sequence(depth);
      case '{':
        return this.map(depth);
      case '"':
        return this.string();
      case '#':
        return this.dispatch(depth);
      case '\\':
        return this.character();
      case '^': // metadata
        this.at++;
        this.form(depth + 1);
        return this.form(depth);
      case ')':
      case ']':
      case '}':
        throw this.fail(`unexpected ${c}`, 'it has no matching opening bracket');
      default:
        return this.atom();
    }
  }

  private skip(depth: number): void {
    for (; this.at < this.text.length; this.at++) {
      const c = this.text.charCodeAt(this.at);
      if (c === 10) {
        this.line++;
        this.lineStart = this.at + 1;
      } else if (c === 59) {
        const end = this.text.indexOf('\n', this.at);
        this.at = (end === -1 ? this.text.length : end) - 1;
      } else if (c === 35 && this.text[this.at + 1] === '_') {
        this.at += 2;
        this.form(depth + 1);
        this.at--;
      } else if (c !== 32 && c !== 44 && c !== 9 && c !== 13 && c !== 12) return;
    }
  }

  /** Parses the forms between the current bracket and its matching closing bracket. */
  private sequence(depth: number): Value[] {
    const close = closers[this.peek()]!;
    const items: Value[] = [];
    this.at++;
    for (;;) {
      this.skip(depth);
      if (this.peek() === close) break;
      items.push(this.form(depth + 1));
    }
    this.at++;
    return items;
  }

  /** `namespace` comes from `#:namespace{...}` and applies to unqualified keys. */
  private map(depth: number, namespace = ''): Value {
    const fields: Record<string, Value> = {};
    this.at++;
    for (;;) {
      if (namespace === '' && depth < MAX_DEPTH) this.plainEntries(fields);
      this.skip(depth);
      if (this.peek() === '}') break;
      const isKeyword = this.peek() === ':';
      const form = this.form(depth + 1);
      const bare = typeof form === 'string' ? form : canonical(form);
      const name = isKeyword && namespace !== '' ? qualified(namespace, bare) : bare;
      this.skip(depth);
      if (this.peek() === '}') throw this.fail(`the map key ${name} has no value`, 'expected key-value pairs');
      const value = this.form(depth + 1);
      if (fields[name] !== undefined && Object.hasOwn(fields, name))
        throw this.fail(`a map with two entries for ${name}`, 'keys must differ as strings');
      if (name === '__proto__') Object.defineProperty(fields, name, { value, enumerable: true });
      else fields[name] = value;
    }
    this.at++;
    return fields;
  }

  /** Reads entries for as long as they match `plainEntry` and have new keys. */
  private plainEntries(fields: Record<string, Value>): void {
    plainEntry.lastIndex = this.at;
    for (;;) {
      const match = plainEntry.exec(this.text);
      if (match === null || fields[match[1]!] !== undefined) return;
      const text = match[2] ?? match[3];
      const digits = match[4];
      if (text !== undefined) fields[match[1]!] = detached(text);
      else fields[match[1]!] = digits === undefined ? null : Number(digits);
      this.at = plainEntry.lastIndex;
    }
  }

  private dispatch(depth: number): Value {
    this.at++;
    const c = this.peek();
    switch (c) {
      case '{':
        return this.set(depth);
      case '#':
        return this.symbolicValue();
      case '<':
        return this.unreadable();
      case ':':
        return this.namespaced(depth);
      case '"':
        return this.pattern();
      case "'":
        return this.variable();
      default: {
        if (c === '') this.sawEnd = true;
        if (!/[A-Za-z]/.test(c)) throw this.fail(`#${c} is not EDN`, '# begins a set, a tag or a discarded form');
        const tag = this.token();
        const value = this.form(depth + 1);
        if (/tuple$|mapentry$/i.test(tag) && Array.isArray(value)) this.tuples.add(value);
        return value;
      }
    }
  }

  private set(depth: number): Value {
    const items = this.sequence(depth).map((item) => ({ item, text: canonical(item) }));
    return items.sort((a, b) => (a.text < b.text ? -1 : a.text > b.text ? 1 : 0)).map(({ item }) => item);
  }

  private symbolicValue(): Value {
    this.at++;
    const name = this.token();
    const value = symbolicValue(name);
    if (value === undefined) throw this.fail(`##${name} is not EDN`, 'expected ##NaN, ##Inf or ##-Inf');
    return value;
  }

  private namespaced(depth: number): Value {
    const namespace = this.token().replace(/^:+/, '');
    if (this.peek() !== '{') throw this.fail(`#:${namespace} without a map`, 'expected a map, as in #:account{:id 1}');
    return this.map(depth, namespace);
  }

  private atom(): Value {
    const start = this.at;
    const text = this.token();
    if (text === 'nil') return null;
    if (text === 'true') return true;
    if (text === 'false') return false;
    const value = atomOf(text);
    if (value !== undefined) return value;
    this.at = start;
    throw this.fail(`${text === '' ? this.peek() : text} is not EDN`, 'expected a value, a keyword or a collection');
  }
}

const qualified = (namespace: string, name: string): string => {
  if (name.startsWith('_/')) return name.slice(2);
  return name.includes('/') ? name : `${namespace}/${name}`;
};
