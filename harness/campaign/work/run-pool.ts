/**
 * Child processes that each execute several runs in turn. Loading and compiling the code takes half of the CPU time of
 * a short run's process.
 */

import module from 'node:module';
import { createInterface } from 'node:readline';
import { setFlagsFromString } from 'node:v8';
import { execa } from 'execa';
import { configPath } from '../../config/in-use.ts';
import { outlivesRun } from '../../environments/catalogue.ts';
import { isSimulated } from '../../environments/simulated/is-simulated.ts';
import { plan } from '../../run/plan.ts';
import { runAndStore } from '../../run/stored-run.ts';
import { summarise } from '../../store/run-summary.ts';
import { now } from '../../support/host.ts';
import { onInterrupt, uncaughtErrorReason } from '../../support/interrupt.ts';
import { isModulePath } from '../../support/module-file.ts';
import { runCandidate } from './candidate.ts';
import { failureOf, launcher, sigintDelayMs } from './child-run.ts';
import type { RunResult, RunUnit } from './unit.ts';

/** These bound whatever runs leave behind in a process. After a long run, another start costs little. */
const maxRunsPerProcess = 40;
const maxSharingRunMs = 60_000;

/** A user's module may keep state from one run to the next, and a simulation patches Node. */
export function canShareProcess({ request: { system, workload, environment } }: RunUnit): boolean {
  const hasUserCode = isModulePath(system) || isModulePath(workload) || configPath() !== undefined;
  return !hasUserCode && !outlivesRun(environment) && !isSimulated(environment);
}

class Member {
  runs = 0;
  readonly #child;
  readonly #replies: AsyncIterator<string>;

  constructor(store: string) {
    const options = { reject: false, buffer: { stdout: false } } as const;
    this.#child = execa(process.execPath, [launcher, 'run', '--pool-member', '--store', store], options);
    this.#replies = createInterface(this.#child.stdout)[Symbol.asyncIterator]();
  }

  async run(unit: RunUnit, signal: AbortSignal): Promise<RunResult['result']> {
    this.runs++;
    let timer: NodeJS.Timeout | undefined;
    const stop = (): void => {
      this.#child.stdin.end();
      timer = setTimeout(() => this.#child.kill('SIGINT'), sigintDelayMs);
    };
    signal.addEventListener('abort', stop);
    this.#child.stdin.write(`${JSON.stringify(unit)}\n`);
    const reply = await this.#replies.next();
    signal.removeEventListener('abort', stop);
    clearTimeout(timer);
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
    const start = now();
    let result: RunResult['result'] = { kind: 'interrupted' };
    if (!signal.aborted) {
      const member = this.#idle.pop() ?? new Member(store);
      result = await member.run(unit, signal);
      const isHealthy = result.kind === 'summary' && result.summary.infrastructureError === undefined;
      const isFresh = member.runs < maxRunsPerProcess && now().getTime() - start.getTime() <= maxSharingRunMs;
      if (isHealthy && isFresh && !signal.aborted) this.#idle.push(member);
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
  // By default, a heap this small is collected in full during every run, and most of it is loaded code.
  setFlagsFromString('--heap-growing-percent=200');
  const { signal } = onInterrupt({ endWithStdin: true });
  for await (const line of createInterface({ input: process.stdin, signal })) {
    const { request, campaign, scheduleFile } = JSON.parse(line) as RunUnit;
    const done = await (scheduleFile === undefined
      ? runAndStore({ plan: plan(request), store, signal, campaign, quiet: true })
      : runCandidate(scheduleFile, store, signal));
    // The parent reports an uncaught error, unless the run has proved a violation.
    if (signal.reason === uncaughtErrorReason && done.verdict.verdict !== 'violation') return;
    process.stdout.write(`${JSON.stringify(summarise(done))}\n`);
    // Node writes its cache only at exit, which is too late for the members that start meanwhile.
    module.flushCompileCache?.();
  }
}
