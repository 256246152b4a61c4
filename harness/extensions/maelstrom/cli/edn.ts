/** Prints EDN in the layout of Clojure's `pprint`, because scripts read `results.edn` line by line. */
import { writeValue } from '../../../../checkers/history/formats/edn.ts';
import type { Value } from '../../../../checkers/history/operation.ts';

/** Printed as it is. */
class Literal {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

/** A `Map` keeps the order of numeric keys, and is printed on one line. */
export type Edn = boolean | number | string | Literal | readonly Edn[] | Map<string, number> | EdnMap;
/** Keys are written in EDN: `:count`. */
export type EdnMap = { readonly [key: string]: Edn };

export const keyword = (name: string): Edn => new Literal(`:${name}`);

/** A value of the history. */
export const data = (value: Value): Edn => new Literal(writeValue('', value));

/** Printed on one line, however long. */
export const list = (items: readonly Edn[]): Edn => new Literal(`(${items.map((item) => prettyEdn(item)).join(' ')})`);

export const keywordSet = (names: readonly string[]): Edn =>
  new Literal(`#{${names.map((name) => `:${name}`).join(' ')}}`);

/** Like a Java float: about seven digits, and always a decimal point. */
export function float(value: number): Edn {
  const rounded = Number(value.toPrecision(7));
  return new Literal(Number.isInteger(rounded) ? rounded.toFixed(1) : String(rounded));
}

const lineWidth = 72;

/** `column` is where the value starts on its first line. */
export function prettyEdn(value: Edn, column = 0): string {
  if (typeof value !== 'object') return JSON.stringify(value);
  if (value instanceof Literal) return value.text;
  if (value instanceof Map) return `{${[...value].map((entry) => entry.join(' ')).join(', ')}}`;
  const newLine = `\n${' '.repeat(column + 1)}`;
  if (Array.isArray(value)) return `[${value.map((item) => prettyEdn(item, column + 1)).join(newLine)}]`;
  const entries = Object.entries(value).map(([key, item]) => `${key} ${prettyEdn(item, column + key.length + 2)}`);
  const fitsLine = entries.length <= 2 && column + entries.join(', ').length <= lineWidth;
  return `{${entries.join(fitsLine ? ', ' : `,${newLine}`)}}`;
}
