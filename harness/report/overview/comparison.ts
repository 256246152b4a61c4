import type { RunHead, VerdictHead } from '../../store/head.ts';
import type { Latency, OutcomeCounts, RunRecord } from '../../store/run-record.ts';
import { count, seconds, shellCommand } from '../../support/format.ts';
import { formatCompact } from '../data/format.ts';
import type { RunDetails } from './updates.ts';

export interface ComparisonRow {
  readonly what: string;
  readonly values: readonly [string, string];
}

export interface ComparisonSection {
  readonly title: string;
  readonly lines: readonly ComparisonRow[];
}

type Properties = Readonly<Record<string, string | undefined>>;

/** Compares two runs section by section, omitting rows that are empty for both. */
export function comparisonOf(a: RunDetails, b: RunDetails): readonly ComparisonSection[] {
  const parts: readonly (readonly [string, (details: RunDetails) => Properties])[] = [
    ['Outcome', ({ verdict, head }) => (head?.isRunning ? { verdict: 'running' } : outcome(verdict ?? head?.verdict))],
    ['Races', races],
    ['Configuration', ({ run, head }) => ({ ...subject(run ?? head?.run), ...(run && plan(run)) })],
    ['Operations', operations],
    ['Latency: median, 99th percentile, maximum', latencies],
    ['Faults', faults],
  ];
  return parts.flatMap(([title, propertiesOf]) => {
    const one = propertiesOf(a);
    const other = propertiesOf(b);
    const names = new Set([...Object.keys(one), ...Object.keys(other)]);
    const lines = [...names]
      .map((what) => ({ what, values: [one[what] ?? '', other[what] ?? ''] as const }))
      .filter(({ values }) => values.some(Boolean));
    return lines.length === 0 ? [] : [{ title, lines }];
  });
}

const outcome = (verdict: VerdictHead | undefined): Properties => ({
  verdict: verdict?.verdict ?? 'interrupted',
  headline: verdict?.diagnosis?.headline ?? verdict?.why,
  when: verdict?.diagnosis?.sentence,
  story: verdict?.diagnosis?.story.map(({ atNs, text }) => `${seconds(atNs)}  ${text}`).join('\n'),
});

const races = ({ head }: RunDetails): Properties =>
  Object.fromEntries((head?.run.races ?? []).map(({ race, verdict, why }) => [race, `${verdict}: ${why}`]));

const subject = (run: RunHead | undefined): Properties => ({
  system: run?.system,
  workload: run?.workload,
  faults: run?.nemesis,
  environment: run?.environment,
  started: run?.startedAt,
});

const plan = (run: RunRecord): Properties => ({
  commit: run.commit,
  'planted bugs': run.bugs.join(', '),
  nodes: String(run.nodes.length),
  clients: String(run.concurrency),
  'requested operations per second': run.rate === undefined ? undefined : count(run.rate),
  'time limit': `${run.timeLimitMs / 1000} s`,
  options: formatCompact(run.options),
  seed: String(run.seed),
  command: shellCommand(run.command),
});

function operations({ run }: RunDetails): Properties {
  if (run === undefined) return {};
  const byKind: Record<string, OutcomeCounts> = {};
  for (const [f, { ok, failed, unknown }] of Object.values(run.operations).flatMap((kinds) => Object.entries(kinds))) {
    const sum = byKind[f] ?? { ok: 0, failed: 0, unknown: 0 };
    byKind[f] = { ok: sum.ok + ok, failed: sum.failed + failed, unknown: sum.unknown + unknown };
  }
  const entries = Object.entries(byKind).map(([f, { ok, failed, unknown }]) => [
    f,
    `${count(ok)} ok, ${count(failed)} failed, ${count(unknown)} unknown`,
  ]);
  return { ...Object.fromEntries(entries), 'per second under load': count(Math.round(run.opsPerSecond)) };
}

const latencies = ({ verdict }: RunDetails): Properties =>
  Object.fromEntries(
    Object.entries(verdict?.latencies ?? {}).flatMap(([f, { withFaults, withoutFaults }]) => [
      [`${f} without faults`, withoutFaults && inMs(withoutFaults)],
      [`${f} with faults`, withFaults && inMs(withFaults)],
    ]),
  );

const inMs = ({ medianMs, p99Ms, maxMs }: Latency): string =>
  `${[medianMs, p99Ms, maxMs].map((ms) => (ms >= 100 ? ms.toFixed(0) : ms.toPrecision(3))).join(', ')} ms`;

const faults = ({ run }: RunDetails): Properties =>
  Object.fromEntries(
    (run?.faults ?? []).map(({ name, injections, proven }) => [name, `${proven} of ${injections} proven`]),
  );
