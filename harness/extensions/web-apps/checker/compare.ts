/**
 * Compares two outcomes up to a consistent renaming of generated values. That is graph isomorphism, which colour
 * refinement decides here. It never separates equal outcomes, and confuses only regular structures, such as one cycle of
 * six otherwise equal rows and two cycles of three.
 */
import type { GeneratedValues } from './generated.ts';
import { type Ignored, type Item, itemOfResponse, itemOfRow, type Part, partsOf } from './items.ts';
import type { Fields, Outcome, RowChange } from './outcome.ts';
import { Tokenizer } from './tokens.ts';
import type { Tolerances } from './tolerances.ts';

export interface Difference {
  /** Only in the first outcome. */
  readonly found: readonly Item[];
  /** Only in the second. */
  readonly expected: readonly Item[];
  /** The values are the same, but refer to each other differently. */
  readonly isInReferences: boolean;
  /** The columns that differ, or the tables if their numbers of rows do. Without responses. */
  readonly places: readonly string[];
  /** The locations in responses that differ. */
  readonly fields: readonly string[];
}

export interface Comparison {
  readonly generated: GeneratedValues;
  readonly ignored: Ignored;
  readonly tolerances: Tolerances;
  /** The requests whose responses are compared. */
  readonly requests: readonly number[];
  /** Locations whose values are left out. `expiryOf` gives that of an expiry. */
  readonly uncompared: ReadonlySet<string>;
  readonly withoutQueueOrder?: boolean;
  /** Leaves out Redis keys with an expiry: those that the first outcome lacks, or all. */
  readonly withoutExpiring?: 'missing' | 'all';
}

interface Fact {
  readonly item: Item;
  /** By path: the value, without generated words and times. */
  readonly cells: ReadonlyMap<string, string>;
  readonly part: Part;
  readonly lifetimeMs: number | undefined;
  readonly variables: readonly (string | Part)[];
  readonly times: readonly number[];
  colour: string;
}

type Sides = readonly [readonly Fact[], readonly Fact[]];

/** Times may be rounded to seconds. */
const slackMs = 1000;
const maxRounds = 20;

export const isExpiring = ({ isKey, value }: Item): boolean => isKey === true && (value as Fields).expires === true;

export const expiryOf = (subject: string): string => `the expiry of ${subject}`;

type Match = (found: Fact, expected: Fact) => boolean;

/** Two times are equal if they are the same, or equally far from their executions. */
function timeMatcher(found: Outcome, expected: Outcome, tolerances: Tolerances): Match {
  const shiftMs = found.startMs - expected.startMs;
  const isNear = (differenceMs: number): boolean =>
    differenceMs >= expected.startMs - expected.endMs - slackMs &&
    differenceMs <= found.endMs - found.startMs + slackMs;
  const isSameTime = (a: number, b: number): boolean => a === b || isNear(a - b - shiftMs);
  // An expiry that is computed from the remaining time is never exactly the same.
  const isSameExpiry = (a: number | undefined, b: number | undefined): boolean =>
    a === undefined || b === undefined || isNear(a - b + shiftMs) || (tolerances.has('clock') && isNear(a - b));
  return (a, b) => a.times.every((ms, at) => isSameTime(ms, b.times[at]!)) && isSameExpiry(a.lifetimeMs, b.lifetimeMs);
}

/** Undefined if they are equal. */
export function compare(found: Outcome, expected: Outcome, how: Comparison): Difference | undefined {
  const isSameTime = timeMatcher(found, expected, how.tolerances);
  let sides: Sides = [factsOf(found, expected, how), factsOf(expected, found, how)];
  if (how.withoutExpiring === 'missing' && how.tolerances.has('cache')) {
    const [extra, lacking] = unmatched(sides, isSameTime).map((facts) => facts.map(({ item }) => item));
    const missing = new Set(
      lacking!.filter((key) => isExpiring(key) && !extra!.some(({ subject }) => subject === key.subject)),
    );
    sides = [sides[0], sides[1].filter(({ item }) => !missing.has(item))];
  }
  for (let round = 0, colours = 0; round < maxRounds; round++) {
    const rest = unmatched(sides, isSameTime);
    if (rest.some(({ length }) => length > 0)) {
      const [first, second] = rest.map((facts) => [...new Set(facts.map(({ item }) => item))]);
      return {
        found: first!,
        expected: second!,
        isInReferences: round > 0,
        places: placesOf(rest),
        fields: fieldsOf(rest),
      };
    }
    const refined = refine(sides);
    if (refined === colours) break;
    colours = refined;
  }
  return undefined;
}

