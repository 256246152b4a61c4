/** Reduces the difference from a serial outcome to the values that differ. */

import type { Redactor } from '../../../../../system-under-test/contract/application.ts';
import type { RaceExplanation } from '../../../../store/race-record.ts';
import { counted } from '../../../../support/format.ts';
import type { Difference } from '../../checker/compare.ts';
import { type Item, isFields, itemOfResponse, itemOfRow } from '../../checker/items.ts';
import type { Data, Fields, Outcome, RaceResponse, RowChange, SerialOutcome } from '../../checker/outcome.ts';
import { shortened, valueText } from '../../report/sql-outline.ts';
import { responseText } from '../execution/transcript.ts';
import { columnsIn } from './conflict.ts';
import { actorOf, inAllOrders, inOrder, type Scene } from './scene.ts';
import { code, redactedField } from './wording.ts';

export interface Comparison {
  readonly serial: SerialOutcome;
  readonly difference: Difference;
  readonly inLaterReads?: Difference | undefined;
  /** Replaces the description of `serial`. */
  readonly label?: string;
}

type Effect = RaceExplanation['differences'][number] & { readonly clause: string | undefined };

const maxLength = 56;
const isSame = (a: unknown, b: unknown): boolean => JSON.stringify(a) === JSON.stringify(b);
const times = (count: number): string => ['never', 'once', 'twice'][count] ?? `${count} times`;

/** Two long texts are shown from just before their first difference. */
function contrast(here: string, there: string): [here: string, there: string] {
  let common = 0;
  while (common < here.length && here[common] === there[common]) common++;
  const start = Math.max(here.length, there.length) > maxLength && common > maxLength / 2 ? common - 16 : 0;
  const cut = (text: string): string => shortened(start > 0 ? `…${text.slice(start).toWellFormed()}` : text, maxLength);
  return [cut(here), cut(there)];
}

function expiryOf({ expires }: Fields, change: RowChange | undefined, { startMs }: Outcome): string {
  if (!expires) return 'never expires';
  return change?.expiresAtMs === undefined
    ? 'keeps its expiry'
    : `expires in ${Math.round((change.expiresAtMs - startMs) / 1000)} s`;
}

export class Effects {
  /** As in `if alice runs before bob`. */
  readonly label: string;
  readonly #scene: Scene;
  readonly #comparison: Comparison;
  readonly #redactor: Redactor;
  readonly #columns: ReadonlySet<string>;

  constructor(scene: Scene, comparison: Comparison, columns: ReadonlySet<string>, redactor: Redactor) {
    this.#scene = scene;
    this.#comparison = comparison;
    this.#columns = columns;
    this.#redactor = redactor;
    this.label = comparison.label ?? inOrder(scene, comparison.serial);
  }

