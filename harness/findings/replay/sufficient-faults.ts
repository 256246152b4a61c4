/**
 * Finds out which faults a lasting suspect needs. Each replay that shows it must wait for the system in vain, which makes
 * shrinking slow. So this tries single kinds of fault side by side, and one recurrence is enough.
 */
import { basicFaultOf } from '../../../nemesis/actions/basic-fault.ts';
import type { Schedule } from '../../store/schedule/schedule.ts';
import { between, limitMs } from '../../store/schedule/times.ts';
import { faultsIn, withOnly } from '../kept/fault-subsets.ts';
import type { CheckedRun, Replayer } from './attempts.ts';
import { isEvidenceOfAbsence } from './judge-replays.ts';
import { RunParts } from './parts.ts';
import { recurs, type Sought } from './same-violation.ts';

type Faults = readonly string[];

export interface Sufficient {
  /** The smallest set of kinds with which it recurred. The run stays in the store. */
  readonly found?: { readonly faults: Faults; readonly run: CheckedRun } | undefined;
  /** The sets with which a replay could have shown it, and did not. */
  readonly clean: readonly Faults[];
  /** The replays that proved a violation instead. They stay in the store too. */
  readonly violations: readonly CheckedRun[];
}

interface Search {
  readonly schedule: Schedule;
  /** When the suspect began, in the times of the schedule. */
  readonly momentMs: number | undefined;
  readonly sought: Sought;
  readonly replayer: Replayer;
  readonly signal: AbortSignal;
}

/** The load before the first fault and after the last. */
const marginMs = 3000;
const withoutFaultsMs = 15_000;
/** Combinations are drawn from this many kinds, the closest to the suspect. */
const maxCombined = 3;

/** The empty set first, and a plain kill before the faults that include one. */
export function candidatesOf({ actions }: Schedule, momentMs = Infinity): Faults[] {
  const earlier = actions.filter(({ atMs }) => atMs <= momentMs);
  const closest = [...new Set(earlier.toSorted((a, b) => b.atMs - a.atMs).map(basicFaultOf))];
  const singles = [...new Set([...faultsIn({ actions: earlier }).filter((fault) => fault === 'kill'), ...closest])];
  const combined = closest.slice(0, maxCombined);
  const pairs = combined.flatMap((one, at) => combined.slice(at + 1).map((other) => [one, other]));
  const all = [[], ...singles.map((fault) => [fault]), ...pairs, ...(combined.length > 2 ? [combined] : [])];
  // The run itself has shown that all of them are enough.
  return all.filter((faults) => !closest.every((fault) => faults.includes(fault)));
}

function reducedTo(faults: Faults, whole: Schedule, momentMs = Infinity): Schedule {
  const only = withOnly(faults, whole);
  const actions = only.actions.filter(({ atMs }) => atMs <= momentMs);
  if (actions.length === 0) return between({ ...only, actions }, 0, withoutFaultsMs);
  const fromMs = Math.min(...actions.map(({ atMs }) => atMs)) - marginMs;
  const untilMs = Math.min(limitMs(whole), Math.max(...actions.map((action) => action.untilMs)) + marginMs);
  return between({ ...only, actions }, fromMs, untilMs);
}

export async function sufficientFaults({ schedule, momentMs, sought, replayer, signal }: Search): Promise<Sufficient> {
  const { whole } = new RunParts(schedule);
  const clean: Faults[] = [];
  const violations: CheckedRun[] = [];
  const running: { readonly faults: Faults; readonly obsolete: AbortController; readonly done: Promise<void> }[] = [];
  let found: Sufficient['found'];
  const isWeaker = (faults: Faults, than: Faults): boolean =>
    faults.length < than.length || (faults.join() === 'kill' && than.join() !== 'kill' && than.length > 0);

  async function replay(faults: Faults, obsolete: AbortSignal): Promise<void> {
    const attempt = await replayer.replay(reducedTo(faults, whole, momentMs), AbortSignal.any([signal, obsolete]));
    if (attempt.outcome !== 'checked') return;
    const { run } = attempt;
    const hasRecurred = recurs(run.verdict, sought);
    if (!hasRecurred && run.verdict.verdict !== 'violation' && isEvidenceOfAbsence(run.verdict)) clean.push(faults);
    if (run.verdict.verdict === 'violation') violations.push(run);
    else if (!hasRecurred || (found !== undefined && !isWeaker(faults, found.faults))) await replayer.discard(run);
    else {
      const earlier = found;
      found = { faults, run };
      for (const other of running) if (!isWeaker(other.faults, faults)) other.obsolete.abort();
      if (earlier !== undefined) await replayer.discard(earlier.run);
    }
  }

  for (const faults of candidatesOf(whole, momentMs)) {
    if (!(await replayer.untilRoom(signal)) || found !== undefined) break;
    const obsolete = new AbortController();
    running.push({ faults, obsolete, done: replay(faults, obsolete.signal) });
  }
  await Promise.all(running.map(({ done }) => done));
  return { found, clean, violations };
}
