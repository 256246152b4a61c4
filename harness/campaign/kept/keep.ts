/** Turns a shrunk run into a kept finding. */
import { rankOf } from '../../diagnosis/failures/rank.ts';
import type { Schedule } from '../../schedule/schedule.ts';
import type { OtherFailure } from '../../store/diagnosis.ts';
import type { Cause } from '../../store/reproduction.ts';
import { type Replayer, variantOf } from '../replay/attempts.ts';
import type { Rate } from '../replay/luck.ts';
import { faultOf } from '../replay/needs.ts';
import { kindsIn, patternOf, recurs, type Sought } from '../replay/same-violation.ts';
import type { KeptContent } from './kept-file.ts';
import { replaysNeeded } from './replay-count.ts';

/** The kinds of failure that have messages. Each is a finding of its own. */
const kindsWithMessages = ['node crashed', 'error in log', 'assertion failed'];

/**
 * What identifies the finding. One defect often shows in several kinds, so it includes the others that were seen, unless
 * they are more severe: stale reads must not hide lost writes.
 */
export function identityOf(
  { kind, messages }: OtherFailure,
  seenKinds: readonly string[],
): Pick<KeptContent, 'kinds' | 'messages'> {
  const others = [...new Set(seenKinds)].filter(
    (other) => other !== kind && rankOf(other) >= rankOf(kind) && !kindsWithMessages.includes(other),
  );
  return { kinds: [kind, ...others], ...(messages && { messages: [...new Set(messages.map(patternOf))] }) };
}

/** The faults of a shrunk run, apart from those that replays have shown to be unnecessary. */
export function needsOf({ actions }: Schedule, cause: Cause | undefined): string[] {
  const needs = actions.map(faultOf).flatMap((fault) => {
    const probe = cause?.needs.find((one) => one.fault === fault && one.change !== 'on a follower');
    if (probe?.result !== 'not needed') return fault;
    return probe.change === 'plain kill' ? 'kill' : [];
  });
  return [...new Set(needs)].sort();
}

const minReplays = 10;
const maxMeasuringReplays = 50;
/** A test of this length is not worth a longer measurement. */
const usualTestReplays = 30;

interface Measured {
  readonly rate: Rate;
  readonly kinds: readonly string[];
}

/** Adds replays to a measurement. The better a low rate is known, the fewer replays each test of the finding needs. */
export async function measureFurther(
  schedule: Schedule,
  sought: Sought,
  before: Rate,
  { replayer, signal }: { readonly replayer: Replayer; readonly signal: AbortSignal },
): Promise<Measured> {
  const rate = { ...before };
  const kinds: string[] = [];
  const isEnough = (): boolean =>
    rate.replays >= minReplays && (replaysNeeded({ rate, schedule }) ?? Infinity) <= usualTestReplays;
  while (!isEnough() && rate.replays < maxMeasuringReplays) {
    const attempt = await replayer.replay(variantOf(schedule, rate.replays), signal);
    if (attempt.outcome !== 'checked') break;
    await replayer.discard(attempt.run);
    rate.replays++;
    if (!recurs(attempt.run.verdict, sought)) continue;
    rate.failed++;
    kinds.push(...kindsIn(attempt.run.verdict));
  }
  return { rate, kinds };
}
