/** Writes one recorded request as a system file would state it, with a template for each value that can change. */
import type { HttpRequest } from '../../../../../../system-under-test/contract/http.ts';
import { fieldsIn, type Json } from '../../../../../../system-under-test/contract/json.ts';
import { isNestedTooDeeply } from '../../../../../../system-under-test/contract/nesting.ts';
import type { Span } from '../../../../../../system-under-test/define/secret-values.ts';
import { namedCredentialsIn, secretPathOf } from '../../../../../../system-under-test/define/setup/secret-names.ts';
import { count } from '../../../../../support/format.ts';
import type { RequestEntry } from '../../../system/race.ts';
import { type CarriedValues, looksGenerated, minTokenLength, type Names, wordPatterns } from './carried-values.ts';
import { type Credentials, namedValue } from './credentials.ts';
import { decoded, isForm, jsonOf } from './routes.ts';

export interface WriterOptions {
  readonly carried: CarriedValues;
  readonly credentials: Credentials;
  /** The cookies that the request sends from its client's jar, by name. */
  readonly cookies: ReadonlyMap<string, string>;
  readonly route: Names;
  /** The name of an earlier response. */
  nameOf(index: number): string;
}

interface Reference {
  readonly expression: string;
  readonly isNumber?: boolean;
}

type Piece = string | Reference;

const constantHeader = /^(accept|content-type|user-agent|origin|host$)/;

/** Each is compiled, and may search a whole response. */
const maxReferences = 2000;
/** A deeper body is written as text, because YAML indents each value by its depth. */
const maxBodyDepth = 32;

class TooManyReferences extends Error {}

export class RequestWriter {
  /** The responses that the request uses. */
  readonly needs = new Set<number>();
  /** The values that came from no response. */
  readonly literals: [value: string, names: Names | undefined][] = [];
  /** The names in its query and its body. */
  readonly fields = new Set<string>();
  readonly #options: WriterOptions;
  /** By GraphQL variable, its argument, which has the more precise name. */
  readonly #arguments = new Map<string, string>();
  #references = 0;

  constructor(options: WriterOptions) {
    this.#options = options;
  }

  /** Beyond the limit, the entry fails before it is sent, and so counts as a request that could not be replayed. */
  write(request: HttpRequest): RequestEntry {
    try {
      return this.#entry(request);
    } catch (error) {
      if (!(error instanceof TooManyReferences)) throw error;
      const why = `not sent, because it has more than ${count(maxReferences)} carried values (the limit)`;
      return { method: request.method, path: `/{{$error("${why}")}}` };
    }
  }

