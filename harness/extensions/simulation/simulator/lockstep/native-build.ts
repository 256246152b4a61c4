/** Builds the conductor and its preloaded library. */
import { join } from 'node:path';
import { root } from '../../../../support/installation.ts';
import { buildNative, NoCompiler } from '../../../../support/native-build.ts';
import { hostLibraries } from '../runtime/builtins/process-report.ts';
import { Refusal } from '../runtime/refusal.ts';

export interface NativeBuild {
  readonly conductor: string;
  readonly library: string;
}

const outputs = {
  conductor: { inputs: 'conductor', flags: [], sanitizers: 'address,undefined' },
  // AddressSanitizer replaces the same functions as the library, and the servers' allocators.
  'preload.so': { inputs: 'preload', flags: ['-shared', '-fPIC', '-ldl', '-pthread'], sanitizers: 'undefined' },
};

/** @throws Refusal on another platform or without a compiler; EnvironmentError if the build fails */
export async function nativeBuild(): Promise<NativeBuild> {
  const glibc = hostLibraries().header.glibcVersionRuntime;
  if (process.platform !== 'linux' || process.arch !== 'x64' || glibc === undefined)
    throw new Refusal('a database server', 'needs Linux with glibc on x86-64', '', 'run faultline in such a container');
  const directory = join(root, 'harness/extensions/simulation/simulator/lockstep/native');
  const built = await buildNative({ name: 'lockstep', directory, platform: glibc, outputs }).catch((error: unknown) => {
    if (!(error instanceof NoCompiler)) throw error;
    throw new Refusal('a database server', 'needs a C compiler, and there is no cc', '', 'install gcc and libc6-dev');
  });
  return { conductor: join(built, 'conductor'), library: join(built, 'preload.so') };
}
