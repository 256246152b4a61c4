import { join } from 'node:path';
import { execa } from 'execa';
import { argumentsOf, outlivesRun, type RunPlan } from '../config/plan.ts';
import type { RunSummary } from '../store/run-summary.ts';
import { errorFields } from '../store/run-summary.ts';
import { exitCodes } from '../support/exit-codes.ts';
import { now } from '../support/host.ts';
import { root } from '../support/installation.ts';

export interface CampaignOptions {
  readonly store: string;
  /** See `RunRecord.campaign`. */
  readonly id?: string;
  /** Number of concurrent runs. Each is a separate process with its own cluster. */
  readonly jobs: number;
  readonly signal: AbortSignal;
  readonly onStart: (plan: RunPlan) => void;
  readonly onEnd: (ended: FinishedRun) => void;
}

/** A finished run with its summary or fatal error. A run interrupted by Ctrl-C may exit before it reports either. */
export interface FinishedRun {
  readonly plan: RunPlan;
  readonly startedAt: Date;
  readonly wallMs: number;
  readonly result:
    | { readonly kind: 'summary'; readonly summary: RunSummary }
    | { readonly kind: 'error'; readonly why: string }
    | { readonly kind: 'interrupted' };
}

const sigintDelayMs = 2000;
const launcher = join(root, 'harness/cli/faultline.js');

/**
 * Executes the plans in order, `jobs` at a time. Each run is a separate process, so a crash affects no other run and
 * the timestamps in its history depend only on its own event loop. The campaign holds each run's stdin open, so the
 * runs exit with it even if it is killed.
 *
 * Runs on the user's own clusters execute one at a time, even for different systems: two names may refer to one host,
 * and copies of a Compose project share its fixed ports and named volumes.
 */
export async function runCampaign(plans: readonly RunPlan[], options: CampaignOptions): Promise<FinishedRun[]> {
  const ended: FinishedRun[] = [];
  const waiting = [...plans];
  let exclusive: RunPlan | undefined;
  // A worker that finds only blocked runs ends. The worker that blocks them executes them.
  const next = (): RunPlan | undefined => {
    const at = waiting.findIndex(({ environment }) => exclusive === undefined || !outlivesRun(environment));
    return at === -1 ? undefined : waiting.splice(at, 1)[0];
  };
  const work = async (): Promise<void> => {
    for (let plan = next(); plan !== undefined && !options.signal.aborted; plan = next()) {
      if (outlivesRun(plan.environment)) exclusive = plan;
      options.onStart(plan);
      const run = await runInChildProcess(plan, options);
      if (exclusive === plan) exclusive = undefined;
      ended.push(run);
      options.onEnd(run);
    }
  };
  await Promise.all(Array.from({ length: Math.min(options.jobs, plans.length) }, work));
  return ended;
}

async function runInChildProcess(plan: RunPlan, { store, id, signal }: CampaignOptions): Promise<FinishedRun> {
  const startedAt = now();
  const campaign = id === undefined ? [] : ['--campaign', id];
  const child = execa(
    process.execPath,
    [launcher, ...argumentsOf(plan), '--store', store, ...campaign, '--json', '--end-with-stdin'],
    {
      stdin: 'pipe',
      stdout: 'pipe',
      stderr: 'pipe',
      reject: false,
      // Ctrl-C reaches the terminal's whole process group. In all other cases, closing stdin stops the run.
      cleanup: true,
    },
  );
  let sigintTimer: NodeJS.Timeout | undefined;
  const stop = (): void => {
    child.stdin.end();
    // A run that is checking a long history does not read its input, but reacts to SIGINT.
    sigintTimer = setTimeout(() => child.kill('SIGINT'), sigintDelayMs);
  };
  signal.addEventListener('abort', stop, { once: true });
  const { stdout, stderr, exitCode, durationMs } = await child;
  clearTimeout(sigintTimer);
  signal.removeEventListener('abort', stop);
  const isInterrupted = signal.aborted && exitCode === undefined && stdout === '';
  const result = isInterrupted ? ({ kind: 'interrupted' } as const) : resultOf(stdout, stderr, exitCode);
  return { plan, startedAt, wallMs: durationMs, result };
}

function resultOf(stdout: string, stderr: string, exitCode: number | undefined): FinishedRun['result'] {
  try {
    const summary = JSON.parse(stdout) as RunSummary;
    if (exitCode !== exitCodes.error || summary.infrastructureError !== undefined) return { kind: 'summary', summary };
    // The run has a verdict, but its process also hit an uncaught error.
    return {
      kind: 'summary',
      summary: { ...summary, ...errorFields(causeIn(stderr) ?? `the run exited with code ${exitCode}`) },
    };
  } catch {
    const why = causeIn(stderr);
    return { kind: 'error', why: why ?? `the run exited with code ${exitCode} and no message` };
  }
}

/** Extracts the cause of a failure from a run's stderr: the last error message, or else the last line. */
export function causeIn(stderr: string): string | undefined {
  const lines = stderr.split('\n').filter((line) => line.trim() !== '');
  const errorLine = lines.findLast((line) => /^(faultline: |\w*Error\b)/.test(line));
  return (errorLine ?? lines.at(-1))?.replace(/^faultline: /, '');
}
