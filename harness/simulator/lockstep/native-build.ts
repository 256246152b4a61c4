/** Compiles the conductor and its preloaded library on first use, into the user's cache. */
import { createHash } from 'node:crypto';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
} from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { EnvironmentError } from '../../support/errors.ts';
import { root, userCache } from '../../support/installation.ts';
import { oneLine } from '../../support/terminal.ts';
import { hostLibraries } from '../runtime/builtins/process-report.ts';
import { Refusal } from '../runtime/refusal.ts';

export interface NativeBuild {
  readonly conductor: string;
  readonly library: string;
}

const sources = join(root, 'harness/simulator/lockstep/native');
/** Fortified headers define some of the functions that the library replaces. */
const common = '-std=gnu11 -O2 -Wall -Wextra -Wno-unused-parameter -U_FORTIFY_SOURCE -fno-strict-aliasing'.split(' ');
const strict = ['-Werror', '-g', '-fno-sanitize-recover=all'];

function flagsByOutput(): Readonly<Record<string, readonly string[]>> {
  const isSanitized = Boolean(process.env.FAULTLINE_SANITIZE);
  return {
    conductor: [...common, ...(isSanitized ? [...strict, '-fsanitize=address,undefined'] : [])],
    // AddressSanitizer replaces the same functions as the library, and the servers' allocators.
    'preload.so': [
      ...common,
      '-shared',
      '-fPIC',
      '-ldl',
      '-pthread',
      ...(isSanitized ? [...strict, '-fsanitize=undefined'] : []),
    ],
  };
}

/** @throws Refusal on another platform or without a compiler; EnvironmentError if the build fails */
export async function nativeBuild(): Promise<NativeBuild> {
  const glibc = hostLibraries().header.glibcVersionRuntime;
  if (process.platform !== 'linux' || process.arch !== 'x64' || glibc === undefined)
    throw new Refusal('a database server', 'needs Linux with glibc on x86-64', '', 'run faultline in such a container');
  const files = readdirSync(sources, { recursive: true, encoding: 'utf8' })
    .filter((name) => /\.[ch]$/.test(name))
    .sort();
  const hash = createHash('sha256').update(JSON.stringify([glibc, flagsByOutput()]));
  for (const name of files) hash.update(readFileSync(join(sources, name)));
  const directory = join(privateCache(), hash.digest('hex').slice(0, 16));
  if (!existsSync(directory)) await compile(files, directory);
  return { conductor: join(directory, 'conductor'), library: join(directory, 'preload.so') };
}

function privateCache(): string {
  const directory = join(userCache(), 'lockstep');
  try {
    mkdirSync(directory, { recursive: true, mode: 0o700 });
    const { uid, mode } = statSync(directory);
    if (uid !== process.getuid!() || (mode & 0o022) !== 0) throw new Error('another user can write to it');
    return directory;
  } catch (cause) {
    const advice = 'set FAULTLINE_CACHE_DIR to a directory of your own';
    throw new EnvironmentError(`cannot use ${directory}: ${(cause as Error).message}; ${advice}`, { cause });
  }
}

async function compile(files: readonly string[], directory: string): Promise<void> {
  const staging = mkdtempSync(`${directory}.`);
  try {
    for (const [output, flags] of Object.entries(flagsByOutput())) {
      const inputs = files.filter((name) => name.startsWith(output.split('.')[0]!) && name.endsWith('.c'));
      const built = await execa('cc', ['-o', join(staging, output), ...inputs, ...flags], {
        cwd: sources,
        reject: false,
      });
      if (built.code === 'ENOENT')
        throw new Refusal(
          'a database server',
          'needs a C compiler, and there is no cc',
          '',
          'install gcc and libc6-dev',
        );
      if (built.failed)
        throw new EnvironmentError(`cc cannot build ${output} from ${sources}: ${oneLine(built.stderr)}`);
      // The server's user reads the library through an inherited descriptor.
      chmodSync(join(staging, output), 0o755);
    }
    renameSync(staging, directory);
  } catch (error) {
    if (!existsSync(directory)) throw error; // otherwise another thread was faster
  } finally {
    rmSync(staging, { recursive: true, force: true });
  }
}
