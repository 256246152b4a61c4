import { appendFileSync } from 'node:fs';
import { exitCodes } from '../../harness/support/exit-codes.ts';

type Outcome = number | keyof typeof exitCodes | null | undefined;

/** A run's summary, or the result of execa or of `faultline()`. */
interface Ended {
  readonly verdict?: Outcome;
  readonly exitCode?: Outcome;
  readonly code?: unknown;
  readonly why?: unknown;
  readonly command?: unknown;
}

const codeOf = (outcome: unknown) =>
  typeof outcome === 'string' ? exitCodes[outcome as keyof typeof exitCodes] : outcome;

/**
 * Returns a function that reports a retry with the calling test's file and line. `.ci/run` collects the reports in the
 * file `FAULTLINE_RETRY_LOG`. Call this before any `await`, while the test is on the stack.
 */
export function retryLogger(): (reason: string) => void {
  const places = new Error().stack!.replaceAll(/\?vitest=\d+/g, '').match(/\btest\/[^\s:]+:\d+/g) ?? [];
  const place = places.findLast((one) => one.includes('.test.ts')) ?? places.at(-1);
  return (reason) => {
    const line = `retried: ${place}: ${reason.replaceAll(/\s+/g, ' ')}`;
    if (process.env.FAULTLINE_RETRY_LOG) appendFileSync(process.env.FAULTLINE_RETRY_LOG, `${line}\n`);
    else console.warn(line);
  };
}

/**
 * The only way for a test to repeat a run. On a busy machine a run may be undecided, or miss a bug. A violation or an
 * error is never retried, since that could hide a false violation. Outcomes are verdicts or exit codes.
 */
export async function retryInconclusive<Result extends Ended>(
  run: (isRetry: boolean) => Promise<Result>,
  { expected, attempts = 2 }: { readonly expected?: Outcome; readonly attempts?: number } = {},
): Promise<Result> {
  const logRetry = retryLogger();
  for (let attempt = 1; ; attempt++) {
    const result = await run(attempt > 1);
    const code = codeOf(result.verdict ?? result.exitCode ?? result.code);
    const isUndecided = code === exitCodes.undecided && codeOf(expected) !== exitCodes.undecided;
    const isMissedBug = code === exitCodes.pass && codeOf(expected) === exitCodes.violation;
    if (attempt >= attempts || !(isUndecided || isMissedBug)) return result;
    const detail = result.why ?? result.command;
    logRetry(`attempt ${attempt} ${isUndecided ? 'was undecided' : 'missed the bug'}${detail ? `: ${detail}` : ''}`);
  }
}
