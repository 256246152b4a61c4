/** Ways to damage a history, as a mistake in a client or a converter would. They know nothing about any checker. */
import { isDeepStrictEqual } from 'node:util';
import type { HistoryEvent, Value } from '../../../checkers/history/operation.ts';
import type { Random } from '../linearizability/random.ts';

export interface Damage {
  readonly kind: 'misspelled' | 'retyped' | 'failed';
  readonly description: string;
  readonly events: readonly HistoryEvent[];
  /** The damage removed the evidence of a read that was not required. */
  readonly isExcused: boolean;
}

/** The invocation, and the completion if there is one. */
type Operation = readonly HistoryEvent[];

/** Starts with `value` or `result`. */
type Path = readonly (string | number)[];

interface Site {
  readonly operation: Operation;
  readonly path: Path;
  readonly content: Value;
  /** The operation's name and the path, without the indexes of lists of records or lists: `fetch value[][0]`. */
  readonly place: string;
}

const isList = (value: Value | undefined): value is readonly Value[] => Array.isArray(value);
const isRecord = (value: Value | undefined): value is Readonly<Record<string, Value>> =>
  typeof value === 'object' && value !== null && !isList(value);
const typeOf = (value: Value): string => (value === null ? 'null' : isList(value) ? 'list' : typeof value);

function operationsOf(events: readonly HistoryEvent[]): Operation[] {
  const open = new Map<HistoryEvent['process'], HistoryEvent[]>();
  return events.flatMap((event) => {
    if (event.type === 'invoke') return [open.set(event.process, [event]).get(event.process)!];
    open.get(event.process)?.push(event);
    return [];
  });
}

function sitesOf(operation: Operation): Site[] {
  const sites: Site[] = [];
  const visit = (content: Value | undefined, path: Path, place: string): void => {
    if (content === undefined) return;
    sites.push({ operation, path, content, place });
    if (isRecord(content)) for (const name in content) visit(content[name], [...path, name], `${place}.${name}`);
    if (!isList(content)) return;
    const isTuple = typeof path.at(-1) === 'number';
    for (const [at, item] of content.entries()) visit(item, [...path, at], `${place}[${isTuple ? at : ''}]`);
  };
  for (const event of operation)
    for (const part of ['value', 'result'] as const) visit(event[part], [part], `${event.f} ${part}`);
  return sites;
}

const microOperations: readonly Value[] = ['r', 'w', 'append', 'send', 'poll'];

const isMicroOperationName = ({ path, content }: Site): boolean =>
  path.length === 3 && typeof path[1] === 'number' && path[2] === 0 && microOperations.includes(content);

const hasName = (site: Site): boolean =>
  isMicroOperationName(site) || (site.path.length > 1 && typeof site.path.at(-1) === 'string');

/** Returns a copy of `root` in which `change` has replaced the record or list that contains the end of the path. */
function edited(root: unknown, path: Path, change: (parent: never, last: never) => unknown): unknown {
  const [step, ...rest] = path as [never, ...Path];
  if (rest.length === 0) return change(root as never, step);
  return withItem(root, step, edited((root as never)[step], rest, change));
}

const withItem = (parent: unknown, step: string | number, item: unknown): unknown =>
  Array.isArray(parent) ? parent.with(step as number, item) : { ...(parent as object), [step]: item };

const retypings = {
  text: (value: Value): Value => (typeof value === 'string' ? { text: value } : JSON.stringify(value)),
  container: (value: Value): Value => (isList(value) ? { items: value } : [value]),
};

/** Draws damaged copies of one history. */
export class Damages {
  private readonly events: readonly HistoryEvent[];
  private readonly operations: readonly Operation[];
  private readonly sites: readonly Site[];
  private readonly suspects: ReadonlySet<number>;
  private readonly random: Random;

  /** `suspects` are the indexes of the invocations that show the violation. They are damaged more often than others. */
  constructor(events: readonly HistoryEvent[], suspects: readonly number[], random: Random) {
    this.events = events;
    this.operations = operationsOf(events);
    this.sites = this.operations.flatMap(sitesOf);
    this.suspects = new Set(suspects);
    this.random = random;
  }

