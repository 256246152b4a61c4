/** Both ends of a `RaceSession` in a child process. Sessions that shared an event loop would delay each other. */
import { type ChildProcess, fork } from 'node:child_process';
import { on } from 'node:events';
import { configArguments } from '../../config/in-use.ts';
import { planRaces, type RaceRequest } from '../../race/plan.ts';
import { RaceSession, type Selection, type SessionOptions } from '../../race/session.ts';
import type { RaceVerdict } from '../../store/race-record.ts';
import { EnvironmentError, UsageError } from '../../support/errors.ts';
import { interruptAll, onInterrupt } from '../../support/interrupt.ts';
import { launcher } from '../work/child-run.ts';

interface Setup extends Pick<SessionOptions, 'store' | 'directory'> {
  readonly request: RaceRequest;
  readonly names: readonly string[];
}

/** Without a selection, the session stops. */
type Call = { setup: Setup; selection?: Selection } | { abort: string };
type Reply = { progress: string } | { value: unknown } | { error: string; isUsage: boolean };

/** Time for an aborted session to stop its application. */
const killAfterMs = 60_000;

export class SessionProcess {
  readonly #child: ChildProcess;
  readonly #setup: Setup;
  readonly #exited: Promise<Reply>;
  #onReply: (reply: Reply) => void = () => undefined;

  constructor(
    request: RaceRequest,
    names: readonly string[],
    { store, directory, signal, onProgress }: SessionOptions,
  ) {
    this.#setup = { request, names, store, directory };
    // Detached, so that Ctrl-C reaches this process first. Standard output is for the results.
    const child = fork(launcher, ['race', '--session', ...configArguments()], {
      stdio: ['ignore', 2, 2, 'ipc'],
      detached: true,
      execArgv: [],
    });
    this.#child = child;
    child.on('message', (reply: Reply) => ('progress' in reply ? onProgress?.(reply.progress) : this.#onReply(reply)));
    const abort = (): void => {
      this.#send({ abort: String(signal.reason) });
      setTimeout(() => child.kill('SIGKILL'), killAfterMs).unref();
    };
    if (signal.aborted) abort();
    signal.addEventListener('abort', abort);
    this.#exited = new Promise<string>((resolve) => {
      child.on('error', ({ message }) => resolve(message));
      child.on('close', (code, killedBy) => resolve(killedBy ?? `exit code ${code}`));
    }).then((how) => {
      signal.removeEventListener('abort', abort);
      return { error: `the process of a job ended with ${how}`, isUsage: false };
    });
  }

  decide({ race, part }: Selection): Promise<RaceVerdict[]> {
    return this.#call({ setup: this.#setup, selection: { race, part } });
  }

  async stop(): Promise<readonly string[]> {
    const notes = await this.#call<string[]>({ setup: this.#setup }).catch(({ message }: Error) => [message]);
    await this.#exited;
    return notes;
  }

  async #call<Value>(call: Call): Promise<Value> {
    const replied = new Promise<Reply>((resolve) => {
      this.#onReply = resolve;
    });
    this.#send(call);
    const reply = await Promise.race([replied, this.#exited]);
    if ('error' in reply) throw new (reply.isUsage ? UsageError : EnvironmentError)(reply.error);
    return (reply as { value: Value }).value;
  }

  /** If the child is gone, `#exited` reports that. */
  #send(call: Call): void {
    this.#child.send(call, () => undefined);
  }
}

/** The child's end. It also stops if its parent is killed. */
export async function serveSession(): Promise<void> {
  if (process.channel === undefined) throw new UsageError('--session is only for the processes of --jobs');
  const { signal } = onInterrupt();
  const send = (reply: Reply) => new Promise((resolve) => process.send!(reply, resolve));
  const onProgress = (progress: string): void => void send({ progress });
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
      const { request, names, ...where } = call.setup;
      session ??= new RaceSession(planRaces(request, names), { ...where, signal, onProgress });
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