  #entry(request: HttpRequest): RequestEntry {
    const path = this.#url(request.path);
    const content = this.#content(request);
    const defaultType =
      'body' in content ? 'application/json' : 'form' in content ? 'application/x-www-form-urlencoded' : '';
    const headers = Object.entries(request.headers ?? {})
      .filter(([name, value]) => name !== 'content-type' || value !== defaultType)
      .map(([name, value]) => [name, this.#header(name, value)]);
    return {
      method: request.method,
      path,
      ...(headers.length > 0 && { headers: Object.fromEntries(headers) }),
      ...content,
      ...(request.encoding && { encoding: request.encoding }),
    };
  }

  #header(name: string, value: string): string {
    if (constantHeader.test(name)) return template([value]);
    if (name === 'referer') return this.#url(value);
    const [scheme = ''] = (name === 'authorization' && /^\w+ /.exec(value)) || [];
    return template([scheme, ...this.#value(value.slice(scheme.length), [name])]);
  }

  #content(request: HttpRequest): Pick<RequestEntry, 'body' | 'form' | 'text'> {
    const { text } = request;
    const { route, carried } = this.#options;
    const json = jsonOf(request);
    const { query } = fieldsIn(json);
    for (const [, argument, variable] of typeof query === 'string' ? query.matchAll(/\b(\w+)\s*:\s*\[?\$(\w+)/g) : [])
      this.#arguments.set(variable!, argument!);
    // A body can have neither a template as a key nor a number beyond a double.
    const needsText = (given: string): boolean =>
      isNestedTooDeeply(json, maxBodyDepth) ||
      /[:,[]\s*-?[\d.]{16}/.test(given) ||
      [...given.matchAll(/"([\w-]{8,})"\s*:/g)].some(([, key]) => looksGenerated(key!) && carried.find(key!));
    if (json !== undefined && (text === undefined || !needsText(text))) return { body: this.#json(json, route) };
    if (text === undefined) return {};
    if (!isForm(request)) return { text: template(this.#text(text)) };
    const fields = [...new URLSearchParams(text)];
    if (new Map(fields).size < fields.length) return { text: template(this.#query(text)) };
    return { form: this.#json(Object.fromEntries(fields), route) as Record<string, string> };
  }

  #json(value: Json, names: Names, secretPath?: string): Json {
    if (typeof value === 'string') return template(this.#value(value, names, secretPath));
    if (typeof value === 'number') {
      const found = this.#whole(String(value), names, secretPath);
      return found === undefined ? value : `{{${found.isNumber ? found.expression : `$number(${found.expression})`}}}`;
    }
    if (Array.isArray(value)) return value.map((element) => this.#json(element, names, secretPath));
    if (value === null || typeof value !== 'object') return value;
    for (const field of Object.keys(value)) this.fields.add(field);
    return Object.fromEntries(
      Object.entries(value).map(([field, inner]) => {
        const name = (names[0] === 'variables' && this.#arguments.get(field)) || field;
        return [field, this.#json(inner as Json, [name, ...names], secretPathOf(name, secretPath))];
      }),
    );
  }

  #url(url: string): string {
    const [path, query] = url.split(/\?(.*)/s);
    const segments = path!.split('/');
    const pieces = segments.flatMap((segment, at): Piece[] => {
      const [, value, extension] = /^(.*?)(\.(?:json|xml|html)|)$/s.exec(segment)!;
      const names = ['id', ...segments.slice(0, at).reverse()];
      return [at === 0 ? '' : '/', ...this.#encoded(value!, decoded(value!), names), extension!];
    });
    return template(query === undefined ? pieces : [...pieces, '?', ...this.#query(query)]);
  }

  #query(query: string): Piece[] {
    return query.split('&').flatMap((pair, at) => {
      const [name, value] = pair.split(/=(.*)/s);
      const names = [decoded(name!), ...this.#options.route];
      this.fields.add(names[0]!);
      const rest =
        value === undefined ? [] : ['=', ...this.#encoded(value, decoded(value.replaceAll('+', ' ')), names)];
      return [at === 0 ? '' : '&', name!, ...rest];
    });
  }

  #encoded(raw: string, value: string, names: Names): Piece[] {
    const pieces = this.#value(value, names);
    if (pieces.every((piece) => typeof piece === 'string')) return [raw];
    if (/^[\da-f-]+$/.test(raw)) return pieces;
    return pieces.map((piece) =>
      typeof piece === 'string'
        ? encodeURIComponent(piece)
        : piece.isNumber
          ? piece
          : { expression: `$encodeUrlComponent(${piece.expression})` },
    );
  }

  #value(value: string, names: Names, secretPath?: string): Piece[] {
    const whole = this.#whole(value, names, secretPath);
    return whole === undefined ? this.#text(value) : [whole];
  }

  #text(text: string): Piece[] {
    const { credentials, route } = this.#options;
    const candidates: [Span, (value: string) => Reference | undefined][] = [];
    for (const match of text.matchAll(namedValue))
      candidates.push([match.indices!.slice(2).find(Boolean)!, (value) => this.#whole(value, [match[1]!, ...route])]);
    for (const span of namedCredentialsIn(text)) candidates.push([span, (value) => this.#whole(value, ['credential'])]);
    for (const span of credentials.declared.spansIn(text))
      candidates.push([span, (value) => ({ expression: credentials.expressionForDeclared(value) })]);
    const pieces: Piece[][] = [];
    let from = 0;
    for (const [[start, end], resolve] of candidates.sort(([a], [b]) => a[0] - b[0] || b[1] - a[1])) {
      const found = start < from ? undefined : resolve(text.slice(start, end));
      if (found === undefined) continue;
      pieces.push(this.#words(text.slice(from, start), 0), [found]);
      from = end;
    }
    return [...pieces, this.#words(text.slice(from), 0)].flat();
  }

  #words(text: string, level: number): Piece[] {
    if (level === wordPatterns.length) return [text];
    return text
      .split(new RegExp(`(${wordPatterns[level]})`))
      .flatMap((word, at) =>
        at % 2 === 0 || word.length < minTokenLength ? [word] : (this.#whole(word) ?? this.#words(word, level + 1)),
      );
  }

  #whole(value: string, names?: Names, secretPath = secretPathOf(names?.[0] ?? '')): Reference | undefined {
    const found = this.#reference(value, names, secretPath);
    if (found !== undefined && ++this.#references > maxReferences) throw new TooManyReferences();
    return found;
  }

  #reference(value: string, names: Names | undefined, secretPath: string | undefined): Reference | undefined {
    const { carried, credentials, cookies, nameOf } = this.#options;
    if (value === '') return undefined;
    for (const [name, sent] of looksGenerated(value) ? cookies : []) {
      const expression = `cookies.\`${name}\``;
      if (sent === value) return { expression };
      if (decoded(sent) === value) return { expression: `$decodeUrlComponent(${expression})` };
    }
    const source = carried.find(value, names);
    if (source !== undefined) {
      this.needs.add(source.from);
      return { expression: source.expression(nameOf(source.from)), isNumber: source.isNumber };
    }
    this.literals.push([value, names]);
    const expression = credentials.expressionFor(value, names?.[0], secretPath);
    return expression === undefined ? undefined : { expression };
  }
}

/** Recorded text stays text: no brace of it opens or closes an expression, and no space around one is trimmed. */
export function template(given: readonly Piece[]): string {
  const pieces: Piece[] = [];
  for (const piece of given.filter((one) => one !== ''))
    pieces.push(typeof piece === 'string' && typeof pieces.at(-1) === 'string' ? pieces.pop() + piece : piece);
  const [first] = pieces;
  if (pieces.length === 1 && typeof first === 'object')
    return `{{${first.isNumber ? `$string(${first.expression})` : first.expression}}}`;
  const text = pieces
    .map((piece, at) =>
      typeof piece === 'string'
        ? piece.replaceAll(at === pieces.length - 1 ? /\{{2,}/g : /\{{2,}|\{$/g, ({ length }) =>
            '{{"{"}}'.repeat(length),
          )
        : `{{${piece.expression}}}`,
    )
    .join('');
  return /^\s*\{\{/.test(text) && text.trimEnd().endsWith('}}') && text.indexOf('{{') === text.lastIndexOf('{{')
    ? `${text}{{""}}`
    : text;
}
