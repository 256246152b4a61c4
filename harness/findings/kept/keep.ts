/** Turns a shrunk run into a kept finding. */
import { basicFaultOf } from '../../../nemesis/actions/basic-fault.ts';
import { hasVirtualTime } from '../../environments/catalogue.ts';
import type { Cause } from '../../store/reproduction.ts';
import type { Schedule } from '../../store/schedule/schedule.ts';
import type { CheckedRun, Replayer } from '../replay/attempts.ts';
import { type Rate, rateOf } from '../replay/luck.ts';
import { showsNeed } from '../replay/needs.ts';
import { patternOf, recurrenceIn, type Sought, type Symptom } from '../replay/same-violation.ts';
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
  /** The number of replays at a time. */
  readonly jobs?: number;
}

interface Shrunk {
  readonly schedule: Schedule;
  readonly rate: Rate;
  readonly cause: Cause | undefined;
}

export interface Needs {
  /** Replays without each of these were clean too often for luck. */
  readonly needs: string[];
  /** Too few replays show whether these are needed. */
  readonly unsettled: string[];
  /** A replay that failed without any fault. It stays in the store. */
  readonly withoutFaults?: { readonly run: CheckedRun; readonly rate: Rate };
}

const replaysPerFault = { min: 3, max: 30 };

/**
 * Removes each kind of fault that a shrunk run can do without, and judges the others. Two faults may replace each other,
 * so each removal builds on the earlier ones.
 */
export async function needsOf(shrunk: Shrunk, sought: Sought, { replayer, signal, jobs }: Replays): Promise<Needs> {
  const all = faultsIn(shrunk.schedule);
  const shown = (shrunk.cause?.needs ?? [])
    .filter(({ result, change }) => result === 'needed' && change !== 'on a follower')
    .map(({ fault }) => fault);
  // Kills go last, because a power loss is first reduced to one.
  const open = all.filter((one) => !shown.includes(one)).sort((a, b) => Number(a === 'kill') - Number(b === 'kill'));
  let { schedule: rest, rate } = shrunk;
  for (const fault of open) {
    const smaller = without(fault, rest);
    let run: CheckedRun | undefined;
    function keeps(replayed: CheckedRun): boolean {
      const isSameKind = recurrenceIn(replayed.verdict, sought)?.kind === sought.kind;
      if (isSameKind && smaller.actions.length === 0) run ??= replayed;
      return run === replayed;
    }
    const sampler = new Sampler(smaller, { replayer, sought, needsEvidence: true, keeps });
    const limit = showsNeed({ failed: 0, replays: replaysPerFault.max }, rate)
      ? replaysPerFault.max
      : replaysPerFault.min;
    const isSettled = (tally: Rate): boolean =>
      tally.failed > 0 || (tally.replays >= replaysPerFault.min && showsNeed(tally, rate));
    await sampler.until((tally) => isSettled(tally) || tally.started >= limit, signal, jobs);
    if (run !== undefined) return { needs: [], unsettled: [], withoutFaults: { run, rate: rateOf(sampler) } };
    if (showsNeed(sampler, rate)) shown.push(fault);
    // Another kind of violation without any fault may be another bug, so it settles nothing.
    if (sampler.failed === 0 || smaller.actions.length === 0) continue;
    // The other faults are compared with the rate of what is left.
    if (fault !== open.at(-1))
      await sampler.until((tally) => tally.failed >= enoughFailures || tally.started >= minReplays, signal, jobs);
    rest = smaller;
    rate = rateOf(sampler);
  }
  const left = [...new Set(rest.actions.map(basicFaultOf))].sort();
  return { needs: left.filter((one) => shown.includes(one)), unsettled: left.filter((one) => !shown.includes(one)) };
}

const minReplays = 10;
/** On real processes, where each run takes seconds, this many failures measure a frequent bug well enough. */
export const enoughFailures = 5;
const maxMeasuringReplays = 50;
/** A confirmation of this length is not worth a longer measurement. */
const usualTestReplays = 30;

/** The better a low rate is known, the fewer replays the confirmation of a fix needs. */
export function isMeasured(rate: Rate, schedule: Schedule): boolean {
  const isFrequent = !hasVirtualTime(schedule.request.environment) && rate.failed >= enoughFailures;
  const isShort = (replaysNeeded({ rate, schedule }) ?? Infinity) <= usualTestReplays;
  return rate.replays >= maxMeasuringReplays || ((isFrequent || rate.replays >= minReplays) && isShort);
}
