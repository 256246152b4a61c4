/** Turns a shrunk run into a kept finding. */
import { basicFaultOf } from '../../../nemesis/actions/basic-fault.ts';
import type { Cause } from '../../store/reproduction.ts';
import type { Schedule } from '../../store/schedule/schedule.ts';
import type { Replayer } from '../replay/attempts.ts';
import type { Rate } from '../replay/luck.ts';
import { patternOf, type Sought, type Symptom } from '../replay/same-violation.ts';
import { Sampler } from '../replay/sampler.ts';
import { faultsIn, without } from './fault-subsets.ts';
import type { KeptContent } from './kept-file.ts';
import { replaysNeeded } from './replay-count.ts';

export type Identity = Pick<KeptContent, 'kinds' | 'messages'>;

/** Adds the kinds and messages of these failures. */
export function extended({ kinds: [main, ...kinds], messages = [] }: Identity, failures: readonly Symptom[]): Identity {
  const others = [...new Set([...kinds, ...failures.map(({ kind }) => kind)])].filter((kind) => kind !== main);
  const all = [...new Set([...messages, ...failures.flatMap((failure) => failure.messages ?? []).map(patternOf)])];
  return { kinds: [main, ...others], ...(all.length > 0 && { messages: all }) };
}

/**
 * One defect often shows in several kinds, so a finding has those of its shrunk run and of that run's replays. If it needs
 * no fault, no replay can distinguish it from another bug later, so it has only the kinds without a message of the shrunk run.
 */
export function identityOf(
  main: Symptom,
  shown: { readonly shrunk: readonly Symptom[]; readonly replays: readonly Symptom[] },
  needs: readonly string[],
): Identity {
  const others =
    needs.length > 0
      ? [...shown.shrunk, ...shown.replays]
      : shown.shrunk.filter(({ messages }) => messages === undefined);
  return extended({ kinds: [main.kind] }, [main, ...others]);
}

interface Replays {
  readonly replayer: Replayer;
  readonly signal: AbortSignal;
}

const replaysPerFault = 3;

/**
 * Removes each kind of fault that a shrunk run can do without, and returns the others. Two faults may replace each other,
 * so each removal builds on the earlier ones.
 */
export async function needsOf(
  schedule: Schedule,
  sought: Sought,
  cause: Cause | undefined,
  { replayer, signal }: Replays,
): Promise<string[]> {
  async function stillFails(smaller: Schedule): Promise<boolean> {
    const sampler = new Sampler(smaller, { replayer, sought });
    await sampler.until(({ failed, replays }) => failed > 0 || replays >= replaysPerFault, signal);
    return sampler.failed > 0;
  }
  const isKnownNeed = (fault: string): boolean =>
    cause?.needs.some((one) => one.fault === fault && one.result === 'needed' && one.change !== 'on a follower') ??
    false;
  // Kills go last, because a power loss is first reduced to one.
  const faults = faultsIn(schedule).sort((a, b) => Number(a === 'kill') - Number(b === 'kill'));
  let rest = schedule;
  for (const fault of faults.filter((one) => !isKnownNeed(one))) {
    const smaller = without(fault, rest);
    if (await stillFails(smaller)) rest = smaller;
  }
  return [...new Set(rest.actions.map(basicFaultOf))].sort();
}

const minReplays = 10;
const maxMeasuringReplays = 50;
/** A test of this length is not worth a longer measurement. */
const usualTestReplays = 30;

/** The better a low rate is known, the fewer replays each test of the finding needs. */
export const isMeasured = (rate: Rate, schedule: Schedule): boolean =>
  rate.replays >= maxMeasuringReplays ||
  (rate.replays >= minReplays && (replaysNeeded({ rate, schedule }) ?? Infinity) <= usualTestReplays);
