/** Both ends of a `RaceSession` in a child process. Sessions that shared an event loop would delay each other. */

import { on } from 'node:events';
import { execa, type ResultPromise } from 'execa';
import { configArguments } from '../../config/in-use.ts';
import { planRaces, type RaceRequest } from '../../race/plan.ts';
import { RaceSession, type Selection, type SessionOptions } from '../../race/session.ts';
import type { RaceVerdict } from '../../store/race-record.ts';
import { EnvironmentError, UsageError } from '../../support/errors.ts';
import { interruptAll, onInterrupt } from '../../support/interrupt.ts';
import { adviseFor, currentInvocation, type Invocation } from '../../support/settings.ts';
import { launcher } from '../work/child-run.ts';

interface Setup extends Pick<SessionOptions, 'store' | 'directory'> {
  readonly request: RaceRequest;
  readonly names: readonly string[];
  readonly invocation: Invocation;
}

/** Without a selection, the session stops. */
type Call = { setup: Setup; selection?: Selection } | { abort: string };
type Reply = { progress: string } | { finding: RaceVerdict } | { value: unknown } | { error: string; isUsage: boolean };

/** Time for an aborted session to stop its application. */
const killAfterMs = 60_000;

/** Detached, so that Ctrl-C reaches the parent first. Standard output is for the results. */
const spawning = { stdio: ['ignore', 2, 2], ipc: true, buffer: false, detached: true, reject: false } as const;

export class SessionProcess {
  readonly #child: ResultPromise<typeof spawning>;
  readonly #setup: Setup;
  readonly #options: SessionOptions;
  readonly #replies: AsyncIterator<unknown>;

  constructor(request: RaceRequest, names: readonly string[], options: SessionOptions) {
    const { store, directory, signal } = options;
    this.#options = options;
    this.#setup = { request, names, store, directory, invocation: currentInvocation() };
    this.#child = execa(process.execPath, [launcher, 'race', '--session', ...configArguments()], spawning);
    this.#replies = this.#child.getEachMessage();
    const abort = (): void => {
      void this.#send({ abort: String(signal.reason) });
      setTimeout(() => this.#child.kill('SIGKILL'), killAfterMs).unref();
    };
    if (signal.aborted) abort();
    signal.addEventListener('abort', abort);
    void this.#child.then(() => signal.removeEventListener('abort', abort));
  }

  decide({ race, part }: Selection): Promise<RaceVerdict[]> {
    return this.#call({ setup: this.#setup, selection: { race, part } });
  }

  async stop(): Promise<readonly string[]> {
    const notes = await this.#call<string[]>({ setup: this.#setup }).catch(({ message }: Error) => [message]);
    await this.#child;
    return notes;
  }

  async #call<Value>(call: Call): Promise<Value> {
    await this.#send(call);
    for (let next = await this.#replies.next(); !next.done; next = await this.#replies.next()) {
      const reply = next.value as Reply;
      if ('value' in reply) return reply.value as Value;
      if ('error' in reply) throw new (reply.isUsage ? UsageError : EnvironmentError)(reply.error);
      if ('finding' in reply) this.#options.onFinding?.(reply.finding);
      else this.#options.onProgress?.(reply.progress);
    }
    const { signal, exitCode } = await this.#child;
    throw new EnvironmentError(`the process of a job ended with ${signal ?? `exit code ${exitCode}`}`);
  }

  /** If the child is gone, its replies end. */
  async #send(call: Call): Promise<void> {
    await Promise.resolve()
      .then(() => this.#child.sendMessage(call))
      .catch(() => undefined);
  }
}

/** The child's end. It also stops if its parent is killed. */
export async function serveSession(): Promise<void> {
  if (process.channel === undefined) throw new UsageError('--session is only for the processes of --jobs');
  const { signal } = onInterrupt();
  const send = (reply: Reply) => new Promise((resolve) => process.send!(reply, resolve));
  const onProgress = (progress: string): void => void send({ progress });
  const onFinding = (finding: RaceVerdict): void => void send({ finding });
  let session: RaceSession | undefined;
  let isAborted = false;
  process.channel.ref();
  process.on('disconnect', () => interruptAll('stopped with its command'));
  process.on('message', (call: Call) => {
    if ('abort' in call) isAborted = interruptAll(call.abort);
  });
  for await (const [call] of on(process, 'message', { close: ['disconnect'] }) as AsyncIterable<[Call]>) {
    if ('abort' in call) continue;
    if (call.selection === undefined) break;
    try {
      const { request, names, invocation, ...where } = call.setup;
      using _ = adviseFor({ ...invocation, system: request.system });
      session ??= new RaceSession(planRaces(request, names), { ...where, signal, onProgress, onFinding });
      const value = await session.decide(call.selection);
      // The parent would take the race for finished.
      if (signal.aborted && !isAborted) throw new Error(`the process of a job was ${signal.reason}`);
      await send({ value });
    } catch (error) {
      await send({ error: (error as Error).message, isUsage: error instanceof UsageError });
    }
  }
  await send({ value: (await session?.stop()) ?? [] });
}
