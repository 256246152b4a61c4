import { release } from 'node:os';
import { join } from 'node:path';
import { EnvironmentError } from '../../support/errors.ts';
import { root } from '../../support/installation.ts';
import { buildNative } from '../../support/native-build.ts';
import { hostObstacle } from './can-trace.ts';
import { architectureObstacle } from './system-calls.ts';

/** The stubs of clock.c are copied, so they must refer to no data or function of the compiler. */
export const tracerFlags = ['-fno-stack-protector', '-fno-jump-tables', '-fno-tree-vectorize'];

export const settingObstacle = (): string | undefined =>
  process.env.FAULTLINE_TRACER === 'off' ? 'FAULTLINE_TRACER is off' : undefined;

/** The reason that the tracer cannot work, as far as it is known without a build. */
export const platformObstacle = (): string | undefined =>
  process.platform === 'linux' ? (architectureObstacle() ?? settingObstacle()) : 'this is not Linux';

/** The programs that have worked in this process, which may execute many runs. */
const tried = new Set<string>();

/** Builds the tracer and tries it. Resolves to its path. @throws EnvironmentError with the reason if it cannot work here */
export async function buildTracer(): Promise<string> {
  const known = platformObstacle();
  if (known !== undefined) throw new EnvironmentError(known);
  const directory = await buildNative({
    name: 'tracer',
    directory: join(root, 'harness/environments/tracer/native'),
    platform: `${release()} ${process.arch}`,
    outputs: { tracer: { inputs: '', flags: tracerFlags, sanitizers: 'address,undefined' } },
  });
  const program = join(directory, 'tracer');
  const found = tried.has(program) ? undefined : await hostObstacle(program);
  if (found !== undefined) throw new EnvironmentError(found);
  tried.add(program);
  return program;
}
