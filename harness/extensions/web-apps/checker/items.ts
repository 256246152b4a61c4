/** Splits the rows and responses of an outcome into flat records, without what the user ignores. */
import { parseJson } from '../../../../checkers/history/tables/exact-number.ts';
import type { Data, Fields, RaceResponse, RowChange } from './outcome.ts';

/** A row or a response. */
export interface Item {
  /** A table, a family of Redis keys such as `order:*`, or `response`. */
  readonly subject: string;
  /** The role of a row, or the index of a response's request. */
  readonly owner: string | number;
  readonly value: Data;
  readonly isKey?: boolean;
  /** The row did not exist at the start. */
  readonly isNew?: boolean;
  /** Of a Redis key: how long after the start of the execution it expires. */
  readonly lifetimeMs?: number;
}

export interface Leaf {
  /** With the positions in ordered lists. */
  readonly path: string;
  /** `orders.total`. Whether values are generated is decided for a whole location. */
  readonly location: string;
  readonly value: null | boolean | number | string;
}

/** An item, or one element of an unordered collection in it. */
export interface Part {
  readonly item: Item;
  readonly path: string;
  readonly parent: Part | undefined;
  readonly leaves: Leaf[];
}

export const responseSubject = 'response';

export const itemOfResponse = ({ status, body }: RaceResponse, request: number): Item => ({
  subject: responseSubject,
  owner: request,
  value: { status: status ?? null, body },
});

export const itemOfRow = ({ role, table, before }: RowChange, value: Fields): Item => ({
  subject: table ?? familyOf(String(value.key)),
  owner: role,
  value,
  isKey: table === undefined,
  isNew: before === undefined,
});

/** Any other name of a field or a key may be generated. */
const isPlainName = (name: string): boolean => /^[\p{L}_$@][\p{L}_ .-]{0,40}\d?$/u.test(name);

function familyOf(key: string): string {
  const segments = key.split(':');
  if (segments.length === 1) return isPlainName(key) ? key : `${/^[a-z]+[-_/.]/.exec(key)?.[0] ?? ''}*`;
  return `${segments.slice(0, -1).slice(0, 2).filter(isPlainName).join(':')}:*`;
}

export const isFields = (value: Data | undefined): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

export class Ignored {
  readonly #patterns: ReadonlyMap<string, RegExp>;
  readonly #unused: Set<string>;

  constructor(patterns: readonly string[]) {
    const source = (pattern: string): string => pattern.replaceAll(/[^\w*]/g, '\\$&').replaceAll(/\*+/g, '.*');
    this.#patterns = new Map(patterns.map((pattern) => [pattern, new RegExp(`^${source(pattern)}$`, 's')]));
    this.#unused = new Set(patterns);
  }

  get unused(): readonly string[] {
    return [...this.#unused];
  }

  /** `field` is empty for the whole item, and otherwise starts with a dot. */
  has({ subject, owner, value, isKey }: Item, field: string): boolean {
    const name = `${isKey ? (value as Fields).key : subject}${field}`;
    for (const [pattern, expression] of this.#patterns) {
      if (!expression.test(name) && !expression.test(`${owner}.${name}`)) continue;
      this.#unused.delete(pattern);
      return true;
    }
    return false;
  }
}

const maxDepth = 40;

/**
 * By default, the lists of a response have no order, because it may follow generated ids or the position of rows on
 * disk. `queues` does the same for Redis lists and streams too.
 */
export function partsOf(
  item: Item,
  ignored: Ignored,
  unordered: 'none' | 'responses' | 'queues' = 'responses',
): Part[] {
  const isResponse = typeof item.owner === 'number';
  const fields = item.value as Fields;
  const parts: Part[] = [];
  function newPart(parent: Part | undefined, path: string): Part {
    parts.push({ item, parent, path, leaves: [] });
    return parts.at(-1)!;
  }
  function add(given: Data, part: Part, path: string, field: string, depth: number): void {
    if (ignored.has(item, field)) return;
    const value = typeof given === 'string' ? decoded(given) : given;
    const location = item.subject + field;
    if (typeof value !== 'object' || value === null) part.leaves.push({ path, location, value });
    else if (depth > maxDepth || Object.keys(value).length === 0)
      part.leaves.push({ path, location, value: JSON.stringify(value) });
    else if (isFields(value))
      for (const name of Object.keys(value).sort()) {
        if (isPlainName(name) || (depth === 0 && !isResponse))
          add(value[name]!, part, `${path}.${name}`, `${field}.${name}`, depth + 1);
        else if (!ignored.has(item, `${field}.${name}`))
          add({ key: name, value: value[name]! }, newPart(part, path), '', `${field}.*`, depth + 1);
      }
    else {
      const isCollection = item.isKey && given === fields.value && fields.type !== 'string';
      const isUnordered = isResponse
        ? unordered !== 'none'
        : isCollection && (fields.type === 'set' || unordered === 'queues');
      for (const [at, element] of value.entries())
        add(element, isUnordered ? newPart(part, path) : part, isUnordered ? '' : `${path}[${at}]`, field, depth + 1);
    }
  }
  if (isResponse) add(fields.body!, newPart(undefined, `status ${fields.status}`), '', '', 0);
  else if (!ignored.has(item, '')) add(fields, newPart(undefined, ''), '', '', 0);
  return parts;
}

const nothingIgnored = new Ignored([]);

export const leavesOf = (item: Item, ignored = nothingIgnored): Leaf[] =>
  partsOf(item, ignored).flatMap(({ leaves }) => leaves);

/** No limit on nesting has applied to JSON in a string. */
const maxDecodedDepth = 500;

const isShallow = (value: Data, levels: number): boolean =>
  typeof value !== 'object' ||
  value === null ||
  (levels > 0 && Object.values(value).every((one) => isShallow(one, levels - 1)));

/** JSON in a string, and the claims of a JSON Web Token, which changes only with the second in which it is issued. */
function decoded(text: string): Data {
  const claims = /^eyJ[\w-]+\.(eyJ[\w-]+)\.[\w-]*$/.exec(text)?.[1];
  if (claims === undefined && !/^[[{]/.test(text)) return text;
  try {
    const value = parseJson(
      claims === undefined ? text : atob(claims.replaceAll('-', '+').replaceAll('_', '/')),
    ) as Data;
    return isShallow(value, maxDecodedDepth) ? value : text;
  } catch {
    return text;
  }
}
