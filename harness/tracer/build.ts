import { release } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { EnvironmentError } from '../support/errors.ts';
import { root } from '../support/installation.ts';
import { buildNative } from '../support/native-build.ts';
import { realTime } from '../support/real-time.ts';
import { TracedClock } from './traced-clock.ts';
import { Tracer } from './tracer.ts';

/** The stubs of clock.c are copied, so they must refer to no data or function of the compiler. */
export const tracerFlags = ['-fno-stack-protector', '-fno-jump-tables', '-fno-tree-vectorize'];
const trialTimeoutMs = 30_000;

/** Builds the tracer and tries it. Resolves to its path. @throws EnvironmentError with the reason if it cannot work here */
export async function buildTracer(): Promise<string> {
  if (process.platform !== 'linux' || process.arch !== 'x64') throw new EnvironmentError('it needs Linux on x86-64');
  if (process.env.FAULTLINE_TRACER === 'off') throw new EnvironmentError('FAULTLINE_TRACER is off');
  const directory = await buildNative({
    name: 'tracer',
    directory: join(root, 'harness/tracer/native'),
    platform: release(),
    outputs: { tracer: { inputs: '', flags: tracerFlags, sanitizers: 'address,undefined' } },
  });
  const program = join(directory, 'tracer');
  await shiftClockOfDate(program);
  return program;
}

/** A host may forbid ptrace, seccomp, shared memory or changes to the vDSO. */
async function shiftClockOfDate(program: string): Promise<void> {
  const clock = new TracedClock(realTime());
  const tracer = new Tracer(program, '/', [clock]);
  const dayMs = 86_400_000;
  try {
    const [, ...launch] = await tracer.launcher();
    await clock.jump(2 * dayMs);
    const { stdout, stderr } = await execa(program, [...launch, 'date', '+%s'], {
      reject: false,
      timeout: trialTimeoutMs,
    });
    if (!(Number(stdout) * 1000 > Date.now() + dayMs)) throw new Error(stderr || 'the clock of date did not move');
  } catch (cause) {
    await tracer.end();
    throw new EnvironmentError(`this host does not allow it: ${tracer.problem ?? (cause as Error).message}`, { cause });
  }
  await tracer.end();
}
