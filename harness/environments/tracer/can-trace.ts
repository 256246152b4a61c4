// Not execa: this also runs in a container without node_modules.
import { execFile } from 'node:child_process';
import { realTime } from '../../support/real-time.ts';
import { TracedClock } from './traced-clock.ts';
import { Tracer } from './tracer.ts';

const timeout = 30_000;
const dayMs = 86_400_000;

/** Shifts the clock of `date`, since a host may forbid ptrace, seccomp, shared memory or changes to the vDSO. */
export async function hostObstacle(program: string): Promise<string | undefined> {
  const clock = new TracedClock(realTime());
  const tracer = new Tracer(program, '/', [clock]);
  let failure: string | undefined;
  try {
    const [, ...launch] = await tracer.launcher();
    await clock.jump(2 * dayMs);
    const [stdout, stderr] = await new Promise<[string, string]>((resolve) =>
      execFile(program, [...launch, 'date', '+%s'], { timeout }, (_, ...output) => resolve(output)),
    );
    if (!(Number(stdout) * 1000 > Date.now() + dayMs)) failure = stderr.trim() || 'the clock of date did not move';
  } catch (error) {
    failure = (error as Error).message;
  }
  await tracer.end();
  return failure && `this host does not allow it: ${tracer.problem ?? failure}`;
}
