/**
 * The tools that run TypeScript. They differ in decorator metadata, class fields and resolution, so each file is
 * compiled by the project's own installation of the tool in the command. That happens outside the simulation.
 */
import { createRequire } from 'node:module';
import { dirname, extname, resolve } from 'node:path';
import host from 'node:process';
import { compileFunction } from 'node:vm';
import { createFilesMatcher, createPathsMatcher, getTsconfig, parseTsconfig } from 'get-tsconfig';
import { hostFiles } from './files.ts';
import { onOriginalLines } from './original-lines.ts';
import { isInstalled, urlOf } from './paths.ts';
import { stripWithSucrase } from './strip-types.ts';
import { ThreadCache } from './thread-cache.ts';

/** Undefined if the syntax decides. */
export type ModuleType = 'commonjs' | 'module' | undefined;

export interface TypeScriptTool {
  /** Identifies the tool and its settings. */
  readonly key: string;
  /** The extensions that `require` tries, in order. */
  readonly extensions: readonly string[];
  /** Whether `import` also tries extensions and index files, and loads JSON without an attribute. */
  readonly isLenient?: boolean;
  readonly preloads?: readonly string[];
  /** How Node treats the TypeScript that the tool does not compile. */
  readonly mode?: 'strip' | 'transform';
  readonly aliasesOf?: ((specifier: string) => readonly string[]) | null;
  /** The TypeScript files that a path such as `a.js` may stand for. */
  sourcesOf?(path: string): readonly string[];
  /** What `import()` returns instead of the namespace, if anything. */
  resultOfImport?(namespace: { readonly default?: unknown }): unknown;
  /** Returns JavaScript with the same line numbers, or undefined for a file that it leaves to Node. */
  compile?(text: string, file: string, type: ModuleType): { source: string; format: ModuleType } | undefined;
}

interface Esbuild {
  transformSync(text: string, options: object): { readonly code: string };
}

interface TsNodeService {
  readonly options: Partial<Record<'esm' | 'experimentalResolver' | 'preferTsExts', boolean>> & { require?: string[] };
  ignored(file: string): boolean;
  compile(text: string, file: string): string;
}

const nodeExtensions = ['.js', '.json', '.node'];
const tools = new ThreadCache<TypeScriptTool>();
const isTypeScript = (file: string): boolean => /\.([cm]?ts|[jt]sx)$/.test(file);

function sourcesOf(path: string): string[] {
  const source = path.replace(/\.([cm]?)js(x?)$/, '.$1ts$2');
  return source === path ? [] : [source, `${source}x`];
}

const lenient = { extensions: ['.js', '.ts', '.tsx', '.jsx', '.json', '.node'], isLenient: true, sourcesOf };

export const nodeTool = (mode: 'strip' | 'transform'): TypeScriptTool => ({
  key: mode,
  extensions: nodeExtensions,
  mode,
});

/** For faultline's config files, which need no tool and may be ES modules in any package. */
export const configTool = (directory: string): TypeScriptTool =>
  tools.get(`config ${directory}`, (key) => {
    const tsconfig = getTsconfig(directory);
    return {
      ...lenient,
      key,
      aliasesOf: tsconfig && createPathsMatcher(tsconfig),
      compile(text, file, type) {
        if (isInstalled(file) && !isTypeScript(file)) return undefined;
        const source = isTypeScript(file) ? stripWithSucrase(text, file, false) : text;
        return { source, format: type === 'module' ? type : undefined };
      },
    };
  });

/** `installed` is a file of the tool's package. */
export const tsxTool = (installed: string, directory: string, project: string | undefined): TypeScriptTool =>
  tools.get(JSON.stringify([installed, directory, project]), (key) => {
    const path = project && resolve(directory, project);
    const tsconfig = path ? { path, config: parseTsconfig(path) } : getTsconfig(directory);
    const configOf = tsconfig && createFilesMatcher(tsconfig);
    const esbuild = esbuildOf(installed);
    return {
      ...lenient,
      key,
      aliasesOf: tsconfig && createPathsMatcher(tsconfig),
      resultOfImport: ({ default: exports }) =>
        typeof exports === 'object' && exports && '__esModule' in exports ? exports : undefined,
      compile(text, file, type) {
        if (!isTypeScript(file) && (type === 'module' || isScript(text))) return undefined;
        const meta = JSON.stringify({ url: urlOf(file), filename: file, dirname: dirname(file) });
        const { code } = esbuild.transformSync(text, {
          sourcefile: file,
          loader: /[jt]sx?$/.exec(extname(file))?.[0] ?? 'js',
          tsconfigRaw: configOf?.(file),
          target: `node${host.versions.node}`,
          keepNames: true,
          sourcemap: 'inline',
          sourcesContent: false,
          ...(type === 'module'
            ? { format: 'esm' }
            : { format: 'cjs', platform: 'node', define: { 'import.meta': meta } }),
        });
        return { source: onOriginalLines(code), format: type ?? 'commonjs' };
      },
    };
  });

function isScript(text: string): boolean {
  try {
    if (/^\s*(import|export)\b/m.test(text)) compileFunction(text);
    return true;
  } catch {
    return false;
  }
}

/** By default, esbuild would leave a thread and a process running. */
function esbuildOf(installed: string): Esbuild {
  const { env } = host;
  host.env = { ...env, ESBUILD_WORKER_THREADS: '0' };
  try {
    return createRequire(installed)('esbuild');
  } finally {
    host.env = env;
  }
}

/** `options` are those of ts-node's `create`. */
export const tsNodeTool = (installed: string, script: string, options: object): TypeScriptTool =>
  tools.get(JSON.stringify([installed, options]), (key) => {
    const require = createRequire(installed);
    const service: TsNodeService = require('ts-node').create(options);
    // `create` has replaced the stack traces of the whole thread.
    require('@cspotcode/source-map-support').uninstall();
    // The first file takes as long as a type check of the project, which must not count as a callback of the program.
    if (hostFiles.kindOf(script) === 'file' && !service.ignored(script))
      service.compile(hostFiles.read(script), script);
    const { esm, experimentalResolver, preferTsExts, require: preloads = [] } = service.options;
    return {
      key,
      preloads,
      extensions: preferTsExts ? ['.ts', '.tsx', ...nodeExtensions] : [...nodeExtensions, '.ts', '.tsx'],
      ...((esm || experimentalResolver) && { sourcesOf }),
      compile: (text, file, format) =>
        service.ignored(file) ? undefined : { source: onOriginalLines(service.compile(text, file)), format },
    };
  });
