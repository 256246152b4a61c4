/**
 * Finds the response from which a request took a value. A token is recognized by its value. A small id is ambiguous, so
 * the names around it must match too. A wrong guess yields another request, but never a wrong verdict on that request.
 */
import type { HttpResponse } from '../../../../../../system-under-test/contract/http.ts';
import type { Json } from '../../../../../../system-under-test/contract/json.ts';

export interface Carried {
  /** The index of the response. */
  readonly from: number;
  /** JSONata for the value, from the name of that response. */
  expression(name: string): string;
  readonly isNumber: boolean;
}

/** Names from the inside out: a field, its parents, and the route. */
export type Names = readonly string[];

/** Base64 has characters that separate the parts of a URL, so text is split in both ways. */
export const wordPatterns = ['[\\w+\\/.~-]+=*', '[\\w.~-]+'] as const;

const idWords = new Set(
  [
    'id',
    'pk',
    'iid',
    'uuid',
    'number',
    'index',
    'slug',
    'key',
    'code',
    'token',
    'nonce',
    'version',
    'revision',
    'etag',
  ].map(stem),
);
const emptyWords = new Set(
  [
    'id',
    'pk',
    'iid',
    'uuid',
    'number',
    'data',
    'result',
    'input',
    'variable',
    'parent',
    'json',
    'api',
    'graphql',
    'create',
    'update',
    'delete',
    'add',
    'edit',
    'to',
    'by',
  ].map(stem),
);
/** These refer to a row, but do not name its kind. */
const referenceName = /^(parent|to|from|source|target|owner|author|assignee|sender|recipient)(_?id)?$/i;
/** With the segment before it, which is a plural or an abbreviation. */
const lastSegment = /^[^?#]*\/([a-z-]+s|[a-z])\/([\w-]{5,})(?=\/?([?#]|$))/;
const maxContextLength = 40;
const maxDepth = 20;

function stem(word: string): string {
  return word
    .toLowerCase()
    .replace(/ies$/, 'y')
    .replace(/e?s$|e$/, '');
}

const wordsOf = (name = ''): string[] => (name.match(/[A-Z]?[a-z]+|[A-Z]+(?![a-z])/g) ?? []).map(stem);
const isIdName = (name: string | undefined): boolean => idWords.has(wordsOf(name).at(-1)!);

/** What an id identifies: `show` for `showId`, `show.id` and `/shows/7`. The noun of a compound comes first. */
function subjectsOf(names: Names): string[] {
  for (const name of names) {
    const words = wordsOf(name).filter((word) => !emptyWords.has(word));
    if (words.length > 0) return words.reverse();
  }
  return [];
}

export const minTokenLength = 8;

/** The pattern takes quadratic time, so only the beginning decides. */
export const looksGenerated = (value: string): boolean =>
  value.length >= minTokenLength &&
  !/\s/.test(value) &&
  /\d|[A-Z][a-z]?[A-Z].*[a-z]|[a-z].*[A-Z][a-z]?[A-Z]|^[a-f]+$|[a-z]{20}/.test(value.slice(0, 256));

export class CarriedValues {
  /** By value if it is distinctive, and otherwise by subject and value. Null for what the client chose itself. */
  readonly #sources = new Map<string, Carried | null>();

  /** `names` are absent for a word inside a text. */
  find(value: string, names?: Names): Carried | undefined {
    const subjects = names === undefined ? [] : subjectsOf(names);
    const mayBeId =
      names !== undefined && (referenceName.test(names[0] ?? '') || (value.length > 1 && isIdName(names[0])));
    const keys = [value, ...[...subjects, ...(mayBeId ? ['*'] : [])].map((subject) => `${subject} ${value}`)];
    return keys.map((key) => this.#sources.get(key)).find((source) => source !== undefined) ?? undefined;
  }

  /** Whether any response had this small id. */
  hasId(value: string): boolean {
    return this.#sources.has(`* ${value}`);
  }

  /** A successful request has used the value before any response had it. */
  addLiteral(value: string, names: Names = []): void {
    if (!/^\d{1,7}$/.test(value)) this.#add(value, null);
    else for (const subject of subjectsOf(names).slice(0, 1)) this.#add(`${subject} ${value}`, null);
  }

  addResponse(from: number, { headers = {}, body }: HttpResponse, route: Names): void {
    const own = Object.entries(headers).filter(
      ([name]) => !/^(set-cookie|date|server|content-(type|length))$/.test(name),
    );
    // Breadth first, because a shallow field is the least likely to move.
    const queue: [value: Json | undefined, path: string, names: Names][] = [
      [body, '.body', route],
      [Object.fromEntries(own), '.headers', route],
    ];
    const texts: [text: string, path: string][] = [];
    for (const [value, path, names] of queue) {
      if (typeof value === 'string') texts.push([value, path]);
      if (typeof value === 'string' || typeof value === 'number')
        this.#addValue(String(value), path === '.body' ? ['id', ...names] : names, {
          from,
          isNumber: typeof value === 'number',
          expression: (name) => name + path,
        });
      else if (Array.isArray(value))
        for (const [at, element] of value.entries())
          queue.push([element, `${path}[${at > 0 && at === value.length - 1 ? -1 : at}]`, names]);
      else if (names.length < maxDepth)
        for (const [field, inner] of Object.entries(value ?? {}).filter(([field]) => !/[`{}]/.test(field)))
          queue.push([
            inner,
            `${path}.${/^(?!(true|false|null|in|and|or)$)[a-z_]\w*$/i.test(field) ? field : `\`${field}\``}`,
            [field, ...names],
          ]);
    }
    for (const [text, path] of texts) this.#addText(from, text, path);
  }

  #addValue(value: string, names: Names, source: Carried): void {
    const isId = isIdName(names[0]) && /^\S+$/.test(value) && value !== '0';
    if (looksGenerated(value) || (isId && value.length > 5)) this.#add(value, source);
    else if (isId) for (const subject of [...subjectsOf(names), '*']) this.#add(`${subject} ${value}`, source);
  }

  #addText(from: number, text: string, path: string): void {
    const searches = new Map<string, RegExpExecArray[]>();
    const sourceAt = (index: number, pattern: string): Carried => ({
      from,
      isNumber: false,
      expression: (name) => extraction(name + path, text, index, pattern, searches),
    });
    for (const pattern of wordPatterns)
      for (const { 0: word, index } of text.matchAll(new RegExp(pattern, 'g')))
        if (looksGenerated(word) && !/^\/.*\//.test(word.length < 40 ? word : ''))
          this.#add(word, sourceAt(index, pattern));
    for (const { 1: name, 2: id, index } of text.matchAll(/\b([a-z_-]{2,30})[/=](\d{1,7})\b/gi))
      for (const subject of subjectsOf([name!]))
        this.#add(`${subject} ${id}`, sourceAt(index + name!.length + 1, '\\d+'));
    // A random slug can look like any word.
    const slug = path === '.headers.location' ? lastSegment.exec(text) : null;
    for (const subject of subjectsOf([slug?.[1] ?? '']))
      this.#add(`${subject} ${slug![2]}`, sourceAt(slug![0].length - slug![2]!.length, '[\\w-]+'));
  }

  #add(key: string, source: Carried | null): void {
    if (!this.#sources.has(key)) this.#sources.set(key, source);
  }
}

/**
 * Identifies a place in a text by the constant characters before it, and by its position among such places. A new
 * row is usually the first or the last, however many there are. `searches` caches the matches in this text.
 */
function extraction(
  subject: string,
  text: string,
  index: number,
  pattern: string,
  searches: Map<string, RegExpExecArray[]>,
): string {
  const before = text.slice(Math.max(0, index - 5 * maxContextLength), index);
  const context = before
    .replaceAll(/[\w+~-]+/g, (word) => (/\d/.test(word) || looksGenerated(word) ? '\0' : word))
    .split(/[^ -~]|[<{}()[\]\\]/)
    .at(-1)!
    .slice(-maxContextLength);
  const source = `${context.replaceAll(/[.*+?^$|/]/g, '\\$&')}(${pattern})`;
  const matches = searches.get(source) ?? [...text.matchAll(new RegExp(source, 'g'))];
  searches.set(source, matches);
  const at = matches.findLastIndex((match) => match.index + context.length <= index);
  // A row of a list often has several links with its id.
  const isInLast = at > 0 && matches[at]![1] === matches.at(-1)![1];
  return `$match(${subject}, /${source}/)[${isInLast ? -1 : at}].groups[0]`;
}
