import { CsvError, parse } from 'csv-parse/sync';
import { previewJson } from '../record-error.ts';
import { findHeader, firstLine, headingsOf, isSpaceAligned, maxHeaderLine } from './csv-header.ts';
import { CsvTable, expectedColumns, validateHeader } from './csv-table.ts';
import type { EventReader, EventSink } from './jsonl.ts';

/** Number of characters to buffer before parsing. */
const batchLength = 64 * 1024;
const maxRowLength = 2 ** 28;

/** Rulers of psql, MySQL, SQLite and Markdown tables, and empty rows. */
const ruler = /^[\s+:=\-\u2500-\u257F]*$/;
/** Row counts of psql and MySQL, and the separator line of a file that was appended. */
const footer = /^(?:\(\d+ rows?\)|\d+ rows? in set\b.*|sep=.?)$/;
const comment = /^(?:#(?!\w+$)|\/\/|```)/;

/**
 * Reads a history that is a table with a header row: CSV, TSV, or the output of an SQL shell. The text is parsed in
 * batches of whole rows, since readers are synchronous and the stream interface of csv-parse is not.
 */
export class CsvReader implements EventReader {
  private readonly sink: EventSink;
  private pending = '';
  /** The line on which `pending` starts. */
  private line = 1;
  private parseAt = batchLength;
  private endedWithReturn = false;
  private separator: string | undefined;
  private header: readonly string[] = [];
  private table: CsvTable | undefined;
  private stopped = false;

  constructor(sink: EventSink) {
    this.sink = sink;
  }

  push(text: string): void {
    if (this.stopped || text === '') return;
    this.pending += (this.endedWithReturn ? text.replace(/^\n/, '') : text).replace(/\r\n?/g, '\n');
    this.endedWithReturn = text.endsWith('\r');
    if (this.pending.length < this.parseAt) return;
    if (this.pending.indexOf('\n') <= maxRowLength) this.readPending(false);
    // Doubling keeps the time linear if one row spans many chunks.
    this.parseAt = Math.min(maxRowLength + 1, Math.max(batchLength, 2 * this.pending.length));
    if (this.pending.length > maxRowLength)
      this.stop(this.line, `the row has more than ${maxRowLength} characters`, 'is a closing quote missing?');
  }

  end(): void {
    if (!this.stopped) this.readPending(true);
    if (!this.stopped) this.table?.end();
  }

  private readPending(isLast: boolean): void {
    if (this.separator === undefined && !this.skipToHeader()) return;
    const text = isLast ? this.pending : this.pending.slice(0, this.pending.lastIndexOf('\n') + 1);
    const { rows, error } = rowsOf(text, this.separator!);
    const first = this.line;
    for (const row of rows) {
      if (this.stopped) return;
      const spanned = row.reduce((count, cell) => count + (cell.includes('\n') ? cell.split('\n').length - 1 : 0), 1);
      this.read(row, isLast && error === undefined && row === rows.at(-1) && !text.endsWith('\n'));
      this.line += spanned;
    }
    this.pending =
      error === undefined ? this.pending.slice(text.length) : withoutLines(this.pending, this.line - first);
    if (error === undefined || (error.code === 'CSV_QUOTE_NOT_CLOSED' && !isLast)) return;
    const cause = error.code === 'CSV_QUOTE_NOT_CLOSED' ? 'a quote that is never closed' : 'text after a closing quote';
    this.stop(this.line, `the row ${previewJson(firstLine(this.pending))} has ${cause}`, quoting);
  }

  private skipToHeader(): boolean {
    const header = findHeader(this.pending);
    if (header === undefined) {
      const first = previewJson(firstLine(this.pending));
      if (isSpaceAligned(this.pending))
        this.stop(
          1,
          `the columns of ${first} are separated by spaces`,
          'use commas or tabs (sqlite3 -csv -header, psql --csv)',
        );
      else
        this.stop(1, `no header row in the first ${maxHeaderLine} lines, which begin with ${first}`, expectedColumns);
      return false;
    }
    const rest = withoutLines(this.pending, header.line - 1);
    const above = this.pending.slice(0, this.pending.length - rest.length).split('\n');
    const isTitle = (line: string) => !footer.test(line) && !ruler.test(line.replaceAll(header.separator, ''));
    const title = above.findIndex(isTitle);
    if (title !== -1)
      this.sink.warn({
        line: title + 1,
        what: `${previewJson(above[title])} is above the header`,
        right: 'such lines are ignored',
      });
    this.pending = rest;
    this.line = header.line;
    this.separator = header.separator;
    return true;
  }

  private read(row: readonly string[], isUnterminated: boolean): void {
    const { line, sink, header, table } = this;
    if (table === undefined) {
      this.readHeader(row);
      return;
    }
    const first = row[0]!;
    if (row.every((cell, at) => ruler.test(cell) || (at === 0 && footer.test(cell)))) return;
    // Concatenated files repeat the header.
    if (header.every((name, at) => name === row[at]?.replace(/^\uFEFF/, ''))) return;
    if (comment.test(first) && (row.length !== header.length || first.startsWith('# '))) {
      sink.skip?.({
        line,
        what: `${previewJson(row.join(this.separator))} is a comment`,
        right: 'expected a row of the table',
      });
    } else if (row.some((cell) => this.swallowsRows(cell))) {
      sink.refuse({
        line,
        what: 'a quoted cell contains whole rows, so its closing quote is probably missing',
        right: quoting,
      });
    } else if (!isUnterminated || row.length >= header.length) table.read(row, line);
    // Without its completion an operation has an unknown outcome, but a missing operation could cause a false violation.
    else if (table.hasOperationRows) sink.refuse({ line, what: 'the last row is incomplete', right: 'complete it' });
    else sink.warn({ line, what: 'the last row is incomplete', right: 'it is dropped' });
  }

  private swallowsRows(cell: string): boolean {
    if (!cell.includes('\n') || /^\s*[[{]/.test(cell)) return false;
    return cell.split(this.separator!).length >= this.header.length;
  }

  private readHeader(row: readonly string[]): void {
    const headings = headingsOf(row);
    const error = validateHeader(headings);
    this.header = row;
    if (error === undefined) this.table = new CsvTable(headings, this.line, this.separator!, this.sink);
    else this.stop(this.line, error.what, error.right);
  }

  private stop(line: number, what: string, right: string): void {
    this.stopped = true;
    this.sink.refuse({ line, what, right });
  }
}

const quoting = 'a quoted cell ends with a quote, and quotes inside it are doubled';

/** The rows up to the first that cannot be parsed. Empty lines are rows, so that lines can be counted. */
function rowsOf(text: string, delimiter: string): { readonly rows: string[][]; readonly error?: CsvError } {
  const options = { delimiter, record_delimiter: '\n', trim: true, relax_quotes: true, relax_column_count: true };
  try {
    return { rows: parse(text, options) };
  } catch (error) {
    if (!(error instanceof CsvError)) throw error;
    const complete = Number(error.records);
    return { rows: complete > 0 ? parse(text, { ...options, to: complete }) : [], error };
  }
}

function withoutLines(text: string, count: number): string {
  let from = 0;
  for (let line = 0; line < count; line++) from = text.indexOf('\n', from) + 1;
  return text.slice(from);
}
