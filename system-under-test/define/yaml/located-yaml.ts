import {
  type Alias,
  type Document,
  isAlias,
  isCollection,
  isMap,
  isNode,
  isPair,
  isScalar,
  isSeq,
  LineCounter,
  type Node,
  parseDocument,
  visit,
} from 'yaml';
import type { z } from 'zod';
import { type Field, parse, type Source } from '../source.ts';

/** An error in a user's file. The message is one line: the location, the problem and what was expected. */
export class FileError extends Error {}

export const maxYamlLength = 2 ** 24;
export const maxYamlDepth = 500;
/** Copies of one anchored value, counting those made through other aliases. */
export const maxAliasExpansions = 1000;

const tooDeep = `values are nested more than ${maxYamlDepth} levels deep (the YAML nesting limit)`;

const quoteTemplates = "put quotes around a value that contains {{ }}, as in '{{clientPort}}'";

const noBreakSpace = 'a no-break space, as in text copied from a web page; use an ordinary one';

/** YAML parses `3.10` as the number 3.1, and `007` as 7 (1.2.2, 10.3.2). These stay strings, since they may be versions. */
interface TextualNumbers {
  /** Fractions, and digits that would change, anywhere in the file. */
  readonly decimalsAsText?: boolean;
  /** Every number in the fields that match, such as `options.format.worthTrying`. Indexes of lists are omitted. */
  readonly textFields?: RegExp;
}

/** A parsed YAML or JSON file that keeps the location of each field for error messages. */
export class LocatedYaml implements Source {
  readonly path: string;
  readonly content: unknown;
  readonly #document: Document;
  readonly #lines: LineCounter;
  /** Resolving an alias visits the whole document. */
  readonly #targets = new Map<Alias, unknown>();

  private constructor(path: string, document: Document, lines: LineCounter) {
    this.path = path;
    this.#document = document;
    this.#lines = lines;
    this.content = contentOf(document, path) ?? {};
  }

  /** @throws FileError */
  static parse(source: string, path: string, textual: TextualNumbers = {}): LocatedYaml {
    if (source.length > maxYamlLength)
      throw new FileError(
        `${path}: expected at most ${maxYamlLength} characters (the YAML size limit), found ${source.length}`,
      );
    const lines = new LineCounter();
    const document = documentOf(source, path, lines);
    const problem = syntaxProblem(document, source) ?? structureProblem(document, source) ?? duplicateKey(document);
    if (problem !== undefined) {
      const { line, col } = lines.linePos(problem.offset);
      throw new FileError(`${path}:${line}:${col}: ${problem.what}`);
    }
    keepText(document, textual);
    return new LocatedYaml(path, document, lines);
  }

  /** The `file:line:column` of the field, or of its nearest ancestor that is present in the file. */
  placeOf(field: Field): string {
    let nearest = 0;
    let within: unknown = this.#document.contents;
    for (const name of field) {
      const around = isAlias(within) ? this.#targetOf(within) : within;
      const pair = isMap(around) ? around.items.find(({ key }) => String(key) === String(name)) : undefined;
      within = isSeq(around) ? around.items[Number(name)] : pair?.value;
      const named = pair?.key ?? within;
      if (!isNode(named)) break;
      nearest = named.range?.[0] ?? nearest;
    }
    const { line, col } = this.#lines.linePos(nearest);
    return `${this.path}:${line}:${col}`;
  }

  error(field: Field, what: string, options?: ErrorOptions): FileError {
    const name = field.length === 0 ? '' : `field '${field.join('.')}': `;
    return new FileError(`${this.placeOf(field)}: ${name}${what}`, options);
  }

  /** @throws FileError for the first mismatch with `schema` */
  as<Schema extends z.ZodType>(schema: Schema): z.output<Schema> {
    return parse(this, schema, this.content);
  }

  #targetOf(alias: Alias): unknown {
    if (!this.#targets.has(alias)) this.#targets.set(alias, alias.resolve(this.#document));
    return this.#targets.get(alias);
  }
}

