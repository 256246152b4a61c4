/** Reads and compiles each file once per thread. A compiled function has no state, so all processes share it. */
import { readFileSync } from 'node:fs';
import { dirname, extname } from 'node:path';
import { pathToFileURL } from 'node:url';
import { compileFunction } from 'node:vm';
import { parse as findExports, initSync } from 'cjs-module-lexer';
import { transform } from 'sucrase';
import { outsideSimulation } from '../current.ts';
import { type Dialect, packageScopeOf, resolveRequire, searchPathsOf } from './resolution.ts';
import { codedError, ThreadCache } from './thread-cache.ts';
import { type CompiledModule, compileModule, importFunction, rewriteDynamicImports } from './transform.ts';

interface CompiledScript {
  readonly format: 'commonjs';
  /** JavaScript, also for a TypeScript file. */
  readonly code: string;
  /** Takes `scriptParameters`. */
  readonly run: (...args: unknown[]) => unknown;
}

export type Compiled = CompiledScript | CompiledModule;

/** The code of the error for a file that is valid, but cannot be compiled here. */
export const unsupportedSyntax = 'FAULTLINE_UNSUPPORTED_SYNTAX';

const scriptParameters = ['exports', 'require', 'module', '__filename', '__dirname', importFunction];
const texts = new ThreadCache<string>();
const compiled = new ThreadCache<Compiled>();
const exportNames = new ThreadCache<readonly string[]>();

export const textOf = (file: string): string =>
  texts.get(file, () => readFileSync(file, 'utf8').replace(/^\uFEFF/, ''));

export const compileFile = (file: string, dialect: Dialect): Compiled =>
  compiled.get(dialect.isTsx ? `${file}\0tsx` : file, () => compile(textOf(file), file, dialect));

/** For code that a program passes to `module._compile`. */
export const compileText = (text: string, file: string): Compiled => outsideSimulation(() => compileScript(text, file));

function compile(text: string, file: string, { isTsx }: Dialect): Compiled {
  const extension = extname(file);
  const type = /^\.[cm][jt]s$/.test(extension)
    ? { c: 'commonjs', m: 'module' }[extension[1]!]
    : packageScopeOf(dirname(file))?.type;
  const code = /^\.[cm]?ts$/.test(extension) ? stripTypes(text, file, isTsx, type === 'module') : text;
  if (type === 'module') return compileModule(code, pathToFileURL(file).href);
  try {
    return compileScript(code, file);
  } catch (error) {
    if (type === 'commonjs') throw error;
    // Without a declared type, a file that is valid only as an ES module is one.
    try {
      return compileModule(code, pathToFileURL(file).href);
    } catch (moduleError) {
      throw /\b(import|export|await)\b/.test((error as Error).message) ? moduleError : error;
    }
  }
}

function compileScript(code: string, filename: string): CompiledScript {
  try {
    const run = compileFunction(rewriteDynamicImports(code), scriptParameters, { filename });
    return { format: 'commonjs', code, run: run as CompiledScript['run'] };
  } catch (error) {
    const { message, stack = '' } = error as Error;
    // The first line of the stack is the file and line of the syntax error.
    throw new SyntaxError(`${message} (${stack.split('\n', 1)[0]})`, { cause: error });
  }
}

/** Keeps line numbers. Unlike Node, tsx drops unused imports, and converts to CommonJS unless the type is `module`. */
function stripTypes(text: string, filePath: string, isTsx: boolean, isModule: boolean): string {
  // Sucrase would drop such a namespace silently, and it leaves decorators, which V8 cannot run.
  const namespace =
    /^([ \t]*)(export )?namespace [\w.]+ \{\r?\n(\1[ \t].*\r?\n|\r?\n)*?\1\s+export (const|let|var|(async )?function|class|enum)\b/m;
  if (namespace.test(text)) throw codedError(unsupportedSyntax, 'a TypeScript namespace that contains values');
  const { code } = transform(text, {
    filePath,
    transforms: isTsx && !isModule ? ['typescript', 'imports'] : ['typescript'],
    disableESTransforms: true,
    keepUnusedImports: !isTsx,
    preserveDynamicImport: true,
  });
  if (/^\s*@\w/m.test(code) && /Unexpected character '@'/.test(syntaxErrorIn(code)))
    throw codedError(unsupportedSyntax, 'a decorator');
  return code;
}

function syntaxErrorIn(code: string): string {
  try {
    compileModule(code, '');
    return '';
  } catch (error) {
    return (error as Error).message;
  }
}

/** The names that an ES module can import from a CommonJS file. Node finds them with the same lexer. */
export const exportNamesOf = (file: string, dialect: Dialect): readonly string[] =>
  exportNames.get(`${file}\0${dialect.conditions}\0${dialect.isTsx}`, () => {
    initSync();
    const names = new Set<string>();
    const files = new Set([file]);
    for (const one of files) {
      try {
        const source = compileFile(one, dialect);
        if (source.format !== 'commonjs') continue;
        const { exports, reexports } = findExports(source.code);
        for (const name of exports) names.add(name);
        for (const request of reexports) {
          const target = resolveRequire(request, dirname(one), searchPathsOf(dirname(one)), dialect);
          if (target !== undefined && !/\.(json|node)$/.test(target)) files.add(target);
        }
      } catch {
        // Such a file has no named exports. Evaluation reports the error.
      }
    }
    return [...names];
  });
