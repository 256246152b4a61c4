/**
 * Starts `faultline check FILE --model NAME` in the package from one script, with V8's code cache. Loading the ES
 * modules of the whole CLI takes longer than checking most histories, and Node caches little of their code, or none.
 */
import { mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { Script } from 'node:vm';
import { configIn } from '../config/find.ts';
import { exitCodes } from '../support/exit-codes.ts';
import { compileCache } from '../support/installation.ts';

/** The script's file name, which has a hash of its content. Defined by the build. */
declare const CHECK_SCRIPT: string;

/** The script has no other commands, and cannot share modules with users' code. */
export function canCheckQuickly(args: readonly string[], directory: string): boolean {
  const models = args.flatMap((word, at) =>
    word === '--model' ? [args[at + 1] ?? ''] : word.startsWith('--model=') ? [word.slice('--model='.length)] : [],
  );
  return (
    args[0] === 'check' &&
    models.length > 0 &&
    models.every((name) => /^[a-z][a-z-]*$/.test(name)) &&
    !args.some((word) => /^--($|config|follow|report)/.test(word)) &&
    configIn(directory) === undefined
  );
}

export function checkQuickly(): void {
  const path = join(import.meta.dirname, CHECK_SCRIPT);
  const prefix = join(compileCache, `${CHECK_SCRIPT}-${process.version}-${process.arch}`);
  // A cache has the functions that have run so far. The first violation adds those of the explanation.
  const [basic, complete] = [`${prefix}.basic`, `${prefix}.complete`];
  const completeData = readIfPresent(complete);
  const cachedData = completeData ?? readIfPresent(basic);
  const source = `(function (exports, require, __filename, __dirname, importModule) {${readFileSync(path, 'latin1')}\n})`;
  const script = new Script(source, { filename: path, ...(cachedData && { cachedData }) });
  const isUsable = cachedData !== undefined && script.cachedDataRejected !== true;
  // `import()` does not work in a script that comes from the cache.
  const importModule = (name: string): Promise<unknown> => import(name);
  script.runInThisContext()({}, lazyRequire(createRequire(path)), path, dirname(path), importModule);
  process.once('exit', () => {
    const isViolation = process.exitCode === exitCodes.violation;
    if (isViolation && completeData === undefined) save(complete, script);
    else if (!isUsable) save(completeData === undefined ? basic : complete, script);
  });
}

/** Node's own modules for compression, hashes, processes and threads take long to load, and few checks use them. */
function lazyRequire(require: NodeJS.Require): (name: string) => unknown {
  return (name) => {
    if (!/^node:(child_process|crypto|fs\/promises|perf_hooks|worker_threads|zlib)$/.test(name)) return require(name);
    return new Proxy({}, { get: (_, property) => require(name)[property] });
  };
}

function readIfPresent(path: string): Buffer | undefined {
  try {
    return readFileSync(path);
  } catch {
    return undefined;
  }
}

/** V8 does not verify a cache, so it must appear atomically. The installation may be read-only. */
function save(path: string, script: Script): void {
  const temporary = `${path}.${process.pid}`;
  try {
    mkdirSync(dirname(path), { recursive: true });
    try {
      writeFileSync(temporary, script.createCachedData(), { flag: 'wx', flush: true });
      renameSync(temporary, path);
    } finally {
      rmSync(temporary, { force: true });
    }
  } catch {
    // The next check compiles the script again.
  }
}