function keepText(document: Document, { decimalsAsText, textFields }: TextualNumbers): void {
  visit(document, {
    Scalar: (_, scalar, ancestors) => {
      const { value, source = '' } = scalar;
      if (typeof value !== 'number') return;
      const isDecimal = /^\d+\.\d+$/.test(source) || (/^\d+$/.test(source) && String(value) !== source);
      const field = ancestors.filter(isPair).map(({ key }) => String(key));
      if ((decimalsAsText && isDecimal) || textFields?.test(field.join('.'))) scalar.value = source;
    },
  });
}

interface Problem {
  readonly offset: number;
  readonly what: string;
}

function documentOf(source: string, path: string, lineCounter: LineCounter): Document {
  try {
    // At the default log level, the parser emits process warnings that have no location.
    // Its own search for duplicate keys takes quadratic time.
    return parseDocument(source, {
      lineCounter,
      merge: true,
      prettyErrors: false,
      logLevel: 'error',
      uniqueKeys: false,
    });
  } catch (error) {
    // The parser is recursive.
    throw error instanceof RangeError ? new FileError(`${path}: ${tooDeep}`, { cause: error }) : error;
  }
}

function syntaxProblem({ errors: [error] }: Document, source: string): Problem | undefined {
  if (error === undefined) return undefined;
  const [offset] = error.pos;
  if (error.code === 'RESOURCE_EXHAUSTION') return { offset, what: tooDeep };
  if (error.code === 'MULTIPLE_DOCS')
    return { offset, what: "expected one YAML document, found a second one; remove the '---' or split the file" };
  const noBreak = /(?<=^ *|:)\u00a0/m.exec(source);
  if (noBreak !== null) return { offset: noBreak.index, what: `not YAML: ${noBreakSpace}` };
  const line = source.slice(source.lastIndexOf('\n', offset - 1) + 1).split('\n', 1)[0]!;
  const hasBareTemplate = line.replaceAll(/"[^"]*"|'[^']*'/g, '').includes('{{');
  return { offset, what: `not YAML: ${error.message.split('\n')[0]}${hasBareTemplate ? `; ${quoteTemplates}` : ''}` };
}

/**
 * Finds valid syntax that has no usable value: excessive nesting, unquoted templates, and aliases that are undefined or
 * circular.
 */
function structureProblem(document: Document, source: string): Problem | undefined {
  const anchors = new Map<string, Node>();
  let problem: Problem | undefined;
  const problemOf = (node: Node, ancestors: readonly unknown[]): string | undefined => {
    if (isAlias(node)) {
      const target = anchors.get(node.source);
      if (target === undefined)
        return `the alias *${node.source} has no anchor &${node.source} before it; if it is text, put it in quotes`;
      return ancestors.includes(target) ? `the alias *${node.source} refers to a value that contains it` : undefined;
    }
    if (isMap(node) && node.flow && source.startsWith('{{', node.range?.[0]))
      return `YAML reads an unquoted {{ as a mapping; ${quoteTemplates}`;
    if (node.anchor !== undefined) anchors.set(node.anchor, node);
    return isCollection(node) && ancestors.filter(isCollection).length >= maxYamlDepth ? tooDeep : undefined;
  };
  visit(document, {
    Node: (_, node, ancestors) => {
      const what = problemOf(node, ancestors);
      if (what === undefined) return undefined;
      problem = { offset: node.range?.[0] ?? 0, what };
      return visit.BREAK;
    },
  });
  return problem;
}

function duplicateKey(document: Document): Problem | undefined {
  let problem: Problem | undefined;
  visit(document, {
    Map: (_, { items }) => {
      const seen = new Set<unknown>();
      for (const key of items.map((pair) => pair.key).filter(isScalar)) {
        if (seen.has(key.value)) problem ??= { offset: key.range?.[0] ?? 0, what: 'not YAML: Map keys must be unique' };
        seen.add(key.value);
      }
    },
  });
  return problem;
}

function contentOf(document: Document, path: string): unknown {
  try {
    return document.toJS({ maxAliasCount: maxAliasExpansions });
  } catch (error) {
    // Undefined aliases, the other cause of a ReferenceError, were refused before.
    if (error instanceof ReferenceError)
      throw new FileError(
        `${path}: aliases expand to more than ${maxAliasExpansions} copies of one value (the YAML alias limit)`,
        { cause: error },
      );
    throw new FileError(`${path}: ${error instanceof RangeError ? tooDeep : `not YAML: ${(error as Error).message}`}`, {
      cause: error,
    });
  }
}
