/** Compiles C sources on first use, into the user's cache. */
import { createHash } from 'node:crypto';
import { chmodSync, existsSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { EnvironmentError } from './errors.ts';
import { privateCache } from './private-cache.ts';
import { oneLine } from './terminal.ts';

interface Output {
  /** The C files whose paths start with this. */
  readonly inputs: string;
  readonly flags: readonly string[];
  /** Used if FAULTLINE_SANITIZE is set. */
  readonly sanitizers: string;
}

export interface NativeSources {
  readonly name: string;
  readonly directory: string;
  /** Distinguishes the builds of machines that share a cache. */
  readonly platform: string;
  /** By file name. */
  readonly outputs: Readonly<Record<string, Output>>;
}

export class NoCompiler extends EnvironmentError {}

/** Fortified headers define some of the functions that a preloaded library replaces. */
export const commonFlags =
  '-std=gnu11 -O2 -Wall -Wextra -Wno-unused-parameter -U_FORTIFY_SOURCE -fno-strict-aliasing'.split(' ');
const strict = ['-Werror', '-g', '-fno-sanitize-recover=all'];

const flagsOf = ({ flags, sanitizers }: Output): string[] => [
  ...commonFlags,
  ...flags,
  ...(process.env.FAULTLINE_SANITIZE ? [...strict, `-fsanitize=${sanitizers}`] : []),
];

/** Resolves to the directory with the outputs. @throws NoCompiler; EnvironmentError if the build fails */
export async function buildNative(sources: NativeSources): Promise<string> {
  const files = readdirSync(sources.directory, { recursive: true, encoding: 'utf8' })
    .filter((name) => /\.[ch]$/.test(name))
    .sort();
  const hash = createHash('sha256').update(
    JSON.stringify([sources.platform, Object.values(sources.outputs).map(flagsOf)]),
  );
  for (const name of files) hash.update(readFileSync(join(sources.directory, name)));
  const target = join(privateCache(sources.name), hash.digest('hex').slice(0, 16));
  if (!existsSync(target)) await compile(sources, files, target);
  return target;
}

async function compile({ directory, outputs }: NativeSources, files: readonly string[], target: string): Promise<void> {
  const staging = mkdtempSync(`${target}.`);
  try {
    for (const [name, output] of Object.entries(outputs)) {
      const inputs = files.filter((file) => file.startsWith(output.inputs) && file.endsWith('.c'));
      const built = await execa('cc', ['-o', join(staging, name), ...inputs, ...flagsOf(output)], {
        cwd: directory,
        reject: false,
      });
      if (built.code === 'ENOENT') throw new NoCompiler('there is no C compiler named cc');
      if (built.failed)
        throw new EnvironmentError(`cc cannot build ${name} from ${directory}: ${oneLine(built.stderr)}`);
      // A server's user reads a library through an inherited descriptor.
      chmodSync(join(staging, name), 0o755);
    }
    renameSync(staging, target);
  } catch (error) {
    if (!existsSync(target)) throw error; // otherwise another thread was faster
  } finally {
    rmSync(staging, { recursive: true, force: true });
  }
}
