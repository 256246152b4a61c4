import { parseDate } from '../event-time.ts';
import type { Value } from '../operation.ts';
import type { Problem } from '../problem.ts';
import { previewJson, RecordError } from '../record-error.ts';
import { exactNumber } from '../tables/exact-number.ts';
import type { Heading } from './csv-header.ts';
import type { Time } from './interval-events.ts';
import type { EventSink } from './jsonl.ts';
import { parseLoosely } from './loose-json.ts';

export const isNull = (cell: string): boolean => cell === '' || /^(?:null|NULL|\\N|nil|None)$/.test(cell);

/** Leading zeros make a cell text, so that 007 and 7 stay different. */
const numeral = /^[+-]?(?:0|[1-9]\d*)(?:[.,]\d+)?(?:[eE][+-]?\d+)?$/;
/** 1,234 and 1.234: a fraction or a thousands separator. */
const maybeThousands = /^[+-]?[1-9]\d{0,2}[.,]\d{3}$/;
/** 1,234.5, 1.234,5 and 1'234.5: two different marks leave no doubt. */
const groupedFraction = /^([+-]?[1-9]\d{0,2}(?:([.,'’ \u00A0\u202F])\d{3})(?:\2\d{3})*)(?!\2)([.,]\d+)$/;
/** Spreadsheets group digits with apostrophes and no-break spaces, which no list has. */
const groupedInteger = /^([+-]?[1-9]\d{0,2}(?:['’\u00A0\u202F]\d{3})+)$/;
const timeOfDay = /^\d\d?:\d\d:\d\d(?:[.,]\d+)?$/;

const halfDay = 12n * 3600n * 1_000_000_000n;
const timeForms = 'expected a number without thousands separators, or a date such as 2026-01-31 12:00:00.5';

/**
 * Parses the cells of one table into values and times. Whether 1,234 is a fraction depends on the other numbers in the
 * file, so `end` reports it if it remains ambiguous.
 *
 * The methods throw a `RecordError` for a cell that they cannot parse.
 */
export class CellParser {
  private readonly sink: EventSink;
  private readonly separator: string;
  /** The first number that certainly has this decimal mark, and the first that may have it. */
  private readonly certain = new Map<string, Pick<Problem, 'line' | 'what'>>();
  private readonly ambiguous = new Map<string, Pick<Problem, 'line' | 'what'>>();
  private firstTime:
    | { readonly form: string; readonly line: number; readonly time: Time; readonly heading: Heading }
    | undefined;
  private mixedUnits: Problem | undefined;
  /** The power of ten that converts numeric times in columns without a unit to nanoseconds. */
  private exponent: number | undefined;
  /** The first time with a fraction but no unit, which is probably not in nanoseconds. */
  private unitless: Problem | undefined;

  constructor(sink: EventSink, separator: string) {
    this.sink = sink;
    this.separator = separator;
  }

  /** Parses a key or a process like a value, except that a comma is never a decimal mark. */
  name(cell: string, heading: Heading): Value {
    if (isNull(cell)) return null;
    if (numeral.test(cell) && !cell.includes(',')) return exactNumber(cell.replace(/^\+/, ''));
    if (/^(?:true|false)$/i.test(cell)) return cell.length === 4;
    if (!/^[[{"]/.test(cell)) return cell;
    try {
      return parseLoosely(cell) as Value;
    } catch {
      const right = 'expected JSON, such as [1,2] or {"a":1}; in PostgreSQL, select to_json(column)';
      // biome-ignore lint/style/useErrorCause: a RecordError is data about the input, not an Error
      throw new RecordError(`${heading.name} is ${previewJson(cell)}, which is not valid JSON`, right);
    }
  }

  value(cell: string, heading: Heading, line: number): Value {
    const number = this.numeralOf(cell, heading, line);
    return number === undefined ? this.name(cell, heading) : exactNumber(number);
  }

  time(cell: string, heading: Heading, line: number): Time | undefined {
    if (cell === '-1') return undefined;
    const [form, time] = this.parseTime(cell, heading, line);
    this.firstTime ??= { form, line, time, heading };
    const first = this.firstTime;
    if (form !== first.form)
      throw new RecordError(
        `${heading.name} is ${previewJson(cell)}, ${form}, but line ${first.line} has ${first.form}`,
        'use one format for all times',
      );
    if (form === 'a number' && heading.exponent !== first.heading.exponent)
      this.compareUnits(first.heading, heading, line);
    if (form === 'a time of day' && (time > BigInt(first.time) + halfDay || time < BigInt(first.time) - halfDay)) {
      const what = `${heading.name} is ${previewJson(cell)}, more than 12 hours from the time in line ${first.line}`;
      throw new RecordError(what, 'the history may span midnight, so add the date');
    }
    return time;
  }

  end(): void {
    const { certain, ambiguous, sink } = this;
    for (const mark of [',', '.']) {
      const other = mark === ',' ? '.' : ',';
      const unresolved = ambiguous.get(mark);
      // Spreadsheets separate cells with semicolons where the decimal mark is a comma.
      const isDefault = mark === '.' && this.separator !== ';';
      if (unresolved === undefined || (!certain.has(other) && (isDefault || certain.has(mark)))) continue;
      const what = `${unresolved.what}, where "${mark}" may be a decimal mark or a thousands separator`;
      sink.refuse({ line: unresolved.line, what, right: 'remove thousands separators, or add a zero to the fraction' });
    }
    for (const warning of [this.unitless, this.mixedUnits]) if (warning !== undefined) sink.warn(warning);
    const comma = certain.get(',');
    if (comma !== undefined && this.separator !== ';')
      sink.warn({
        line: comma.line,
        what: `${comma.what}, which is read as a decimal number`,
        right: 'write a list as [1,2]',
      });
  }

  /** A column without a unit may have that of the other column, or nanoseconds, and the verdict depends on which. */
  private compareUnits(one: Heading, other: Heading, line: number): void {
    const [bare, named] = one.exponent === undefined ? [one, other] : [other, one];
    if (bare.exponent === undefined)
      throw new RecordError(
        `the column ${previewJson(named.name)} has a unit, but ${previewJson(bare.name)} has none`,
        'name the unit in both columns, as in start_ms and end_ms',
      );
    this.mixedUnits ??= {
      line,
      what: `the columns ${previewJson(one.name)} and ${previewJson(other.name)} have different units`,
      right: 'both are converted, but a time that was rounded to the coarser unit can change the verdict',
    };
  }

  /** The number in a cell, written with a decimal point; `undefined` if it has none. */
  private numeralOf(cell: string, { name }: Heading, line: number): string | undefined {
    let plain = cell.replace('\u2212', '-');
    const isAmbiguous = maybeThousands.test(plain);
    if (!numeral.test(plain)) {
      const [, whole, , fraction = ''] = groupedFraction.exec(plain) ?? groupedInteger.exec(plain) ?? [];
      if (whole === undefined) return undefined;
      plain = whole.replace(/[^\d+-]/g, '') + fraction;
    }
    const mark = plain.includes(',') ? ',' : plain.includes('.') ? '.' : undefined;
    if (mark !== undefined) {
      const seen = isAmbiguous ? this.ambiguous : this.certain;
      if (!seen.has(mark)) seen.set(mark, { line, what: `${name} is ${previewJson(cell)}` });
    }
    return plain.replace(',', '.').replace(/^\+/, '');
  }

  private parseTime(cell: string, heading: Heading, line: number): readonly [form: string, time: Time] {
    const number = this.numeralOf(
      cell.replace(/^0+(?=\d+(?:[.,]\d+)?$)/, '').replace(/^(?=[.,]\d)/, '0'),
      heading,
      line,
    );
    if (number !== undefined) return ['a number', this.nanoseconds(number, cell, heading, line)];
    const isTimeOfDay = timeOfDay.test(cell);
    const date = parseDate(isTimeOfDay ? `1970-01-01 ${cell}` : cell);
    if (date !== undefined)
      return [
        isTimeOfDay ? 'a time of day' : `a date ${date.hasZone ? 'with' : 'without'} a time zone`,
        date.nanoseconds,
      ];
    const isLocalDate = /^\d\d?[./-]\d\d?[./-]\d{2,4}\b/.test(cell);
    const cause = isLocalDate ? ', a date that does not begin with the year' : '';
    throw new RecordError(`${heading.name} is ${previewJson(cell)}${cause}`, timeForms);
  }

  private nanoseconds(number: string, cell: string, heading: Heading, line: number): Time {
    if (/^\d(?:\.\d{1,5})?E\+(?:1[1-9]|[2-9]\d)$/.test(number))
      throw new RecordError(
        `${heading.name} is ${previewJson(cell)}, which a spreadsheet has rounded`,
        'export times with all their digits',
      );
    // Ten digits and a fraction are seconds since 1970, as from `date +%s.%N`.
    this.exponent ??= /^\d{10}\.\d+$/.test(number) ? 9 : 0;
    if (this.exponent === 0 && heading.exponent === undefined && /\.\d*[1-9]\d*$/.test(number))
      this.unitless ??= {
        line,
        what: `${heading.name} is ${previewJson(cell)}, which is read as nanoseconds`,
        right: `the order is not affected; for durations, name the unit, as in ${heading.name}_s or ${heading.name}_ms`,
      };
    const [mantissa = '', power = '0'] = number.split(/e/i);
    const [whole = '', fraction = ''] = mantissa.split('.');
    const shift = (heading.exponent ?? this.exponent) + Number(power) - fraction.length;
    const time = Number(`${whole}${fraction}e${shift}`);
    if (Math.abs(time) <= Number.MAX_SAFE_INTEGER) return time;
    if (!Number.isFinite(time)) throw new RecordError(`${heading.name} is ${previewJson(cell)}`, timeForms);
    const digits = BigInt(whole + fraction);
    return shift < 0 ? digits / 10n ** BigInt(-shift) : digits * 10n ** BigInt(shift);
  }
}
