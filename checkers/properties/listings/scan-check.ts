import type { Budget } from '../../framework/budget.ts';
import type { Violations } from '../../framework/violations.ts';
import type { History } from '../../history/history.ts';
import { canonical } from '../../history/tables/values.ts';
import { firstIndex } from '../common/first-index.ts';
import { ExistingKeys } from './existing-keys.ts';
import { type Change, KeyStates, type Span } from './key-states.ts';
import type { Entry, ListingHistory, Page, Scan } from './scans.ts';

interface Anomaly {
  readonly kind: string;
  readonly key: string;
  readonly page: Page;
  readonly why: string;
  /** Computed only for the anomalies that are explained. It must not use the budget, which may have run out. */
  readonly causes?: () => readonly (Pick<Change, 'op'> | undefined)[];
}

const neverWritten = new KeyStates([]);

const precedes = ({ order }: Scan, a: string, b: string): boolean => (order === 'descending' ? a > b : a < b);

/** Stores sort by UTF-8 or by UTF-16, which differ where a surrogate meets a character from U+E000. */
function dependsOnEncoding(a: string, b: string): boolean {
  let at = 0;
  while (at < a.length && a[at] === b[at]) at++;
  const units = [a.charCodeAt(at), b.charCodeAt(at)];
  return Math.min(...units) >= 0xd800 && Math.min(...units) < 0xe000 && Math.max(...units) >= 0xe000;
}

/** Checks one scan at a time against the writes of a history, and finds its first anomaly of each kind. */
export class ScanCheck {
  readonly #history: History;
  readonly #failed: ListingHistory['failed'];
  readonly #found: { readonly scan: Scan; readonly anomaly: Anomaly }[] = [];
  readonly #budget: Budget;
  readonly #states: ReadonlyMap<string, KeyStates>;
  readonly #sortedKeys: readonly string[];
  readonly #existing: ExistingKeys;

  constructor(history: History, { changes, failed }: ListingHistory, budget: Budget) {
    this.#history = history;
    this.#failed = failed;
    this.#budget = budget;
    this.#states = new Map(Array.from(changes, ([key, ofKey]) => [key, new KeyStates(ofKey)]));
    this.#sortedKeys = [...changes.keys()].sort();
    this.#existing = new ExistingKeys(this.#sortedKeys.map((key) => this.#statesOf(key)));
  }

