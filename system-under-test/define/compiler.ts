import jsonata from 'jsonata';
import { parseWithExactIntegers } from '../../checkers/history/tables/exact-number.ts';
import type { HttpRequest, HttpResponse, Signing } from '../contract/http.ts';
import type { Json } from '../contract/json.ts';
import type { MicroOperation } from '../kit/service/command.ts';
import type { Expression, RequestTemplate } from './common-fields.ts';
import { hideDerived } from './run-secrets.ts';
import type { Field, Source } from './source.ts';
import { transact } from './transact.ts';

/** Under this key, a context has further functions for its expressions, such as `$randomInt`. */
export const functionsKey = Symbol('functions');

export type Context = Readonly<Record<string, unknown>> & { readonly [functionsKey]?: object };
/**
 * Thrown if a request cannot be built, so nothing was sent. The message has the reason and the location in the file.
 */
export class MissingValueError extends Error {}

/** @throws Error if the expressions cannot be evaluated in this context */
export type Program<Value> = (context: Context) => Promise<Value>;

const maxRemembered = 5000;

/** Each run loads its system file again, and analyzing the expressions takes most of that time. */
function bySource<Value>(compute: (source: string) => Value): (source: string) => Value {
  const known = new Map<string, Value>();
  return (source) => {
    if (known.size >= maxRemembered) known.clear();
    if (!known.has(source)) known.set(source, compute(source));
    return known.get(source)!;
  };
}

const treeOf = bySource((source) => jsonata(source).ast() as unknown as Node);
const namesIn = bySource((source) => referencedNames(treeOf(source)));
const hasCallOnSecret = bySource((source) => someNode(treeOf(source), isCallOnSecret));

/** Compiles the expressions and templates of one definition, and reports errors with their location at compile time. */
export class Compiler {
  readonly #source: Source;
  /** The names available to every expression. A dotted name such as `options.reads` allows only that field. */
  readonly #globalNames: readonly string[];
  readonly #sign: Signing | undefined;

  constructor(source: Source, globalNames: readonly string[], sign?: Signing) {
    this.#sign = sign;
    this.#source = source;
    this.#globalNames = globalNames;
  }

  placeOf(field: Field): string {
    return this.#source.placeOf(field);
  }

  error(field: Field, what: string): Error {
    return this.#source.error(field, what);
  }

  /** The expression as JSONata, in parentheses. @throws FileError */
  source(field: Field, given: Expression, known: readonly string[]): string {
    if (typeof given !== 'string') return JSON.stringify(given);
    const names = [...known, ...this.#globalNames];
    let referenced: readonly string[];
    try {
      referenced = namesIn(given);
    } catch (error) {
      const reason = comparisonHint(given) ?? reasonOf(error);
      throw this.#source.error(field, `'${given}' is not valid JSONata: ${reason}`, { cause: error });
    }
    const isKnown = (name: string): boolean =>
      names.some((one) => one === name || one.startsWith(`${name}.`) || name.startsWith(`${one}.`));
    const unknownName = referenced.find((name) => !isKnown(name));
    if (unknownName === 'tls')
      throw this.#source.error(
        field,
        `'${given}': the paths of certificates need 'tls: { generate: true }', and exist only for commands and files`,
      );
    if (unknownName !== undefined)
      throw this.#source.error(field, `'${given}': unknown name '${unknownName}'; available here: ${names.join(', ')}`);
    return `(${withHeadersInLowerCase(given)})`;
  }

  /**
   * Compiles `given` to a program that replaces the `{{expressions}}` in all its strings. If `optional` is passed,
   * every expression must produce a value, unless it is a condition without an else (`a ? b`) or references one of
   * those names. Otherwise the program throws MissingValueError, because an incomplete request would mean something
   * other than what the file specifies.
   * @throws FileError
   */
  template(field: Field, given: Json, known: readonly string[], optional?: readonly string[]): Program<Json> {
    return this.#compile(field, given, { known, slots: [], places: [] }, optional);
  }

  /** Like `template`, for the fields of a request. It also omits list elements and query parameters without a value. */
  requestFields(field: Field, given: Json, known: readonly string[], optional?: readonly string[]): Program<Json> {
    return this.#compile(field, given, { known, slots: [], places: [], request: field }, optional);
  }

