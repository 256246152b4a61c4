/**
 * Compares the writes of a recording and of its replay with those that the races executed. Other code guesses which
 * request a write belongs to, how long to wait for it, and which races are worth running. A wrong guess leaves a gap here.
 */

import { formatList } from '../../../../../diagnosis/grammar.ts';
import { Ignored } from '../../../checker/items.ts';
import { mistakenStatuses } from '../../search/serial-orders.ts';
import type { SurveyedRequest } from '../replay/survey.ts';
import { includesWrite } from '../replay/writes.ts';

export interface Gap {
  /** Undefined if the sender is unknown. */
  readonly route: string | undefined;
  readonly why: string;
}

interface Balance {
  readonly gaps: Gap[];
  readonly notes: string[];
  /** The patterns in `ignore` that have excused a write. */
  readonly ignored: string[];
}

type Replayed = Pick<SurveyedRequest, 'route' | 'status' | 'written' | 'isPreparation' | 'failure'>;

/** A race refuses a request that fails, or that looks mistaken, in each of its serial orders. */
export const isRaceable = (status: number): boolean => status < 500 && !mistakenStatuses.includes(status);

export const unracedAdvice = `a write that no race executed may come long after its response, or only once; have the test wait for it, raise the system's 'silence', or list its table or key in --ignore`;

/** Sets of writes, by route. */
class Writes<Route> extends Map<Route, Set<string>> {
  add(route: Route, writes: Iterable<string>): void {
    for (const write of writes) this.set(route, (this.get(route) ?? new Set<string>()).add(write));
  }

  get all(): Set<string> {
    return new Set([...this.values()].flatMap((writes) => [...writes]));
  }
}

export class WriteLedger {
  readonly #expected = new Writes<string>();
  readonly #seen = new Writes<string | undefined>();
  /** Those of requests that cannot be raced. */
  readonly #refused = new Writes<string | undefined>();
  readonly #raced = new Writes<string | undefined>();
  readonly #background = new Set<string>();
  readonly #ignore: readonly string[];
  readonly #redact: (write: string) => string;

  constructor(ignore: readonly string[], redact: (write: string) => string) {
    this.#ignore = ignore;
    this.#redact = redact;
  }

  /** The races of the route must execute these writes of the request and its jobs. */
  addRequest(route: string, status: number, writes: Iterable<string>): void {
    (isRaceable(status) ? this.#expected : this.#refused).add(route, writes);
  }

  addReplay(script: readonly Replayed[]): void {
    for (const { route, status, written, isPreparation, failure } of script)
      if (status !== undefined && failure === undefined && !isPreparation) this.addRequest(route, status, written);
  }

  /** Its sender is at most a guess, so it may be the write of any replayed request. */
  addSeen(write: string, likelyRoute?: string): void {
    this.#seen.add(likelyRoute, [write]);
  }

  /** A hook saw it outside any request. */
  addBackground(write: string): void {
    this.#background.add(write);
  }

  addRaced(route: string, writes: Iterable<string>): void {
    this.#raced.add(route, writes);
  }

  balance(): Balance {
    const ignored = new Ignored(this.#ignore);
    const without = (writes: Iterable<string>, done: Iterable<string> = []): string[] =>
      [...writes].filter((write) => !includesWrite(done, write) && !isIgnored(write, ignored));
    const listed = (writes: readonly string[]): string => formatList(writes.map(this.#redact));
    const raced = this.#raced.all;
    // Only the write of a replayed request gets a race with itself. A pair that happens to execute it is not enough.
    const explained = this.#expected.all;
    const missing = new Writes<string | undefined>();
    for (const [route, writes] of this.#expected) missing.add(route, without(writes, this.#raced.get(route)));
    for (const [route, writes] of this.#seen)
      missing.add(route, without(writes, [...explained, ...(this.#refused.get(route) ?? [])]));
    const gaps = Array.from(missing, ([route, writes]) => ({
      route,
      why: `no race executed ${route === undefined ? "the application's" : 'its'} ${listed([...writes])}`,
    }));
    const notes = [...this.#refused].flatMap(([route, writes]) => {
      const own = without(writes, this.#raced.get(route));
      return own.length === 0 ? [] : [`not explored: ${listed(own)}, which ${route} sent only when it failed`];
    });
    const background = without(this.#background, raced);
    if (background.length > 0) notes.push(`not explored: background work outside any request, ${listed(background)}`);
    return { gaps, notes, ignored: this.#ignore.filter((pattern) => !ignored.unused.includes(pattern)) };
  }
}

function isIgnored(write: string, ignored: Ignored): boolean {
  const place = write.slice(write.indexOf(' ') + 1);
  const table = place.split('.')[0]!;
  return [place, table, write].some((subject) => ignored.has({ subject, owner: '', value: null }, ''));
}