  get all(): Effect[] {
    const { found, expected, isInReferences } = this.#comparison.difference;
    // Generated values differ in every execution, so showing them side by side would mislead.
    if (isInReferences) return [];
    const rows = [...found, ...expected].filter(({ owner }) => typeof owner === 'string');
    const groups = Map.groupBy(
      rows,
      ({ owner, subject, isKey, value }) => `${owner}/${isKey ? (value as Fields).key : subject}`,
    );
    const own = new Set(found);
    const inData = [...groups.values()].flatMap((items) => {
      const here = items.filter((item) => own.has(item));
      const there = items.filter((item) => !own.has(item));
      return items[0]!.isKey ? this.#key(items[0]!) : this.#table(here, there);
    });
    return [...inData, ...this.#laterRead(), ...this.#responses()];
  }

  /** Speaks of all serial orders only if each has a known value, and none has this one. */
  #elsewhere(here: string, nearest: string, valueIn: (serial: Outcome) => string | undefined): string {
    const values = [...new Set(this.#scene.serial.map(valueIn))];
    const isGeneral =
      values.length <= 2 && values.includes(nearest) && !values.includes(here) && !values.includes(undefined);
    return isGeneral && !this.#comparison.label
      ? `${values.join(' or ')} ${inAllOrders(this.#scene)}`
      : `${nearest} ${this.label}`;
  }

  #value(
    name: string,
    here: string,
    there: string,
    valueIn: (serial: Outcome) => string | undefined,
    row = '',
  ): Effect {
    const [own, serial] = contrast(here, there);
    const short = (one: Outcome): string | undefined =>
      own === here && (valueIn(one) ?? '').length <= maxLength ? valueIn(one) : undefined;
    const clause =
      own === serial
        ? undefined
        : `${code(name, this.#redactor)}${row} is ${own}, but ${this.#elsewhere(own, serial, short)}`;
    return { subject: this.#redactor.text(name) + row, here: own, serial, clause };
  }

  #text(name: string, value: Data | undefined): string {
    return valueText(redactedField(name, value, this.#redactor), Infinity);
  }

  /** The difference may have a key on one side only, as with an extra member of a set, so the changes are consulted. */
  #key({ owner, subject, value }: Item): Effect {
    const key = String((value as Fields).key);
    const name = String(this.#redactor.statement({ text: 'GET', parameters: [key] }).parameters[0]);
    const sides = [this.#scene.outcome, this.#comparison.serial];
    const keyOf = ({ before, after }: RowChange) => (after ?? before)!.key;
    const changeIn = ({ changes }: Outcome) => changes.find((change) => change.role === owner && keyOf(change) === key);
    const start = sides.map(changeIn).find((change) => change !== undefined)?.before;
    const rowIn = (one: Outcome): Fields | undefined => (changeIn(one) ? changeIn(one)!.after : start);
    const textIn = (one: Outcome): string => (rowIn(one) ? this.#text(key, rowIn(one)!.value) : 'absent');
    const [here, there] = sides.map(rowIn);
    if (here && there && isSame(here.value, there.value)) {
      const [own, serial] = sides.map((one) => expiryOf(rowIn(one)!, changeIn(one), one)) as [string, string];
      const clause = `${code(name, this.#redactor)} ${own}, but ${serial} ${this.label}`;
      return { subject: name, here: own, serial, clause: own === serial ? undefined : clause };
    }
    const effect = this.#value(name, textIn(sides[0]!), textIn(sides[1]!), textIn);
    // A key with a generated name is absent from every other execution.
    const isSibling = (change: RowChange): boolean =>
      change.before === undefined && change.after !== undefined && itemOfRow(change, change.after).subject === subject;
    const mayBeRenamed = start === undefined && sides.some((one) => !rowIn(one) && one.changes.some(isSibling));
    return mayBeRenamed ? { ...effect, clause: undefined } : effect;
  }

  #table(here: readonly Item[], there: readonly Item[]): Effect[] {
    const item = (here[0] ?? there[0])!;
    const columns = columnsIn(this.#comparison.difference, item.subject);
    const cells = here.slice(0, 10).flatMap((row) => {
      const before = this.#startOf(row, this.#scene.outcome);
      const peers = there.filter((other) => isSame(before, this.#startOf(other, this.#comparison.serial)));
      const isCertain = peers.length === 1 && (before !== undefined || here.length === 1);
      return isCertain ? columns.flatMap((column) => this.#cell(row, peers[0]!, before, column)) : [];
    });
    if (cells.length > 0) return cells;
    const own = this.#rows(here);
    const serial = this.#rows(there);
    const count = this.#count(item);
    if (count === undefined)
      return [{ subject: this.#redactor.text(item.subject), here: own, serial, clause: undefined }];
    if (there.length === 0) return [{ ...count, here: `${count.here}; extra: ${own}` }];
    return [here.length === 0 ? { ...count, here: `${count.here}; missing: ${serial}` } : count];
  }

  /** The row before the requests, which identifies it in every outcome. */
  #startOf({ value, isNew, subject }: Item, { changes }: Outcome): Fields | undefined {
    if (isNew) return undefined;
    return changes.find(({ table, after }) => table === subject && isSame(after, value))?.before ?? (value as Fields);
  }

  #cell({ subject, owner, value }: Item, peer: Item, start: Fields | undefined, column: string): Effect[] {
    const here = (value as Fields)[column];
    const there = (peer.value as Fields)[column];
    if (isSame(here, there)) return [];
    const valueIn = ({ changes }: Outcome): string | undefined => {
      const change = changes.find(
        ({ role, table, before }) => role === owner && table === subject && isSame(before, start),
      );
      const row = start && (change ? change.after : start);
      return row && this.#text(column, row[column]);
    };
    const isAlone = [this.#scene.outcome, this.#comparison.serial].every(
      ({ changes }) => changes.filter(({ table }) => table === subject).length <= 1,
    );
    const row = start?.id === undefined || isAlone ? '' : ` (id ${shortened(this.#text('id', start.id), 14)})`;
    return [this.#value(`${subject}.${column}`, this.#text(column, here), this.#text(column, there), valueIn, row)];
  }

  #count({ subject, owner }: Item): Effect | undefined {
    const changesIn = ({ changes }: Outcome) =>
      changes.filter(({ role, table }) => role === owner && table === subject);
    const sides = [this.#scene.outcome, this.#comparison.serial];
    const isCall = sides.flatMap(changesIn).some(({ call }) => call !== undefined);
    for (const [absent, noun] of [
      ['before', 'new row'],
      ['after', 'deleted row'],
    ] as const) {
      const countIn = (one: Outcome): number => changesIn(one).filter((change) => change[absent] === undefined).length;
      const [here, there] = sides.map(countIn) as [number, number];
      if (here === there) continue;
      const word = isCall ? times : (count: number) => `${count || 'none'}`;
      const elsewhere = this.#elsewhere(word(here), word(there), (one) => word(countIn(one)));
      const what = isCall
        ? here === 0
          ? 'is never made'
          : `is made ${times(here)}`
        : `has ${here === 0 ? `no ${noun}` : counted(here, noun)}`;
      return {
        subject: this.#redactor.text(subject),
        here: counted(here, isCall ? 'call' : noun),
        serial: counted(there, isCall ? 'call' : noun),
        clause: `${isCall ? 'the outside call ' : ''}${code(subject, this.#redactor)} ${what}, but ${elsewhere}`,
      };
    }
    return undefined;
  }

  #rows(items: readonly Item[]): string {
    const texts = items.slice(0, 3).map(({ value }) => {
      const cells = Object.entries(value as Fields);
      const chosen = cells.filter(([column]) => this.#columns.has(column));
      return (chosen.length > 0 ? chosen : cells)
        .map(([column, cell]) => `${this.#redactor.text(column)}=${this.#text(column, cell)}`)
        .join(', ');
    });
    return shortened(texts.join('; ') + (items.length > 3 ? '; …' : ''), maxLength) || 'no equal row';
  }

  #laterRead(): Effect[] {
    const { inLaterReads } = this.#comparison;
    const here = inLaterReads?.found[0];
    const there = inLaterReads?.expected.find(({ owner }) => owner === here?.owner);
    if (here === undefined || there === undefined) return [];
    const subject = `a later ${this.#scene.outcome.later!.responses[here.owner as number]!.request}`;
    const [own, serial] = this.#answers(here, there, inLaterReads!);
    return [
      {
        subject,
        here: own,
        serial,
        clause: own === serial ? undefined : `${subject} gets ${own}, but ${serial} after a serial order`,
      },
    ];
  }

  #responses(): Effect[] {
    const { difference } = this.#comparison;
    const { outcome, serial: all } = this.#scene;
    const winners = ({ responses }: Outcome): number => responses.filter((one) => one?.kind === 'ok').length;
    const isDouble = outcome.responses.length === 2 && winners(outcome) === 2 && all.every((one) => winners(one) === 1);
    const differing = new Set([...difference.found, ...difference.expected].map(({ owner }) => owner));
    return outcome.responses.flatMap((here, at) => {
      const there = this.#comparison.serial.responses[at];
      if (!differing.has(at) || !here || !there) return [];
      const [own, serial] = this.#answers(itemOfResponse(here, at), itemOfResponse(there, at), difference);
      const actor = actorOf(this.#scene, at);
      const clause = isDouble
        ? `both requests succeed, but only one does ${inAllOrders(this.#scene)}`
        : `${actor} gets ${own}, but ${serial} ${this.label}`;
      return [{ subject: `response to ${actor}`, here: own, serial, clause: own === serial ? undefined : clause }];
    });
  }

  #answers(here: Item, there: Item, { fields }: Difference): [here: string, there: string] {
    const [own, other] = [here, there].map(({ value }) => value as unknown as RaceResponse);
    const names = new Set(own!.status === other!.status ? fields.map((field) => field.split('.')[1]) : []);
    const textOf = (response: RaceResponse): string => {
      const cells = Object.entries(isFields(response.body) ? response.body : {}).filter(([name]) => names.has(name));
      return (
        cells.map(([name, value]) => `${this.#redactor.text(name)}=${this.#text(name, value)}`).join(', ') ||
        responseText(response, this.#redactor)
      );
    };
    return contrast(textOf(own!), textOf(other!));
  }
}
