import { styleText } from 'node:util';
import type { ExitOutcome } from './exit-codes.ts';
import { printable } from './printable.ts';

// It has its own module because the report's page needs it, and cannot import `node:util`.
export { printable };

/** Options for the terminal output of a run or a campaign. It is plain text unless the caller enables colour. */
export interface TextOptions {
  readonly colour?: boolean;
}

type Style = Parameters<typeof styleText>[0];

/** Node decides, by the terminal and by variables such as NO_COLOR and FORCE_COLOR. */
export const wantsColour = (stream: NodeJS.WritableStream): boolean => styleText('red', 'text', { stream }) !== 'text';

export interface Table {
  readonly header: readonly string[];
  readonly rows: readonly (readonly string[])[];
  /** Indexes of the right-aligned columns. */
  readonly numeric: readonly number[];
  /** The style of a row's first cell. */
  readonly styleOf?: (row: number) => Style;
}

/** Columns are two spaces apart and as wide as their widest cell. Lines have no trailing spaces. */
export function table({ header, rows, numeric, styleOf }: Table, paint: Paint): string[] {
  const cells = rows.map((row) => row.map(oneLine));
  const widths = header.map((title, column) => Math.max(title.length, ...cells.map((row) => row[column]!.length)));
  const pad = (text: string, column: number): string =>
    numeric.includes(column) ? text.padStart(widths[column]!) : text.padEnd(widths[column]!);
  const line = (row: readonly string[]): string => row.map(pad).join('  ').trimEnd();
  return [
    paint('dim', line(header)),
    ...cells.map((row, i) => {
      const first = row[0] ?? '';
      const text = line(row);
      return styleOf === undefined ? text : paint(styleOf(i), first) + text.slice(first.length);
    }),
  ];
}

/** Like `printable`, for text that must fit on one line: a line break with its indentation, or a tab, becomes a space. */
export const oneLine = (text: string): string =>
  printable(text.replace(/\s+/g, (space) => (space.includes('\n') ? ' ' : space.replaceAll('\t', ' '))));

/** For an error that is caught so that it cannot lose a verdict. `what` is a clause: `the explanation failed`. */
export const describeCaughtError = (what: string, error: unknown): string =>
  `${what}: ${oneLine(error instanceof Error ? error.message : String(error))}`;

export function verdictStyle(verdict: ExitOutcome | undefined): 'green' | 'red' | 'yellow' | 'magenta' {
  switch (verdict) {
    case 'pass':
      return 'green';
    case 'violation':
      return 'red';
    case 'error':
      return 'magenta';
    case 'undecided':
    case undefined:
      return 'yellow';
    default:
      return verdict satisfies never;
  }
}

export type Paint = (style: Style, text: string) => string;

/** The caller has already decided whether to use colour, so the stream is not validated again. */
export const painter =
  (colour: boolean): Paint =>
  (style, text) =>
    colour ? styleText(style, text, { validateStream: false }) : text;
