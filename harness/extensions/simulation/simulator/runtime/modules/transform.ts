/**
 * Compiles an ES module to a generator function, because Node can evaluate a real one only once. The first step links
 * the module, and the second evaluates it. An import becomes a function that returns the present value of the export.
 * Every line keeps its number.
 */
import { compileFunction } from 'node:vm';
import {
  type AnyNode,
  type ExportDefaultDeclaration,
  type Identifier,
  type ImportAttribute,
  type Literal,
  type Program,
  parse,
  tokenizer,
} from 'acorn';
import { declaredBy, walk } from './references.ts';

export type Getter = () => unknown;
export type ImportModule = (specifier: unknown, options?: ImportCallOptions) => Promise<unknown>;

/** An export of the module at index `request`. Without a name, it is that module's namespace. */
export interface Imported {
  readonly request: number;
  readonly name: string | undefined;
}

export interface CompiledModule {
  readonly format: 'module';
  readonly requests: readonly { readonly specifier: string; readonly type: string | undefined }[];
  readonly imports: readonly Imported[];
  /** A number is an index into the getters that `link` receives. */
  readonly exports: ReadonlyMap<string, number | Imported>;
  /** The requests of `export *`. */
  readonly stars: readonly number[];
  readonly isAsync: boolean;
  /** `link` returns a getter for each of `imports`. */
  instantiate(
    link: (locals: readonly Getter[]) => readonly Getter[],
    meta: () => object,
    importModule: ImportModule,
    redirectImports: (importModule: ImportModule, code: unknown) => unknown,
  ): Generator | AsyncGenerator;
}

/** As long as the keyword, so that columns are kept. */
const importFunction = '$$impt';
const redirectFunction = '$$redirect';
export const importParameters = [importFunction, redirectFunction];
const linkFunction = '$$link';
const metaFunction = '$$metaOf';
const defaultVariable = '$$default';

class Edits {
  readonly #code: string;
  readonly #edits: (readonly [start: number, end: number, text: string])[] = [];

  constructor(code: string) {
    this.#code = code;
  }

  /** Keeps the line breaks of the replaced text. */
  replace(start: number, end: number, text: string): void {
    const blank = this.#code.slice(start, end).replace(/./g, ' ');
    this.#edits.push([start, end, text + blank.replace(/^ +/, (spaces) => spaces.slice(text.length))]);
  }

  apply(): string {
    let result = '';
    let at = 0;
    for (const [start, end, text] of this.#edits.sort((a, b) => a[0] - b[0] || a[1] - b[1])) {
      result += this.#code.slice(at, start) + text;
      at = end;
    }
    return result + this.#code.slice(at);
  }
}

const nameOf = (node: Identifier | Literal): string => (node.type === 'Identifier' ? node.name : String(node.value));

function rewriteImportCall(node: AnyNode, edits: Edits, name = importFunction): void {
  if (node.type === 'ImportExpression') edits.replace(node.start, node.start + 'import'.length, name);
}

/** Passes the code of `eval` and `Function` through `redirectImports`, unless it is a literal without an import. */
function rewriteGeneratedCode(node: AnyNode, edits: Edits): void {
  if (node.type !== 'CallExpression' && node.type !== 'NewExpression') return;
  const callee = node.callee.type === 'SequenceExpression' ? node.callee.expressions.at(-1)! : node.callee;
  if (callee.type !== 'Identifier' || !/^(eval|(Async)?Function)$/.test(callee.name)) return;
  const code = node.arguments.at(-1);
  if (!code || code.type === 'SpreadElement' || (code.type === 'Literal' && !code.raw!.includes('import'))) return;
  edits.replace(code.start, code.start, `${redirectFunction}(${importFunction}, (`);
  edits.replace(code.end, code.end, '))');
}

/**
 * Redirects `import()` in CommonJS, or in generated code to the expression `target`. Most files mention it only in
 * comments, and are not parsed.
 */
