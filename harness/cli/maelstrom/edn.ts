/** Prints EDN in the layout of Clojure's `pprint`, because scripts read `results.edn` line by line. */

/** Printed as it is. */
class Literal {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

/** A `Map` keeps the order of numeric keys, and is printed on one line. */
export type Edn = boolean | number | string | Literal | readonly string[] | Map<string, number> | EdnMap;
/** Keys are written in EDN: `:count`. */
export type EdnMap = { readonly [key: string]: Edn };

export const keyword = (name: string): Edn => new Literal(`:${name}`);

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
  if (Array.isArray(value)) return `[${value.map((item) => prettyEdn(item)).join(newLine)}]`;
  const entries = Object.entries(value).map(([key, item]) => `${key} ${prettyEdn(item, column + key.length + 2)}`);
  const fitsLine = entries.length <= 2 && column + entries.join(', ').length <= lineWidth;
  return `{${entries.join(fitsLine ? ', ' : `,${newLine}`)}}`;
}
