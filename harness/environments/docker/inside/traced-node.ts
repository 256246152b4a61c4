import { existsSync } from 'node:fs';
import type { UserIds } from '../../../support/os-user.ts';
import { realTime } from '../../../support/real-time.ts';
import { TracedClock } from '../../../tracer/traced-clock.ts';
import { Tracer } from '../../../tracer/tracer.ts';
import { hostObstacle } from '../../../tracer/trial.ts';
import { dataDirectory } from '../host.ts';
import { TracedSyncs } from './traced-syncs.ts';

/** See docker/Dockerfile. */
const program = '/usr/local/lib/faultline/tracer';

export async function tracerObstacle(): Promise<string | undefined> {
  if (process.arch !== 'x64') return 'the containers do not run on x86-64';
  return existsSync(program) ? hostObstacle(program) : 'no C compiler could be installed when the image was built';
}

/** Runs each incarnation of a container's node under a tracer. */
export class TracedNode {
  readonly clock: TracedClock;
  readonly syncs: TracedSyncs;
  /** The words that go before the next command. */
  launcher: readonly string[] = [];
  #tracer: Tracer | undefined;

  constructor(mayWatchWrites: boolean, slowestRate: number | undefined) {
    this.clock = new TracedClock(realTime(), slowestRate);
    this.syncs = new TracedSyncs(mayWatchWrites);
  }

  async start(user: UserIds): Promise<void> {
    await this.end();
    this.#tracer = new Tracer(program, dataDirectory, [this.clock, this.syncs]);
    this.launcher = await this.#tracer.launcher(user);
  }

  /** Resolves to the tracer's problem, if it had one. */
  async end(): Promise<string | undefined> {
    const tracer = this.#tracer;
    await tracer?.end();
    return tracer?.problem;
  }
}
