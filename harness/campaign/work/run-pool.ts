/** Child processes that each execute several runs in turn. Starting a process costs more than the run of a crash point. */
import { createInterface } from 'node:readline';
import { execa } from 'execa';
import { configPath } from '../../config/in-use.ts';
import { plan } from '../../run/plan.ts';
import { runAndStore } from '../../run/stored-run.ts';
import { summarise } from '../../store/run-summary.ts';
import { now } from '../../support/host.ts';
import { onInterrupt } from '../../support/interrupt.ts';
import { failureOf, launcher } from './child-run.ts';
import { bundledCliFor, usesOnlyOwnCode } from './clone-bundle.ts';
import type { RunResult, RunUnit } from './unit.ts';

/** Bounds whatever a run leaves behind in its process. */
const maxRunsPerProcess = 40;

/** A user's module may keep state from one run to the next. */
export const canShareProcess = ({ request }: RunUnit): boolean =>
  request.at !== undefined && usesOnlyOwnCode(request) && configPath() === undefined;

class Member {
  runs = 0;
  readonly #child;
  readonly #replies: AsyncIterator<string>;

  constructor(cli: string, store: string) {
    const options = { reject: false, buffer: { stdout: false } } as const;
    this.#child = execa(process.execPath, [cli, 'crash', '--pool-member', '--store', store], options);
    this.#replies = createInterface(this.#child.stdout)[Symbol.asyncIterator]();
  }

  async run(unit: RunUnit, signal: AbortSignal): Promise<RunResult['result']> {
    this.runs++;
    const stop = (): void => void this.stop();
    signal.addEventListener('abort', stop);
    this.#child.stdin.write(`${JSON.stringify(unit)}\n`);
    const reply = await this.#replies.next();
    signal.removeEventListener('abort', stop);
    if (!reply.done) return { kind: 'summary', summary: JSON.parse(reply.value) };
    const { stderr, exitCode } = await this.#child;
    return signal.aborted ? { kind: 'interrupted' } : failureOf(stderr, exitCode);
  }

  async stop(): Promise<void> {
    this.#child.stdin.end();
    await this.#child;
  }
}

export class RunPool {
  readonly #idle: Member[] = [];

  async run(unit: RunUnit, store: string, signal: AbortSignal): Promise<RunResult> {
    const cli = (await bundledCliFor(unit.request)) ?? launcher;
    const start = now();
    let result: RunResult['result'] = { kind: 'interrupted' };
    if (!signal.aborted) {
      const member = this.#idle.pop() ?? new Member(cli, store);
      result = await member.run(unit, signal);
      const isHealthy = result.kind === 'summary' && result.summary.infrastructureError === undefined;
      if (isHealthy && member.runs < maxRunsPerProcess) this.#idle.push(member);
      else await member.stop();
    }
    return { startedAt: start.toISOString(), wallMs: now().getTime() - start.getTime(), result };
  }

  async stop(): Promise<void> {
    await Promise.all(this.#idle.splice(0).map((member) => member.stop()));
  }
}

/** The child's end: a unit on each line of its input, and a summary on each line of its output. An error ends it. */
export async function serveRuns(store: string): Promise<void> {
  const { signal } = onInterrupt({ endWithStdin: true });
  for await (const line of createInterface({ input: process.stdin, signal })) {
    const { request, campaign } = JSON.parse(line) as RunUnit;
    const done = await runAndStore({ plan: plan(request), store, signal, campaign, quiet: true });
    // An uncaught error aborts the signal too, and must not end as a pass.
    if (signal.aborted && done.verdict.verdict !== 'violation') return;
    process.stdout.write(`${JSON.stringify(summarise(done))}\n`);
  }
}