  #compile(field: Field, given: Json, template: Template, optional: readonly string[] | undefined): Program<Json> {
    const build = this.#part(field, given, template);
    const { known, slots, places } = template;
    const isNeeded = slots.map((source) => optional !== undefined && !mayFindNothing(source, optional));
    const whole = (values: readonly (Json | undefined)[]): readonly (Json | undefined)[] => {
      const at = values.findIndex((value, slot) => value === undefined && isNeeded[slot]);
      if (at === -1) return values;
      throw new MissingValueError(`${this.#source.placeOf(places[at]!)}: {{${slots[at]!.slice(1, -1)}}} has no value`);
    };
    if (slots.length === 0) {
      const constant = build([]) as Json;
      return async () => constant;
    }
    const names = slots.map((source) => known.find((name) => !name.includes('.') && source === `(${name})`));
    // Most requests only reference their arguments, which can be looked up without evaluating JSONata.
    if (!names.includes(undefined))
      return async (context) => build(whole(names.map((name) => context[name!] as Json))) as Json;
    const compile = slots.some(hasCallOnSecret) ? programWithSecrets : program;
    const all = compile(`{${slots.map((source, at) => `"${at}": ${source}`).join(', ')}}`);
    return async (context) => {
      const values = (await all(context)) as Readonly<Record<number, Json>>;
      return build(whole(slots.map((_, at) => values[at]))) as Json;
    };
  }

  /** Compiles an expression on a response. */
  onResponse(field: Field, given: Expression): Program<unknown> {
    return program(this.source(field, given, responseNames));
  }

  /** The request's own headers override the `shared` ones. Only a request that gets those is signed. */
  request(field: Field, given: RequestTemplate, known: readonly string[], shared?: Headers): Program<HttpRequest> {
    const { method, ...rest } = given;
    const headers = { ...inLowerCase(shared ?? {}), ...inLowerCase(rest.headers ?? {}) };
    const all = { ...rest, ...(Object.keys(headers).length === 0 ? {} : { headers }) };
    const fill = this.requestFields(field, all as Json, known, optionalArguments);
    const sign = shared && this.#sign && this.template(['sign'], { ...this.#sign }, [], []);
    return async (context) => {
      const filled = (await fill(context)) as unknown as Omit<HttpRequest, 'method'>;
      const signed = sign && { signing: (await sign(context)) as unknown as Signing };
      // A template that is a single expression can produce a value of any type.
      return { method, ...filled, ...signed, ...(filled.text === undefined ? {} : { text: inText(filled.text) }) };
    };
  }

  #part(field: Field, given: Json, template: Template): Part {
    if (typeof given === 'string') return this.#text(field, given, template);
    if (typeof given !== 'object' || given === null) return () => given;
    const parts = Object.entries(given).map(
      ([name, value]) => [name, this.#part([...field, name], value, template)] as const,
    );
    if (!Array.isArray(given))
      return (values) =>
        Object.fromEntries(
          parts.map(([name, part]) => [name, part(values)]).filter(([, value]) => value !== undefined),
        );
    // Other lists are positional, such as the parameters of a statement.
    if (template.request === undefined) return (values) => parts.map(([, part]) => part(values) ?? null);
    return (values) => parts.map(([, part]) => part(values)).filter((value) => value !== undefined);
  }

  #text(field: Field, given: string, { known, slots, places, request }: Template): Part {
    const requestPart = request && field[request.length];
    const sources = new Map<string, string>();
    const sourceOf = (expression: string): string => {
      if (!sources.has(expression)) sources.set(expression, this.source(field, expression.trim(), known));
      return sources.get(expression)!;
    };
    const slotOf = (source: string): number => {
      if (!slots.includes(source) || randomCall.test(source)) {
        slots.push(source);
        places.push(field);
      }
      return slots.lastIndexOf(source);
    };
    const whole = wholeTemplate.exec(given.trim())?.[1];
    if (whole !== undefined) {
      const slot = slotOf(requestPart === 'headers' ? nullIfMissing(sourceOf(whole)) : sourceOf(whole));
      return (values) => values[slot];
    }
    const pieces = given.split(/\{\{(.*?)\}\}/s).map((piece, at) => (at % 2 === 0 ? piece : slotOf(sourceOf(piece))));
    const join = requestPart === 'path' ? joinPath : joinText;
    return (values) => join(pieces.map((piece) => (typeof piece === 'string' ? piece : values[piece])));
  }
}

/** A template during its compilation. */
interface Template {
  readonly known: readonly string[];
  /** The sources of its expressions, and the location of each. */
  readonly slots: string[];
  readonly places: Field[];
  /** The location of the request, if the template is one. */
  readonly request?: Field;
}

const joinText = (pieces: readonly (Json | undefined)[]): string => pieces.map(inText).join('');

