import { exitCodes } from '../../harness/support/exit-codes.ts';

type Outcome = number | keyof typeof exitCodes | null | undefined;

/** A run's summary, or the result of execa or of `faultline()`. */
interface Ended {
  readonly verdict?: Outcome;
  readonly exitCode?: Outcome;
  readonly code?: unknown;
}

const codeOf = (outcome: unknown) =>
  typeof outcome === 'string' ? exitCodes[outcome as keyof typeof exitCodes] : outcome;

/**
 * The only way for a test to repeat a run. On a busy machine a run may be undecided, or miss a bug. A violation or an
 * error is never retried, since that could hide a false violation. Outcomes are verdicts or exit codes.
 */
export async function retryInconclusive<Result extends Ended>(
  run: (isRetry: boolean) => Promise<Result>,
  { expected, attempts = 2 }: { readonly expected?: Outcome; readonly attempts?: number } = {},
): Promise<Result> {
  for (let attempt = 1; ; attempt++) {
    const result = await run(attempt > 1);
    const code = codeOf(result.verdict ?? result.exitCode ?? result.code);
    const isUndecided = code === exitCodes.undecided && codeOf(expected) !== exitCodes.undecided;
    const isMissedBug = code === exitCodes.pass && codeOf(expected) === exitCodes.violation;
    if (attempt >= attempts || !(isUndecided || isMissedBug)) return result;
  }
}
