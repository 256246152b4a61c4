/** Turns a shrunk run into a kept finding. */
import { rankOf } from '../../diagnosis/failures/rank.ts';
import type { Schedule } from '../../schedule/schedule.ts';
import { failuresIn, type OtherFailure } from '../../store/diagnosis.ts';
import type { Cause } from '../../store/reproduction.ts';
import { type Replayer, variantOf } from '../replay/attempts.ts';
import type { Rate } from '../replay/luck.ts';
import { faultOf } from '../replay/needs.ts';
import { patternOf, recurs, type Sought } from '../replay/same-violation.ts';
import { withOnly } from './fault-subsets.ts';
import type { KeptContent } from './kept-file.ts';
import { replaysNeeded } from './replay-count.ts';

export type Identity = Pick<KeptContent, 'kinds' | 'messages'>;

/** Adds the kinds and messages of these failures. */
export function extended({ kinds: [main, ...kinds], messages = [] }: Identity, failures: readonly Symptom[]): Identity {
  const others = [...new Set([...kinds, ...failures.map(({ kind }) => kind)])].filter((kind) => kind !== main);
  const all = [...new Set([...messages, ...failures.flatMap((failure) => failure.messages ?? []).map(patternOf)])];
  return { kinds: [main, ...others], ...(all.length > 0 && { messages: all }) };
}

export type Symptom = Pick<OtherFailure, 'kind' | 'messages'>;

/**
 * One defect often shows in several kinds, so a finding has all that its shrunk run shows. If it needs no fault, no replay
 * can tell it from another bug later, so it leaves out the more severe ones: stale reads must not hide lost writes.
 */
export function identityOf(main: Symptom, seen: readonly Symptom[], needs: readonly string[]): Identity {
  const isOwn = ({ kind, messages }: Symptom): boolean =>
    needs.length > 0 || (messages === undefined && rankOf(kind) >= rankOf(main.kind));
  return extended({ kinds: [main.kind] }, [main, ...seen.filter(isOwn)]);
}

interface Replays {
  readonly replayer: Replayer;
  readonly signal: AbortSignal;
}

const replaysOfNeeds = 5;

/**
 * The faults of a shrunk run, apart from those that it can do without. Two faults may replace each other, so a replay
 * must confirm that it can do without all of those at once.
 */
export async function needsOf(
  schedule: Schedule,
  sought: Sought,
  cause: Cause | undefined,
  { replayer, signal }: Replays,
): Promise<string[]> {
  const all = [...new Set(schedule.actions.map(faultOf))].sort();
  const unnecessary = cause?.needs.filter(
    ({ result, change }) => result === 'not needed' && change !== 'on a follower',
  );
  const remaining = all.flatMap((fault) => {
    const probe = unnecessary?.find((one) => one.fault === fault);
    if (probe === undefined) return fault;
    return probe.change === 'plain kill' ? 'kill' : [];
  });
  const needs = [...new Set(remaining)].sort();
  if (unnecessary === undefined || unnecessary.length < 2) return needs;
  for (let replay = 0; replay < replaysOfNeeds; replay++) {
    const attempt = await replayer.replay(withOnly(needs, schedule), signal);
    if (attempt.outcome !== 'checked') break;
    await replayer.discard(attempt.run);
    if (recurs(attempt.run.verdict, sought)) return needs;
  }
  return all;
}

const minReplays = 10;
const maxMeasuringReplays = 50;
/** A test of this length is not worth a longer measurement. */
const usualTestReplays = 30;

interface Measured {
  readonly rate: Rate;
  readonly seen: readonly Symptom[];
}

/** Adds replays to a measurement. The better a low rate is known, the fewer replays each test of the finding needs. */
export async function measureFurther(
  schedule: Schedule,
  sought: Sought,
  before: Rate,
  { replayer, signal }: Replays,
): Promise<Measured> {
  const rate = { ...before };
  const seen: Symptom[] = [];
  const isEnough = (): boolean =>
    rate.replays >= minReplays && (replaysNeeded({ rate, schedule }) ?? Infinity) <= usualTestReplays;
  while (!isEnough() && rate.replays < maxMeasuringReplays) {
    const attempt = await replayer.replay(variantOf(schedule, rate.replays), signal);
    if (attempt.outcome !== 'checked') break;
    await replayer.discard(attempt.run);
    rate.replays++;
    if (!recurs(attempt.run.verdict, sought)) continue;
    rate.failed++;
    seen.push(...failuresIn(attempt.run.verdict.diagnosis));
  }
  return { rate, seen };
}