/** A row that only the other outcome changed still has its old value in this one. */
function rowsOf({ changes: own, startMs }: Outcome, { changes: other }: Outcome): Item[] {
  const keyOf = ({ role, table, before }: RowChange): string => JSON.stringify([role, table, before]);
  const changed = Map.groupBy(own, keyOf);
  const untouched = other.filter((change) => change.before && changed.get(keyOf(change))?.pop() === undefined);
  const itemAfter = (change: RowChange): Item => ({
    ...itemOfRow(change, change.after!),
    ...(change.expiresAtMs !== undefined && { lifetimeMs: change.expiresAtMs - startMs }),
  });
  return [
    ...own.filter(({ after }) => after !== undefined).map(itemAfter),
    ...untouched.map((change) => itemOfRow(change, change.before!)),
  ];
}

function factsOf(own: Outcome, other: Outcome, how: Comparison): Fact[] {
  const { generated, ignored, tolerances, requests, uncompared, withoutQueueOrder, withoutExpiring } = how;
  const unordered = withoutQueueOrder ? 'queues' : 'responses';
  const renames = tolerances.has('generated');
  const shiftsTimes = tolerances.has('clock');
  const tokenizer = new Tokenizer(own);
  const responses = requests.flatMap((at) => (own.responses[at] ? [itemOfResponse(own.responses[at], at)] : []));
  const rows = rowsOf(own, other).filter((row) => withoutExpiring !== 'all' || !isExpiring(row));
  return [...rows, ...responses]
    .flatMap((item) => partsOf(item, ignored, tolerances.has('list-order') ? unordered : 'none'))
    .map((part) => {
      const { item, parent, leaves } = part;
      const variables: (string | Part)[] = parent === undefined ? [part] : [part, parent];
      const times: number[] = [];
      const cells = new Map<string, string>();
      for (const { path, location, value } of leaves.filter(({ location }) => !uncompared.has(location))) {
        if (value === null || typeof value === 'boolean') {
          cells.set(path, `\0${value}`);
          continue;
        }
        let cell = '';
        for (const { kind, text, ms } of tokenizer.tokensOf(String(value))) {
          const isNewId = generated.isPreliminary && !own.idsMayCoincide && text.length > 4 && tokenizer.ids.has(text);
          const isVariable = renames && kind === 'word' && (isNewId || generated.has(location, text));
          const isTime = shiftsTimes && kind === 'time' && (text.includes(':') || generated.clocks.has(location));
          const mayCoincide = generated.recurring.has(location) || (own.idsMayCoincide && /^\d+$/.test(text));
          if (isVariable && !(mayCoincide && tolerances.has('coincidence'))) variables.push(text);
          if (isVariable) cell += generated.fixedPartOf(location, text);
          if (isTime) times.push(ms!);
          cell += isVariable || isTime ? `\0${kind}` : generated.withoutDrift(location, text);
        }
        cells.set(path, cell);
      }
      const colour = JSON.stringify([item.owner, item.isKey || item.subject, part.path, [...cells]]);
      const hasExpiry = item.lifetimeMs !== undefined && !uncompared.has(expiryOf(item.subject));
      const lifetimeMs = hasExpiry && !ignored.has(item, '.expires') ? item.lifetimeMs : undefined;
      return { item, part, lifetimeMs, cells, variables, times, colour };
    });
}

