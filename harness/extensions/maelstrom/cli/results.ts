/** The contents of `results.edn`, with Maelstrom's keys. Keys for which a run has no measurement are left out. */

import type { History } from '../../../../checkers/history/history.ts';
import type { HistoryEvent } from '../../../../checkers/history/operation.ts';
import type { StoredRun } from '../../../run/stored-run.ts';
import { limitsChecker, withinLimits } from '../../../run/verdict/figures.ts';
import { isWitness } from '../../../run/verdict/finding-kinds.ts';
import type { ConditionKind } from '../../../store/conditions.ts';
import {
  type Figures,
  type Finding,
  findingRecord,
  type MessageCounts,
  type VerdictRecord,
} from '../../../store/run-record.ts';
import { type ExitOutcome, mostSevere } from '../../../support/exit-codes.ts';
import type { MaelstromSettings } from '../settings.ts';
import { type Edn, type EdnMap, float, keyword } from './edn.ts';
import { workloadFields } from './workload-results.ts';

type Counts = Record<'ok' | 'fail' | 'info', number>;
type Limits = MaelstromSettings['limits'];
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

interface Evidence {
  readonly history: History;
  readonly stats: Stats;
  readonly limits: Limits;
}

interface Results {
  readonly map: EdnMap;
  readonly outcome: ExitOutcome;
  /** Sentences that belong next to the verdict. */
  readonly remarks: readonly string[];
}

export function resultsOf(run: CheckedRun, evidence: Evidence): Results {
  const { figures, coverage } = run.verdict;
  const { byF } = evidence.stats;
  // A `crash` of a Kafka client never succeeds, and an interrupted run may end before the first success.
  const neverOk = lacks(run.verdict, 'completed')
    ? []
    : [...byF].flatMap(([f, { ok }]) => (ok === 0 && f !== 'crash' ? [f] : []));
  const outcome = mostSevere([outcomeOf(run), neverOk.length > 0 ? 'violation' : 'pass']);
  const parts = partsOf(run.verdict, evidence);
  const part = (name: keyof typeof parts): EdnMap => judged(parts[name]);
  const missing = coverage.flatMap(({ ok, what }) => (ok ? [] : [what]));
  const rate = coverage.find(({ kind }) => kind === 'rate');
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
    ':workload': Object.assign(part('workload'), ...parts.workload.map(workloadFields)),
    ...(missing.length > 0 && { ':coverage': { ':valid?': validity('undecided'), ':errors': missing } }),
    ...(rate && { ':rate': { ':valid?': true, ':warning': rate.what } }),
    ':valid?': validity(outcome),
  };
  const remarks = [
    ...neverOk.map((f) => `No ${f} operation succeeded, which makes a Maelstrom test invalid.`),
    ...(rate ? [`Warning: ${rate.what}.`] : []),
  ];
  return { map, outcome, remarks };
}

const lacks = ({ coverage }: Pick<VerdictRecord, 'coverage'>, check: ConditionKind): boolean =>
  coverage.some(({ kind, ok }) => kind === check && !ok);

/** Maelstrom crashes if a node does not reply to `init`. */
function outcomeOf({ verdict, infrastructureError }: CheckedRun): ExitOutcome {
  const neverStarted = lacks(verdict, 'ready') && !lacks(verdict, 'completed');
  return mostSevere([verdict.verdict, infrastructureError !== undefined || neverStarted ? 'error' : 'pass']);
}

/** The findings by the part of the results that reports them. The verdict has one finding for all limits. */
function partsOf({ findings, figures, ...verdict }: VerdictRecord, { history, limits }: Evidence) {
  const { availability, messagesPerOp, ...latencies } = limits;
  const compare = (some: Limits): Finding[] =>
    withinLimits(some, figures!, !lacks(verdict, 'completed')).map((checker) =>
      findingRecord(checker.check(history, noLimits)),
    );
  return {
    exceptions: findings.filter(({ checker }) => isWitness(checker) && checker !== limitsChecker),
    availability: compare({ availability }),
    net: compare({ messagesPerOp }),
    workload: [...findings.filter(({ checker }) => !isWitness(checker)), ...compare(latencies)],
  };
}

const noLimits = { timeMs: Infinity, memoryBytes: Infinity, now: () => 0 };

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
