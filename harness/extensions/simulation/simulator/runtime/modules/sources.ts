/** Compiles each text once per thread. A compiled function has no state, so all processes share it. */
import { dirname, extname } from 'node:path';
import { compileFunction } from 'node:vm';
import { parse as findExports, initSync } from 'cjs-module-lexer';
import { restartCallbackTimer } from '../callback-timer.ts';
import { outsideSimulation } from '../current.ts';
import type { SimulatedProcess } from '../simulated-process.ts';
import { type Disk, type Files, hostFiles } from './files.ts';
import { packageScopeOf, searchPathsOf } from './packages.ts';
import { urlOf } from './paths.ts';
import type { Resolver } from './resolution.ts';
import { stripAsNode, unsupportedSyntax } from './strip-types.ts';
import { ThreadCache } from './thread-cache.ts';
import { type CompiledModule, compileModule, importParameters, rewriteDynamicImports } from './transform.ts';
import type { ModuleType, TypeScriptTool } from './typescript-tools.ts';

interface CompiledScript {
  readonly format: 'commonjs';
  /** Takes `scriptParameters`. */
  readonly run: (...args: unknown[]) => unknown;
  /** Found with the same lexer as in Node. */
  exportNames(): { readonly exports: readonly string[]; readonly reexports: readonly string[] };
}

export type Compiled = CompiledScript | CompiledModule;

/** The result of a `load` hook. Without a format, the syntax decides. */
export interface Source {
  readonly source: string;
  readonly format: string | undefined;
}

const scriptParameters = ['exports', 'require', 'module', '__filename', '__dirname', ...importParameters];
/** Hooks and the node's own writes give a file more than one text. */
const maxTextsPerFile = 4;
/** V8 copies an object literal five times as fast as it parses JSON, but compiling the literal takes longer. */
const minLiteralLength = 10_000;

const newCaches = () => ({
  sources: new ThreadCache<Source>(),
  compiled: new ThreadCache<(Source & { readonly result: Compiled })[]>(),
});
const cachesOfTools = new ThreadCache<ReturnType<typeof newCaches>>();
const literals = new ThreadCache<{ readonly text: string; readonly create: () => unknown }>();

export class Sources {
  readonly #process: SimulatedProcess;
  readonly #disk: Disk;
  readonly #tool: TypeScriptTool;
  readonly #caches: ReturnType<typeof newCaches>;

  constructor(process: SimulatedProcess, disk: Disk, tool: TypeScriptTool) {
    this.#process = process;
    this.#disk = disk;
    this.#tool = tool;
    this.#caches = cachesOfTools.get(tool.key, newCaches);
  }

  read(file: string): Source {
    try {
      if (this.#disk.isChanged(file)) return this.#read(file, this.#disk.simulated);
      return this.#caches.sources.get(file, () => this.#read(file, hostFiles));
    } catch (error) {
      return this.#fail(file, error);
    }
  }

  /** `name` is a file, or a URL of another kind. */
  compile({ source, format }: Source, name: string): Compiled {
    const known = this.#caches.compiled.get(name, () => []);
    for (const one of known) if (one.source === source && one.format === format) return one.result;
    try {
      const result = asCompiler(() => {
        const code = format?.endsWith('typescript') ? stripAsNode(source, name, this.#tool.mode ?? 'strip') : source;
        return compile(code, name, format?.split('-')[0]);
      });
      if (known.unshift({ source, format, result }) > maxTextsPerFile) known.pop();
      return result;
    } catch (error) {
      return this.#fail(name, error);
    }
  }

  parseJson(text: string, file: string): unknown {
    try {
      if (text.length < minLiteralLength || this.#disk.isChanged(file)) return JSON.parse(text);
      const literal = literals.get(file, () => ({ text, create: literalOf(text) }));
      return literal.text === text ? literal.create() : JSON.parse(text);
    } catch (error) {
      throw Object.assign(error as Error, { message: `${file}: ${(error as Error).message}` });
    }
  }

  /** The names that an ES module can import from a CommonJS file. */
  exportNamesOf(script: Compiled, file: string, resolver: Resolver): readonly string[] {
    const names = new Set<string>();
    const files = new Set([file]);
    for (const one of files) {
      try {
        const compiled = one === file ? script : this.compile(this.read(one), one);
        if (compiled.format !== 'commonjs') continue;
        const { exports, reexports } = compiled.exportNames();
        for (const name of exports) names.add(name);
        for (const request of reexports) {
          const target = resolver.require(request, dirname(one), searchPathsOf(dirname(one)));
          if (target !== undefined && !/\.(json|node)$/.test(target)) files.add(target);
        }
      } catch {
        // Such a file has no named exports. Evaluation reports the error.
      }
    }
    return [...names];
  }

  #read(file: string, files: Files): Source {
    const source = files.read(file);
    if (file.endsWith('.json')) return { source, format: 'json' };
    const type = typeOf(file, files);
    const format = /\.[cm]?ts$/.test(file) ? `${type ? `${type}-` : ''}typescript` : type;
    return asCompiler(() => this.#tool.compile?.(source, file, type)) ?? { source, format };
  }

  #fail(file: string, error: unknown): never {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === unsupportedSyntax) this.#process.refuse(`loads ${file}, which has ${message}`, 'compile it first');
    throw error;
  }
}

/** The time of a compilation is not the program's. */
function asCompiler<T>(work: () => T): T {
  try {
    return outsideSimulation(work);
  } finally {
    restartCallbackTimer();
  }
}

function typeOf(file: string, files: Files): ModuleType {
  const extension = extname(file);
  if (/^\.[cm][jt]s$/.test(extension)) return extension[1] === 'c' ? 'commonjs' : 'module';
  const type = packageScopeOf(dirname(file), files)?.type;
  return type === 'commonjs' || type === 'module' ? type : undefined;
}

function literalOf(text: string): () => unknown {
  // In a literal, this key would set the prototype.
  if (JSON.stringify(JSON.parse(text)).includes('"__proto__"')) return () => JSON.parse(text);
  return compileFunction(`return (${text});`) as () => unknown;
}

function compile(code: string, name: string, type: string | undefined): Compiled {
  const asModule = () => compileModule(code, /^[\w+.-]{2,}:/.test(name) ? name : urlOf(name));
  if (type === 'module') return asModule();
  try {
    return compileScript(code, name);
  } catch (error) {
    if (type === 'commonjs') throw error;
    // Without a declared type, a file that is valid only as an ES module is one.
    try {
      return asModule();
    } catch (moduleError) {
      throw /\b(import|export|await)\b/.test((error as Error).message) ? moduleError : error;
    }
  }
}

function compileScript(code: string, filename: string): CompiledScript {
  let names: ReturnType<CompiledScript['exportNames']> | undefined;
  const lex = () => {
    initSync();
    return findExports(code);
  };
  try {
    const run = compileFunction(rewriteDynamicImports(code), scriptParameters, { filename }) as CompiledScript['run'];
    return { format: 'commonjs', run, exportNames: () => (names ??= asCompiler(lex)) };
  } catch (error) {
    const { message, stack = '' } = error as Error;
    // The first line of the stack is the file and line of the syntax error.
    throw new SyntaxError(`${message} (${stack.split('\n', 1)[0]})`, { cause: error });
  }
}