function unmatched([found, expected]: Sides, isSameTime: Match): Sides {
  /** Each group is reversed, so that its usual match is removed from its end. */
  function pair([facts, others]: Sides, keyOf: (fact: Fact) => string): Sides {
    const open = Map.groupBy(others.toReversed(), keyOf);
    const paired = new Set<Fact>();
    for (const fact of facts) {
      const group = open.get(keyOf(fact)) ?? [];
      const at = group.findLastIndex((other) => isSameTime(fact, other));
      if (at >= 0) paired.add(fact).add(group.splice(at, 1)[0]!);
    }
    const isOpen = (fact: Fact): boolean => !paired.has(fact);
    return [facts.filter(isOpen), others.filter(isOpen)];
  }
  const ordered: Sides = [inMatchingOrder(found, expected), inMatchingOrder(expected, found)];
  const withOtherTimes = pair(ordered, ({ colour, times }) => `${colour} ${times}`);
  return pair(withOtherTimes, ({ colour }) => colour);
}

/** Of equal rows, the one that is left over should be the one that belongs to a row without any counterpart. */
function inMatchingOrder(facts: readonly Fact[], others: readonly Fact[]): Fact[] {
  const colours = new Set(others.map(({ colour }) => colour));
  const suspect = new Set(facts.flatMap(({ colour, variables }) => (colours.has(colour) ? [] : variables)));
  const rank = ({ variables }: Fact): number => Number(variables.some((one) => suspect.has(one)));
  return facts.toSorted((a, b) => rank(a) - rank(b) || (a.times[0] ?? 0) - (b.times[0] ?? 0));
}

/** Adds to each fact's colour where else its variables occur. Returns the number of colours. */
function refine(sides: Sides): number {
  const names = new Map<string, number>();
  const colours = new Map<string, number>();
  const intern = (known: Map<string, number>, text: string): number =>
    known.get(text) ?? known.set(text, known.size).size - 1;
  for (const facts of sides) {
    const uses = facts.flatMap(({ variables, colour }) =>
      variables.map((variable, at) => ({ variable, use: `${intern(names, colour)}:${at}` })),
    );
    const signatures = new Map<string | Part, number>();
    for (const [variable, own] of Map.groupBy(uses, ({ variable }) => variable))
      signatures.set(
        variable,
        intern(
          names,
          own
            .map(({ use }) => use)
            .sort()
            .join(),
        ),
      );
    for (const fact of facts) {
      const lastUses = new Map(fact.variables.map((one, at) => [one, at]));
      const neighbours = fact.variables.map((one) => `${signatures.get(one)}@${lastUses.get(one)}`);
      fact.colour = `#${intern(colours, `${intern(names, fact.colour)} ${neighbours}`)}`;
    }
  }
  return colours.size;
}

function placesOf(sides: Sides): string[] {
  const rows = sides.flat().filter(({ item }) => typeof item.owner === 'string');
  const places = Array.from(
    Map.groupBy(rows, ({ item }) => item.subject),
    ([subject, facts]) => {
      const [first, second] = sides.map((side) => side.filter(({ item }) => item.subject === subject));
      if (first!.length !== second!.length || facts[0]!.item.isKey) return [subject];
      const valuesAt = (path: string, side: readonly Fact[]): string =>
        side
          .map(({ cells }) => cells.get(path))
          .sort()
          .join();
      const paths = [...new Set(facts.flatMap(({ cells }) => [...cells.keys()]))];
      const differing = paths.filter((path) => valuesAt(path, first!) !== valuesAt(path, second!));
      return differing.length === 0
        ? [subject]
        : differing.map((path) => subject + (/^\.[^.[]*/.exec(path)?.[0] ?? ''));
    },
  );
  return [...new Set(places.flat())].sort();
}

function fieldsOf(sides: Sides): string[] {
  /** By location and value: how much more often the first side has it. */
  const surplus = new Map<string, Map<string | undefined, number>>();
  for (const [at, side] of sides.entries())
    for (const { part, cells } of side.filter(({ item }) => typeof item.owner === 'number'))
      for (const { location, path } of part.leaves) {
        const counts = surplus.get(location) ?? new Map<string | undefined, number>();
        const cell = cells.get(path);
        surplus.set(location, counts.set(cell, (counts.get(cell) ?? 0) + (at === 0 ? 1 : -1)));
      }
  return [...surplus].flatMap(([location, counts]) => ([...counts.values()].some(Boolean) ? [location] : []));
}
