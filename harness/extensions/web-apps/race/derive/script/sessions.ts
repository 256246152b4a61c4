/** Finds where the credentials of a recorded request came from, and those of another user. */

import type { Json } from '../../../../../../system-under-test/contract/json.ts';
import type { NamedRow } from '../../../../../../system-under-test/contract/role-state.ts';
import { isSecretName } from '../../../../../../system-under-test/define/setup/secret-names.ts';
import { defined } from '../../../../../support/defined.ts';
import { isSafeMethod, type RecordedExchange } from '../record/recording.ts';
import { minTokenLength } from './carried-values.ts';

interface Issue {
  readonly exchange: RecordedExchange;
  /** The request's method and path, and the cookie or the field. */
  readonly place: string;
  readonly value: string;
}

const maxDepth = 4;

/** The values of its cookies and of its headers with a secret name. */
export function credentialsOf({ request: { headers = {} } }: RecordedExchange): [header: string, value: string][] {
  return Object.entries(headers).flatMap(([name, text]) => {
    const values = name === 'cookie' ? (text.match(/(?<==)[^;]+/g) ?? []) : [text.replace(/^\w+ /, '')];
    const secret = isSecretName(name) ? values.filter(({ length }) => length >= minTokenLength) : [];
    return secret.map((value): [string, string] => [name, value]);
  });
}

function textsIn(value: Json | undefined, path: string, depth = 0): [path: string, text: string][] {
  if (typeof value === 'string') return [[path, value]];
  if (depth === maxDepth || Array.isArray(value)) return [];
  return Object.entries(value ?? {}).flatMap(([field, inner]) => textsIn(inner, `${path}.${field}`, depth + 1));
}

function issuesOf(exchange: RecordedExchange): Issue[] {
  const { request, response } = exchange;
  const cookies = [response.headers?.['set-cookie'] ?? []].flat().map((line) => line.split(/=([^;]*)/));
  return [...cookies, ...textsIn(response.body, '')]
    .filter(([, value = '']) => value.length >= minTokenLength && !/\s/.test(value))
    .map(([name, value]) => ({ exchange, place: `${request.method} ${request.path} ${name}`, value: value! }));
}

export class Sessions {
  readonly #exchanges: readonly RecordedExchange[];
  readonly #indexes: ReadonlyMap<RecordedExchange, number>;
  readonly #byValue: ReadonlyMap<string, readonly Issue[]>;
  readonly #byPlace: ReadonlyMap<string, readonly Issue[]>;

  constructor(exchanges: readonly RecordedExchange[]) {
    const issues = exchanges.filter(({ response }) => response.status < 400).flatMap(issuesOf);
    this.#exchanges = exchanges;
    this.#indexes = new Map(exchanges.map((exchange, at) => [exchange, at]));
    this.#byValue = Map.groupBy(issues, ({ value }) => value);
    this.#byPlace = Map.groupBy(issues, ({ place }) => place);
  }

  /** The requests that issued its credentials, and theirs, in their recorded order. */
  issuersOf(exchange: RecordedExchange): RecordedExchange[] {
    const all = new Set([exchange]);
    for (const one of all)
      for (const [, value] of credentialsOf(one)) all.add(this.#byValue.get(value)?.[0]?.exchange ?? one);
    const end = this.#indexOf(exchange);
    return [...all].filter((one) => this.#indexOf(one) < end).sort((a, b) => this.#indexOf(a) - this.#indexOf(b));
  }

  /** From the first up to the second, without that. */
  between(first: RecordedExchange, end: RecordedExchange): RecordedExchange[] {
    return this.#exchanges.slice(this.#indexOf(first), this.#indexOf(end));
  }

  /**
   * The same request with credentials that the same route issued to someone else, or that are stored beside its own in
   * one of `tables`, or that another request sent. `mayExist` rules out the users of other tests.
   */
  asAnotherUser(
    exchange: RecordedExchange,
    mayExist: (other: RecordedExchange) => boolean = () => true,
    tables: readonly (readonly NamedRow[])[] = [],
  ): RecordedExchange | undefined {
    const { request } = exchange;
    for (const [header, value] of credentialsOf(exchange).filter(([name]) => !/[cx]srf/.test(name))) {
      const other =
        this.#issuedBeside(value, mayExist) ?? storedBeside(value, tables) ?? this.#sentIn(header, value, mayExist);
      if (other === undefined) continue;
      const headers = { ...request.headers, [header]: request.headers![header]!.replace(value, () => other) };
      return { ...exchange, client: undefined, request: { ...request, headers } };
    }
    return undefined;
  }

  #issuedBeside(value: string, mayExist: (other: RecordedExchange) => boolean): string | undefined {
    const [own] = this.#byValue.get(value) ?? [];
    if (own === undefined || isSafeMethod(own.exchange.request.method)) return undefined;
    const sentBy = ({ exchange: { request } }: Issue): string | undefined =>
      request.text ?? JSON.stringify(request.body) ?? request.headers?.authorization;
    const isOther = (one: Issue): boolean => sentBy(one) === undefined || sentBy(one) !== sentBy(own);
    return defined(this.#byPlace.get(own.place), 'each session is indexed by its place').find(
      (one) => one.value !== value && isOther(one) && mayExist(one.exchange),
    )?.value;
  }

  /** For credentials that the tests have made themselves, such as signed tokens. */
  #sentIn(header: string, value: string, mayExist: (other: RecordedExchange) => boolean): string | undefined {
    if (header === 'cookie' || this.#byValue.has(value)) return undefined;
    for (const one of this.#exchanges) {
      const other = one.request.headers?.[header]?.replace(/^\w+ /, '') ?? value;
      if (other !== value && !this.#byValue.has(other) && one.response.status < 400 && mayExist(one)) return other;
    }
    return undefined;
  }

  /** A request as another user comes after all recorded ones. */
  #indexOf(exchange: RecordedExchange): number {
    return this.#indexes.get(exchange) ?? this.#exchanges.length;
  }
}

function storedBeside(value: string, tables: readonly (readonly NamedRow[])[]): string | undefined {
  for (const rows of tables) {
    const [column] = rows.flatMap((row) => Object.keys(row).filter((name) => row[name] === value));
    const other = column && rows.find((row) => row[column] && row[column] !== value);
    if (other) return String(other[column]);
  }
  return undefined;
}
