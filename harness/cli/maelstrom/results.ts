/** The contents of `results.edn`, with Maelstrom's keys. Keys for which a run has no measurement are left out. */
import type { HistoryEvent } from '../../../checkers/history/operation.ts';
import type { Stability } from '../../../checkers/properties/sets/stability.ts';
import type { StoredRun } from '../../run/stored-run.ts';
import { isWitness } from '../../run/verdict/check-run.ts';
import { limitsChecker } from '../../run/verdict/figures.ts';
import type { Figures, Finding, MessageCounts, VerdictRecord } from '../../store/run-record.ts';
import { type ExitOutcome, mostSevere } from '../../support/exit-codes.ts';
import { type Edn, type EdnMap, float, keyword } from './edn.ts';

type Counts = Record<'ok' | 'fail' | 'info', number>;
type CheckedRun = Pick<StoredRun, 'record' | 'verdict' | 'infrastructureError'>;

/** Counts the completions of client operations, by `f`. */
export class Stats {
  readonly byF = new Map<string, Counts>();

  add({ type, f, process }: HistoryEvent): void {
    if (type === 'invoke' || typeof process !== 'number') return;
    if (!this.byF.has(f)) this.byF.set(f, { ok: 0, fail: 0, info: 0 });
    this.byF.get(f)![type]++;
  }
}

interface Results {
  readonly map: EdnMap;
  readonly outcome: ExitOutcome;
  /** The kinds of operation without any success, which make a run invalid in Maelstrom. */
  readonly neverOk: readonly string[];
}

export function resultsOf(run: CheckedRun, { byF }: Stats): Results {
  const { findings, figures } = run.verdict;
  // A `crash` of a Kafka client never succeeds, and an interrupted run may end before the first success.
  const neverOk = lacks(run.verdict, 'completed')
    ? []
    : [...byF].flatMap(([f, { ok }]) => (ok === 0 && f !== 'crash' ? [f] : []));
  const outcome = mostSevere([outcomeOf(run), neverOk.length > 0 ? 'violation' : 'pass']);
  const parts = partsOf(findings);
  const part = (name: string): EdnMap => judged(parts[name] ?? []);
  const total = (type: keyof Counts): number => [...byF.values()].reduce((sum, counts) => sum + counts[type], 0);
  const map = {
    ':perf': { ':valid?': true },
    ':timeline': { ':valid?': true },
    ':exceptions': part('exceptions'),
    ':stats': {
      ...statsOf({ ok: total('ok'), fail: total('fail'), info: total('info') }, neverOk.length === 0),
      ':by-f': Object.fromEntries([...byF].map(([f, counts]) => [`:${f}`, statsOf(counts, !neverOk.includes(f))])),
    },
    ':availability': { ...part('availability'), ...(figures && { ':ok-fraction': float(figures.availability) }) },
    ':net': { ...(run.record.messages && netOf(run.record.messages, figures)), ...part('net') },
    ':workload': { ...part('workload'), ...stabilityOf(run.verdict) },
    ':valid?': validity(outcome),
  };
  return { map, outcome, neverOk };
}

const lacks = ({ vacuity }: VerdictRecord, check: string): boolean =>
  vacuity.some(({ name, ok }) => name === check && !ok);

/** Maelstrom crashes if a node does not reply to `init`. */
function outcomeOf({ verdict, infrastructureError }: CheckedRun): ExitOutcome {
  const neverStarted = lacks(verdict, 'ready') && !lacks(verdict, 'completed');
  return mostSevere([verdict.verdict, infrastructureError !== undefined || neverStarted ? 'error' : 'pass']);
}

/** The findings by the part of the results that reports them. The limits have one finding, with a reason for each. */
function partsOf(findings: readonly Finding[]): Partial<Record<string, Finding[]>> {
  const single = findings.flatMap((finding) =>
    finding.checker === limitsChecker ? finding.why.split('; ').map((why) => ({ ...finding, why })) : [finding],
  );
  return Object.groupBy(single, ({ checker, why }) => {
    if (checker !== limitsChecker) return isWitness(checker) ? 'exceptions' : 'workload';
    return why.startsWith('availability') ? 'availability' : why.includes('per operation') ? 'net' : 'workload';
  });
}

const validity = (outcome: ExitOutcome): Edn =>
  outcome === 'pass' || outcome === 'violation' ? outcome === 'pass' : keyword('unknown');

function judged(findings: readonly Finding[]): EdnMap {
  const errors = findings.flatMap(({ verdict, why }) => (verdict === 'pass' ? [] : [why]));
  return {
    ':valid?': validity(mostSevere(findings.map(({ verdict }) => verdict))),
    ...(errors.length > 0 && { ':errors': errors }),
  };
}

const statsOf = ({ ok, fail, info }: Counts, isValid: boolean): EdnMap => ({
  ':valid?': isValid,
  ':count': ok + fail + info,
  ':ok-count': ok,
  ':fail-count': fail,
  ':info-count': info,
});

function netOf({ clients, servers }: MessageCounts, figures: Figures | undefined): EdnMap {
  const counts = ({ sent, received }: typeof clients, perOp?: number): EdnMap => ({
    ':send-count': sent,
    ':recv-count': received,
    ':msg-count': sent,
    ...(perOp !== undefined && { ':msgs-per-op': float(perOp) }),
  });
  const all = { sent: clients.sent + servers.sent, received: clients.received + servers.received };
  return {
    ':all': counts(all, figures?.messagesPerOp?.all),
    ':clients': counts(clients),
    ':servers': counts(servers, figures?.messagesPerOp?.servers),
  };
}

/** Only for sets. The counts pool the reads of all nodes, so an invalid run may have no lost element. */
function stabilityOf({ findings, figures }: VerdictRecord): EdnMap {
  const counts = findings
    .map(({ details }) => details as Stability | undefined)
    .find((each) => each?.stable !== undefined);
  const quantiles = Object.entries(figures?.stableLatenciesMs ?? {}).sort(([a], [b]) => Number(a) - Number(b));
  return {
    ...(counts && {
      ':attempt-count': counts.stable + counts.lost + counts.neverRead,
      ':stable-count': counts.stable,
      ':lost-count': counts.lost,
      ':stale-count': counts.stale,
      ':never-read-count': counts.neverRead,
    }),
    ...(quantiles.length > 0 && { ':stable-latencies': new Map(quantiles) }),
  };
}