/** Omits a query parameter whose whole value is absent. The noncharacter U+FFFF marks the absent pieces. */
function joinPath(pieces: readonly (Json | undefined)[]): string {
  if (!pieces.includes(undefined)) return joinText(pieces);
  const [path = '', query] = joinText(pieces.map((piece) => (piece === undefined ? '\uffff' : piece))).split(/\?(.*)/s);
  const parameters = query?.split('&').filter((one) => !/^([^=]*=)?\uffff+$/.test(one)) ?? [];
  return (parameters.length === 0 ? path : `${path}?${parameters.join('&')}`).replaceAll('\uffff', '');
}

/** Each occurrence has its own value. */
const randomCall = /\$(random|randomInt|pick|uuid)\b/;

/** The top-level names that the valid templates in `given` reference. */
export function namesInTemplates(given: unknown): readonly string[] {
  if (typeof given === 'object' && given !== null) return Object.values(given).flatMap(namesInTemplates);
  if (typeof given !== 'string') return [];
  const whole = wholeTemplate.exec(given.trim())?.[1];
  const expressions = whole === undefined ? Array.from(given.matchAll(/\{\{(.*?)\}\}/gs), ([, one]) => one!) : [whole];
  return [...new Set(expressions)].flatMap((expression) => referencedNames(treeOf(expression)));
}

