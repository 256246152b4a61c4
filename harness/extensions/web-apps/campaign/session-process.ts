/** Both ends of a `RaceSession` in a child process. Sessions that shared an event loop would delay each other. */

import { configArguments } from '../../../config/in-use.ts';
import { Child, Parent } from '../../../run/jobs/child-protocol.ts';
import type { RaceVerdict } from '../../../store/race-record.ts';
import { EnvironmentError, UsageError } from '../../../support/errors.ts';
import { adviseFor, currentInvocation, type Invocation } from '../../../support/settings.ts';
import { planRaces, type RaceRequest } from '../race/plan.ts';
import { RaceSession, type Selection, type SessionOptions } from '../race/session.ts';

interface Setup extends Pick<SessionOptions, 'store' | 'directory'> {
  readonly request: RaceRequest;
  readonly names: readonly string[];
  readonly invocation: Invocation;
}

type Call = { setup: Setup; selection: Selection };
/** A value or an error ends the replies to a call. The value after the last call is the session's notes. */
type Reply = { progress: string } | { finding: RaceVerdict } | { value: unknown } | { error: string; isUsage: boolean };

/** Time for an aborted session to stop its application. */
const killAfterMs = 60_000;

export class SessionProcess {
  /** Detached, so that Ctrl-C reaches the parent first. Standard output is for the results. */
  readonly #child = new Child<Call, Reply>(['race', '--child', ...configArguments()], {
    stdio: ['ignore', 2, 2],
    buffer: false,
    detached: true,
  });
  readonly #setup: Setup;
  readonly #options: SessionOptions;

  constructor(request: RaceRequest, names: readonly string[], options: SessionOptions) {
    const { store, directory, signal } = options;
    this.#options = options;
    this.#setup = { request, names, store, directory, invocation: currentInvocation() };
    const abort = (): void => this.#child.abort(String(signal.reason), { SIGKILL: killAfterMs });
    if (signal.aborted) abort();
    signal.addEventListener('abort', abort);
    void this.#child.exited.then(() => signal.removeEventListener('abort', abort));
  }

  decide({ race, part }: Selection): Promise<RaceVerdict[]> {
    this.#child.send({ call: { setup: this.#setup, selection: { race, part } } });
    return this.#nextValue();
  }

  async stop(): Promise<readonly string[]> {
    const notes = this.#nextValue<string[]>().catch(({ message }: Error) => [message]);
    await this.#child.end();
    return notes;
  }

  async #nextValue<Value>(): Promise<Value> {
    for (let reply = await this.#child.receive(); reply !== undefined; reply = await this.#child.receive()) {
      if ('value' in reply) return reply.value as Value;
      if ('error' in reply) throw new (reply.isUsage ? UsageError : EnvironmentError)(reply.error);
      if ('finding' in reply) this.#options.onFinding?.(reply.finding);
      else this.#options.onProgress?.(reply.progress);
    }
    const { signal, exitCode } = await this.#child.exited;
    throw new EnvironmentError(`the process of a job ended with ${signal ?? `exit code ${exitCode}`}`);
  }
}

/** The child's end. */
export async function serveSession(): Promise<void> {
  const parent = new Parent<Call, Reply>('stopped with its command');
  const { signal } = parent;
  const onProgress = (progress: string): void => void parent.send({ progress });
  const onFinding = (finding: RaceVerdict): void => void parent.send({ finding });
  let session: RaceSession | undefined;
  for await (const [call] of parent.calls) {
    try {
      const { request, names, invocation, ...where } = call.setup;
      using _ = adviseFor({ ...invocation, system: request.system });
      session ??= new RaceSession(planRaces(request, names), { ...where, signal, onProgress, onFinding });
      const value = await session.decide(call.selection);
      // The parent would take the race for finished.
      if (signal.aborted && !parent.hasRequestedAbort) throw new Error(`the process of a job was ${signal.reason}`);
      await parent.send({ value });
    } catch (error) {
      await parent.send({ error: (error as Error).message, isUsage: error instanceof UsageError });
    }
  }
  await parent.send({ value: (await session?.stop()) ?? [] });
}