  /** Misspells the name of a field or of a micro-operation. */
  misspelled(): Damage | undefined {
    const site = this.pickSite(this.sites.filter(hasName));
    if (site === undefined) return undefined;
    if (isMicroOperationName(site))
      return this.change('misspelled', site, `"${site.content}" became "${site.content}x"`, {
        applies: ({ content }) => content === site.content,
        change: (step, at) => withItem(step, at, `${site.content}x`),
      });
    return this.change('misspelled', site, `the name became "${site.path.at(-1)}x"`, {
      applies: () => true,
      change: (record, name) =>
        Object.fromEntries(Object.entries(record).map(([key, item]) => [key === name ? `${key}x` : key, item])),
    });
  }

  /** Changes the type of a value, a result or a part of one. `isOpaque` matches the places that accept any type. */
  retyped(isOpaque: (place: string) => boolean): Damage | undefined {
    const site = this.pickSite(this.sites.filter(({ place }) => !isOpaque(place)));
    if (site === undefined) return undefined;
    const retype = this.random.pick(Object.values(retypings));
    const what = `${JSON.stringify(site.content)} became ${JSON.stringify(retype(site.content))}`;
    return this.change('retyped', site, what, {
      applies: ({ content }) => typeOf(content) === typeOf(site.content),
      change: (parent, last) => withItem(parent, last, retype(parent[last])),
    });
  }

  /**
   * Makes one final read fail or time out. It is required unless the same reader got a response to the same request (name,
   * key and argument) later in the final phase. The reader is the node or, without nodes, the process. For a plain `read`,
   * which returns the whole state, an earlier final response also counts.
   */
  failed(): Damage | undefined {
    const reads = this.operations.filter(isFinalRead);
    if (reads.length === 0) return undefined;
    const [invocation, completion] = this.pickOperation(reads, (read) => read) as [HistoryEvent, HistoryEvent];
    const type = this.random.pick(['fail', 'info'] as const);
    const failure = { ...invocation, index: completion.index, time: completion.time, type, error: 'timeout' };
    const events = this.events.map((event) => {
      if (event === completion) return failure;
      const isRetired = type === 'info' && event.process === completion.process && event.index > completion.index;
      return isRetired ? { ...event, process: 900_000 } : event;
    });
    const requestOf = ({ f, key, value, node, process }: HistoryEvent) => [f, key, value, node ?? process];
    const isExcused = this.operations.some(
      ([request, response]) =>
        response !== completion &&
        response?.phase === 'final' &&
        (response.type === 'ok' || response.error === 'empty') &&
        (request!.index > completion.index || request!.f === 'read') &&
        isDeepStrictEqual(requestOf(request!), requestOf(invocation)),
    );
    const description = `the final ${invocation.f} at index ${invocation.index} ended with ${type}`;
    return { kind: 'failed', description, events, isExcused };
  }

  /** Every place is equally likely, however rare its operations are. */
  private pickSite(sites: readonly Site[]): Site | undefined {
    if (sites.length === 0) return undefined;
    const places = [...Map.groupBy(sites, ({ place }) => place).values()];
    return this.pickOperation(this.random.pick(places), ({ operation }) => operation);
  }

  private pickOperation<Item>(items: readonly Item[], operationOf: (item: Item) => Operation): Item {
    const suspects = items.filter((item) => this.suspects.has(operationOf(item)[0]!.index));
    return this.random.pick(suspects.length > 0 && this.random.chance(0.7) ? suspects : items);
  }

  /** Changes the site in its own operation, or its place in all operations. */
  private change(
    kind: Damage['kind'],
    site: Site,
    what: string,
    { applies, change }: { applies: (site: Site) => boolean; change: (parent: never, last: never) => unknown },
  ): Damage {
    const isEverywhere = this.random.chance(0.5);
    const isTarget = (other: Site): boolean =>
      applies(other) && (isEverywhere ? other.place === site.place : isDeepStrictEqual(other.path, site.path));
    const scope = new Set(isEverywhere ? this.events : site.operation);
    const events = this.events.map((event) =>
      (scope.has(event) && event.f === site.operation[0]!.f ? sitesOf([event]) : [])
        .filter(isTarget)
        .reduce((damaged, { path }) => edited(damaged, path, change) as HistoryEvent, event),
    );
    const where = isEverywhere ? 'in all operations' : `at index ${site.operation[0]!.index}`;
    return { kind, description: `${site.place} ${where}: ${what}`, events, isExcused: false };
  }
}

/** A successful final operation that returned more than its argument or an acknowledgement. */
const isFinalRead = ([invocation, completion]: Operation): boolean =>
  completion?.type === 'ok' &&
  completion.phase === 'final' &&
  (isList(completion.result) ||
    (typeof completion.value !== 'boolean' && !isDeepStrictEqual(completion.value, invocation!.value)));