  /** Returns how many keys had to appear, if the scan reached its end, and otherwise 0. */
  run(scan: Scan): number {
    const [first] = scan.pages;
    const last = scan.pages.at(-1);
    if (first === undefined || last === undefined) return 0;
    const windowTo = ({ op }: Page): Span => ({
      from: Number(this.#history.invokedAt[first.op]),
      until: Number(this.#history.completedAt[op]),
    });
    const covered = this.#keysCoveredBy(scan, scan.pages, windowTo(last));
    const lasting = covered.filter((key) => this.#statesOf(key).absentIn(windowTo(last)).length === 0);
    const anomalies = this.#wrongEntries(scan, windowTo, new Set(lasting));
    // The last key of an unfinished scan shows how far it got only if its keys are in place.
    const isExtentKnown =
      last.cursor === null || !anomalies.some(({ kind }) => ['outside', 'unordered'].includes(kind));
    const missing = isExtentKnown ? this.#missingKey(scan, lasting, windowTo(last), last) : undefined;
    const further = missing ?? (anomalies.length === 0 ? this.#tornSnapshot(scan, windowTo) : undefined);
    for (const anomaly of further === undefined ? anomalies : [...anomalies, further])
      this.#found.push({ scan, anomaly });
    return last.cursor === null ? lasting.length : 0;
  }

  /** Reports the anomalies of all scans in the order in which clients saw them, so that the examples are the first. */
  report(violations: Violations): void {
    const seenAt = ({ page }: Anomaly): number => Number(this.#history.completedAt[page.op]);
    for (const { scan, anomaly } of this.#found.toSorted((a, b) => seenAt(a.anomaly) - seenAt(b.anomaly)))
      violations.add(anomaly.kind, anomaly.page.op, () => ({
        why: `a scan of ${scan.name} ${anomaly.why}`,
        operations: [...(anomaly.causes?.() ?? []), ...scan.pages].flatMap((one) => one?.op ?? []),
        fields: { name: anomaly.key },
      }));
  }

  #statesOf(key: string): KeyStates {
    this.#budget.step();
    return this.#states.get(key) ?? neverWritten;
  }

  /**
   * The written keys that these consecutive pages must have looked at. A key between two pages belongs to neither,
   * because a cursor can point anywhere between them. A key that can have been absent throughout `window` may be left out.
   */
  #keysCoveredBy(scan: Scan, pages: readonly Page[], window: Span): string[] {
    const isFromStart = pages[0] === scan.pages[0];
    const isToEnd = pages.at(-1)?.cursor === null;
    const keys = pages.flatMap(({ entries }) => entries.map(({ key }) => key));
    const isWhole = isFromStart && isToEnd;
    if (!isWhole && (scan.order === 'any' || keys.length === 0)) return [];
    const ends = [isFromStart ? undefined : keys[0], isToEnd ? undefined : keys.at(-1)];
    const [low = scan.lowest, high] = scan.order === 'descending' ? ends.toReversed() : ends;
    const isBeyond = (key: string): boolean => !scan.includes(key) || (high !== undefined && key > high);
    const lowest = low > scan.lowest ? low : scan.lowest;
    const from = firstIndex(this.#sortedKeys, (key) => key >= lowest);
    const to = firstIndex(this.#sortedKeys, (key) => key >= lowest && isBeyond(key));
    const existing = this.#existing.during(window, (to - from) / 2);
    if (existing === undefined) return this.#sortedKeys.slice(from, to);
    return existing.filter((rank) => rank >= from && rank < to).map((rank) => this.#sortedKeys[rank]!);
  }

  #wrongEntries(scan: Scan, windowTo: (page: Page) => Span, lasting: ReadonlySet<string>): Anomaly[] {
    const firstOfKind = new Map<string, Anomaly>();
    const seen = new Set<string>();
    let previous: string | undefined;
    const anomalyOf = (entry: Entry, page: Page): Anomaly | undefined => {
      const { key } = entry;
      const causes = (): Change[] => this.#changesBefore(scan, page, 'creations');
      const anomaly = (kind: string, why: string): Anomaly => ({ kind, key, page, why: `returned ${key}${why}` });
      if (!scan.includes(key)) return anomaly('outside', ', which is outside that range');
      // Without an order, a key that was deleted and created again may have a new place.
      if (seen.has(key) && !scan.mayRepeat && (scan.order !== 'any' || lasting.has(key)))
        return { ...anomaly('repeated', ' twice'), causes };
      if (
        scan.order !== 'any' &&
        previous !== undefined &&
        precedes(scan, key, previous) &&
        !dependsOnEncoding(key, previous)
      )
        return { ...anomaly('unordered', ` after ${previous}, but its order is ${scan.order}`), causes };
      const isPossible = this.#statesOf(key).presentIn(windowTo(page), entry.value).length > 0;
      return isPossible ? undefined : this.#impossibleEntry(entry, page, windowTo(page));
    };
    for (const page of scan.pages)
      for (const entry of page.entries) {
        const anomaly = anomalyOf(entry, page);
        if (anomaly !== undefined && !firstOfKind.has(anomaly.kind)) firstOfKind.set(anomaly.kind, anomaly);
        seen.add(entry.key);
        if (anomaly?.kind !== 'outside') previous = entry.key;
      }
    return [...firstOfKind.values()];
  }

  #impossibleEntry({ key, value }: Entry, page: Page, window: Span): Anomaly {
    const states = this.#statesOf(key);
    const returned = `returned ${key}${value === undefined ? '' : ` with ${canonical(value)}`}`;
    const write = value === undefined ? undefined : states.writeOf(value);
    const last = states.lastBefore(window.from);
    const anomaly = (kind: string, why: string, ...causes: (Change | undefined)[]): Anomaly => ({
      kind,
      key,
      page,
      why: `${returned}, ${why}`,
      causes: () => causes,
    });
    if (value !== undefined && (write === undefined || write.invokedAt > window.until)) {
      const failed = this.#failed.get(key)?.find((change) => canonical(change.value) === canonical(value));
      if (failed !== undefined) return anomaly('aborted', 'but that write had failed', failed);
      return anomaly('phantom', 'which had not been written to it');
    }
    if (last === undefined) return anomaly('phantom', 'which had not been written');
    if (last.value === null) return anomaly('deleted', 'which was deleted before the scan began', write, last);
    return anomaly('stale', `which was overwritten by ${canonical(last.value)} before the scan began`, write, last);
  }

  #missingKey(scan: Scan, lasting: readonly string[], window: Span, last: Page): Anomaly | undefined {
    const listed = new Set(scan.pages.flatMap(({ entries }) => entries.map(({ key }) => key)));
    const key = lasting.find((one) => !listed.has(one));
    if (key === undefined) return undefined;
    const passes = ({ entries }: Page): boolean =>
      entries.some((entry) => scan.includes(entry.key) && precedes(scan, key, entry.key));
    const page = (scan.order === 'any' ? undefined : scan.pages.find(passes)) ?? last;
    const causes = (): (Change | undefined)[] => [
      this.#states.get(key)?.lastBefore(window.from),
      this.#failed.get(key)?.findLast(({ value, invokedAt }) => value === null && invokedAt < window.until),
      ...this.#changesBefore(scan, page, 'deletions'),
    ];
    return { kind: 'missing', key, page, why: `missed ${key}, which existed throughout`, causes };
  }

  /**
   * The changes of the range since the previous page, which are what usually misleads a cursor. Those that moved the keys
   * behind it come first: deletions make it skip a key, and creations make it repeat one.
   */
  #changesBefore(scan: Scan, page: Page, wanted: 'creations' | 'deletions'): Change[] {
    const previous = scan.pages[scan.pages.indexOf(page) - 1];
    if (previous === undefined) return [];
    const { invokedAt, completedAt } = this.#history;
    const gap = { from: Number(invokedAt[previous.op]), until: Number(completedAt[page.op]) };
    const reached = previous.entries.at(-1)?.key;
    const changes = [...this.#states].flatMap(([key, states]) => {
      if (!scan.includes(key)) return [];
      const isPassed = reached !== undefined && !precedes(scan, reached, key);
      return states.during(gap).map((change) => {
        const existed = (states.lastBefore(change.invokedAt)?.value ?? null) !== null;
        const isWanted = wanted === 'deletions' ? existed && change.value === null : !existed && change.value !== null;
        return { change, priority: Number(isWanted) + Number(isWanted && isPassed) };
      });
    });
    const definite = changes.filter(({ change }) => change.completedAt !== Infinity);
    const highest = definite.reduce((max, { priority }) => Math.max(max, priority), 0);
    return definite.flatMap(({ change, priority }) => (priority === highest ? [change] : [])).slice(0, 2);
  }

  #tornSnapshot(scan: Scan, windowTo: (page: Page) => Span): Anomaly | undefined {
    const units = { none: [], page: scan.pages.map((page) => [page]), scan: [scan.pages] }[scan.snapshot];
    for (const pages of units) {
      const page = pages.at(-1);
      if (page === undefined) continue;
      const window = windowTo(page);
      const shown = new Map(pages.flatMap(({ entries }) => entries.map((entry) => [entry.key, entry])));
      const spansOf = (key: string, span: Span): Span[] => {
        const entry = shown.get(key);
        const states = this.#statesOf(key);
        return entry === undefined ? states.absentIn(span) : states.presentIn(span, entry.value);
      };
      let moments = [window];
      /** The keys that rule out some moment. */
      const limiting: string[] = [];
      for (const key of new Set([...shown.keys(), ...this.#keysCoveredBy(scan, pages, window)])) {
        const left = moments.flatMap((span) => spansOf(key, span));
        if (lengthOf(left) < lengthOf(moments)) limiting.push(key);
        moments = left;
        if (moments.length === 0) break;
      }
      const key = limiting.at(-1);
      if (moments.length > 0 || key === undefined) continue;
      const contradicts = (other: string): boolean =>
        spansOf(other, window).every((span) => spansOf(key, span).length === 0);
      const partner = limiting.slice(0, -1).find(contradicts);
      const keys = partner === undefined ? limiting : [partner, key];
      const describe = (one: string): string => {
        const entry = shown.get(one);
        if (entry === undefined) return `no ${one}`;
        return entry.value === undefined ? one : `${one} with ${canonical(entry.value)}`;
      };
      const why = `returned ${keys.map(describe).join(' and ')}, which no single moment explains, although each ${scan.snapshot} is a snapshot`;
      const causes = (): Change[] => keys.flatMap((one) => this.#states.get(one)?.during(window).slice(-2) ?? []);
      return { kind: 'torn', key, page, why, causes };
    }
    return undefined;
  }
}

const lengthOf = (spans: readonly Span[]): number => spans.reduce((sum, { from, until }) => sum + until - from, 0);