const wholeTemplate = /^\{\{((?:(?!\{\{).)*)\}\}$/s;

export const responseNames = ['status', 'headers', 'body'];

/** The variables through which expressions access a response. */
export const responseVariables = ({ status, headers = {}, body, text }: HttpResponse) => ({
  status,
  headers,
  body: body ?? text,
});

/** Operation arguments that a client may omit. */
const optionalArguments = ['waitMs'];

type Headers = Readonly<Record<string, string>>;

/** Header names are case-insensitive, so an `If-Match` in one place must override an `if-match` in another. */
const inLowerCase = (headers: Headers): Headers =>
  Object.fromEntries(Object.entries(headers).map(([name, value]) => [name.toLowerCase(), value]));

/** Recognises the equality operators of other languages, outside of quotes. */
function comparisonHint(expression: string): string | undefined {
  const [operator] = /[!=]==|==/.exec(expression.replaceAll(/"[^"]*"|'[^']*'|`[^`]*`/g, '""')) ?? [];
  return operator && `use ${operator === '!==' ? '!=' : '='} instead of ${operator}`;
}

const headerName = /(?<![\w.`"])((?:\$\$\.)?headers\.)(`[^`]+`|"[^"]+"|\w+)/g;

/** Header names are case-insensitive, and responses have them in lower case. */
const withHeadersInLowerCase = (expression: string): string =>
  expression.replaceAll(headerName, (_, headers: string, name: string) => `${headers}${name.toLowerCase()}`);

/** Returns undefined if an expression has no value. */
type Part = (values: readonly (Json | undefined)[]) => Json | undefined;

/** Returns a string unchanged, and any other value as JSON. */
const inText = (value: Json | undefined): string =>
  typeof value === 'string' ? value : value === undefined ? '' : JSON.stringify(value);

/**
 * JSONata's own base64 loses every character beyond Latin-1 (2.3.0, base64encode in jsonata.js), and its $string does
 * not distinguish 1 from "1" (docs.jsonata.org/string-functions).
 */
const helpers: Readonly<Record<string, (given: unknown, more: unknown) => unknown>> = {
  base64encode: (text) => Buffer.from(String(text)).toString('base64'),
  base64decode: (text) => Buffer.from(String(text), 'base64').toString(),
  json: (value) => JSON.stringify(value),
  parse: (text) => parseWithExactIntegers(String(text)),
  transact: (ops, held) => transact(ops as readonly MicroOperation[], held as Readonly<Record<string, Json>>),
};

export const program = (source: string, timeoutMs?: number): Program<unknown> =>
  timeoutMs === undefined ? untimedProgram(source) : newProgram(source, timeoutMs);

const untimedProgram = bySource(newProgram);

const isCall = ({ type }: Node): boolean => type === 'function' || type === 'apply';
const readsSecret = (node: Node): boolean => referencedNames(node).some((name) => name.split('.')[0] === 'secrets');

const someNode = (tree: unknown, matches: (node: Node) => boolean): boolean =>
  typeof tree === 'object' &&
  tree !== null &&
  (matches(tree as Node) || Object.values(tree).some((child) => someNode(child, matches)));

/** A path passes a secret to its calls as their context, and a block through its variables. */
function isCallOnSecret(node: Node): boolean {
  const passesOn = node.type === 'path' || (node.expressions?.length ?? 0) > 1;
  return (isCall(node) || (passesOn && someNode(node, isCall))) && readsSecret(node);
}

/** JSONata calls this after each node of an expression, the innermost first (2.3.0, `evaluate` in jsonata.js). */
type ExitHook = (node: Node, input: unknown, scope: jsonata.Environment, result: Json) => void;
const exitHookName = Symbol.for('jsonata.__evaluate_exit') as unknown as string;

const programWithSecrets = bySource((source) =>
  newProgram(source, undefined, (node, _input, scope, result) => {
    if (isCallOnSecret(node)) hideDerived(scope.lookup('$').secrets, result);
  }),
);

function newProgram(source: string, timeoutMs?: number, onExit?: ExitHook): Program<unknown> {
  const expression = jsonata(source, timeoutMs === undefined ? undefined : { timeout: timeoutMs });
  if (onExit !== undefined) expression.assign(exitHookName, onExit);
  for (const [name, help] of Object.entries(helpers))
    expression.registerFunction(name, (given: unknown, more: unknown) =>
      given === undefined ? undefined : help(given, more),
    );
  return async (context) => {
    try {
      return await expression.evaluate(context, context[functionsKey]);
    } catch (error) {
      // biome-ignore lint/style/useErrorCause: JSONata's error holds the operands, which may be secrets
      throw new EvaluationError(reasonOf(error), (error as { readonly position?: number }).position ?? 0);
    }
  };
}

export class EvaluationError extends Error {
  /** The offset in the program's source. */
  readonly position: number;

  constructor(message: string, position: number) {
    super(message);
    this.position = position;
  }
}

const reasonOf = (error: unknown): string => (error as { readonly message?: string }).message ?? String(error);

interface Node {
  readonly type: string;
  readonly value?: unknown;
  /** Set for a block. */
  readonly expressions?: readonly Node[];
  /** Set for a condition, whose position is the offset after its question mark. */
  readonly position?: number;
  readonly then?: Node;
  readonly else?: Node;
}

/** Whether an expression is allowed to have no value. */
function mayFindNothing(source: string, optional: readonly string[]): boolean {
  return openCondition(treeOf(source)) !== undefined || namesIn(source).some((name) => optional.includes(name));
}

/** The condition without an else branch in which the expression ends, if any. */
function openCondition(node: Node | undefined): Node | undefined {
  if (node?.type === 'block') return openCondition(node.expressions?.at(-1));
  if (node?.type !== 'condition') return undefined;
  return node.else === undefined ? (openCondition(node.then) ?? node) : openCondition(node.else);
}

/**
 * Makes `condition ? value` null if the condition holds but the value is missing. A request with a null header is not
 * sent, whereas omitting the header could make a conditional write unconditional.
 */
function nullIfMissing(source: string): string {
  const at = openCondition(treeOf(source))?.position;
  if (at === undefined) return source;
  // Only closing parentheses follow the value, so the new ones can close at the end.
  return `${source.slice(0, at)} (function($value) { $exists($value) ? $value : null })((${source.slice(at)}))`;
}

/** Whether an expression reads fields of the variable `name`. */
export function readsFieldsOf(given: Expression, name: string): boolean {
  const within = (tree: unknown): boolean => {
    if (typeof tree !== 'object' || tree === null) return false;
    const steps = (tree as { readonly steps?: readonly Node[] }).steps ?? [];
    const at = steps.findIndex((step) => step.type === 'name' && step.value === name);
    const isFirst = at === 0 || (at === 1 && steps[0]!.type === 'variable');
    return (isFirst && at < steps.length - 1) || Object.values(tree).some(within);
  };
  if (typeof given !== 'string') return false;
  try {
    return within(treeOf(given));
  } catch {
    return false; // invalid JSONata, which compilation reports
  }
}

/** The top-level names that an expression references, excluding fields of their values. */
function referencedNames(tree: unknown): readonly string[] {
  if (typeof tree !== 'object' || tree === null) return [];
  const { type, steps } = tree as { readonly type?: string; readonly steps?: readonly Node[] };
  if (type !== 'path' || steps === undefined) return Object.values(tree).flatMap(referencedNames);
  const [first, ...rest] = steps as readonly [Node, ...Node[]];
  const isRoot = first.type === 'variable' && first.value === '$';
  const [name, part, field] = isRoot ? rest : steps;
  if (name?.type !== 'name') return referencedNames(first);
  if (name.value === 'services' && part?.type === 'name' && field?.type === 'name')
    return [`services.${part.value}.${field.value}`];
  const isPart = /^(options|secrets|ports|addresses|urls)$/.test(String(name.value)) && part?.type === 'name';
  return [isPart ? `${name.value}.${part.value}` : String(name.value)];
}