export function rewriteDynamicImports(code: string, target?: string): string {
  const calls = [...code.matchAll(/\bimport\s*(\(|\/\*)/g)];
  const isInComment = ({ index }: RegExpExecArray): boolean =>
    /^\s*(\/\/|\/?\*(?!.*\*\/).*@|\* (?!.*(\*\/|await)))/.test(code.slice(code.lastIndexOf('\n', index) + 1, index));
  if (calls.every(isInComment)) return code;
  let program: Program;
  try {
    program = parse(code, {
      ecmaVersion: 'latest',
      allowReturnOutsideFunction: true,
      ...(target ? { allowAwaitOutsideFunction: true } : { sourceType: 'commonjs' }),
    });
  } catch {
    return code; // V8 reports the error
  }
  const edits = new Edits(code);
  walk(program, new Set(), {
    reference: () => undefined,
    node(node) {
      rewriteImportCall(node, edits, target);
      if (target === undefined) rewriteGeneratedCode(node, edits);
    },
  });
  return edits.apply();
}

function parseModule(code: string, url: string): Program {
  try {
    return parse(code, { ecmaVersion: 'latest', sourceType: 'module' });
  } catch (error) {
    throw new SyntaxError((error as Error).message.replace(/\((\d+):\d+\)$/, `(${url}:$1)`), { cause: error });
  }
}

/** Returns the variable that holds the default export, and any statement that must run before the module. */
function rewriteDefault(statement: ExportDefaultDeclaration, code: string, edits: Edits): [string, string] {
  const { declaration, start, end } = statement;
  if (/Declaration$/.test(declaration.type) && 'id' in declaration && declaration.id) {
    edits.replace(start, declaration.start, ';');
    return [declaration.id.name, ''];
  }
  const endOfToken = (label: string): number => {
    const tokens = tokenizer(code.slice(start, end), { ecmaVersion: 'latest' });
    for (const token of tokens) if (token.type.label === label) return start + token.end;
    return end;
  };
  if (declaration.type === 'FunctionDeclaration') {
    const parenthesis = endOfToken('(') - 1;
    edits.replace(start, declaration.start, ';');
    edits.replace(parenthesis, parenthesis, ` ${defaultVariable}`);
    return [defaultVariable, `({}).constructor.defineProperty(${defaultVariable}, 'name', { value: 'default' });`];
  }
  // The property gives an anonymous class or function its name.
  const last = code[end - 1] === ';' ? end - 1 : end;
  edits.replace(start, endOfToken('default'), `;const ${defaultVariable} = { default:`);
  edits.replace(last, last, ' }.default;');
  return [defaultVariable, ''];
}

export function compileModule(source: string, url: string): CompiledModule {
  const code = source.replace(/^#!/, '//');
  const program = parseModule(code, url);
  const edits = new Edits(code);
  const requests: CompiledModule['requests'][number][] = [];
  const imports = new Map<string, Imported>();
  const exported = new Map<string, string | Imported>();
  const stars: number[] = [];
  let setup = '';
  const requestOf = (from: Literal, attributes: readonly ImportAttribute[]): number => {
    const type = attributes.find(({ key }) => nameOf(key) === 'type');
    return requests.push({ specifier: nameOf(from), type: type && nameOf(type.value) }) - 1;
  };

  for (const statement of program.body) {
    let removedUntil = statement.end;
    if (statement.type === 'ImportDeclaration') {
      const request = requestOf(statement.source, statement.attributes);
      for (const one of statement.specifiers) {
        const name = one.type === 'ImportSpecifier' ? nameOf(one.imported) : 'default';
        imports.set(one.local.name, { request, name: one.type === 'ImportNamespaceSpecifier' ? undefined : name });
      }
    } else if (statement.type === 'ExportAllDeclaration') {
      const request = requestOf(statement.source, statement.attributes);
      if (statement.exported) exported.set(nameOf(statement.exported), { request, name: undefined });
      else stars.push(request);
    } else if (statement.type === 'ExportNamedDeclaration') {
      const request = statement.source ? requestOf(statement.source, statement.attributes) : undefined;
      for (const one of statement.specifiers) {
        const name = nameOf(one.local);
        exported.set(nameOf(one.exported), request === undefined ? name : { request, name });
      }
      for (const { name } of declaredBy(statement.declaration)) exported.set(name, name);
      removedUntil = statement.declaration?.start ?? statement.end;
    } else {
      if (statement.type === 'ExportDefaultDeclaration') {
        const [variable, before] = rewriteDefault(statement, code, edits);
        exported.set('default', variable);
        setup = before;
      }
      continue;
    }
    edits.replace(statement.start, removedUntil, ';');
  }

  let isAsync = false;
  const mentionsImportCall = /\bimport\s*\(/.test(code);
  walk(program, new Set(imports.keys()), {
    // Unlike parentheses, a tagged template also calls the getter after `new`, and cannot join two statements.
    reference: ({ start, end, name }, isShorthand) =>
      edits.replace(start, end, `${isShorthand ? `${name}: ` : ''}${name}\`\``),
    node(node, isInFunction) {
      rewriteImportCall(node, edits);
      if (mentionsImportCall) rewriteGeneratedCode(node, edits);
      if (node.type === 'MetaProperty' && node.meta.name === 'import')
        edits.replace(node.start, node.end, `${metaFunction}\`\``);
      isAsync ||=
        !isInFunction &&
        (node.type === 'AwaitExpression' ||
          (node.type === 'ForOfStatement' && node.await) ||
          (node.type === 'VariableDeclaration' && node.kind === 'await using'));
    },
  });

  const locals = [...new Set(exported.values())].filter((one) => typeof one === 'string' && !imports.has(one));
  const indexes = new Map(locals.map((variable, at) => [variable, at]));
  const exports = new Map<string, number | Imported>();
  for (const [name, one] of exported)
    exports.set(name, typeof one === 'string' ? (imports.get(one) ?? indexes.get(one)!) : one);
  const link = `const [${[...imports.keys()]}] = ${linkFunction}([${locals.map((variable) => `() => ${variable}`)}]);`;
  const header = `'use strict'; return (${isAsync ? 'async ' : ''}function* () { ${link} ${setup} yield;`;
  const instantiate = compileFunction(
    `${header}\n${edits.apply()}\n})();`,
    [linkFunction, metaFunction, ...importParameters],
    {
      filename: url,
      lineOffset: -1,
    },
  ) as CompiledModule['instantiate'];
  return { format: 'module', requests, imports: [...imports.values()], exports, stars, isAsync, instantiate };
}
