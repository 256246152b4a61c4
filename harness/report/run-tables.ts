import type { Availability } from '../store/availability.ts';
import type { Latencies, Latency, OutcomeCounts, RunRecord } from '../store/run-record.ts';
import { totalOf } from '../store/stored-runs.ts';
import { count, duration } from '../support/format.ts';
import { oneLine, type Paint, table } from '../support/terminal.ts';
import { availabilityTable } from './data/availability.ts';
import { wrapText } from './wrap.ts';

/** Operation counts by function and outcome. */
export function operationsTable(run: RunRecord, paint: Paint): string[] {
  const byKind = new Map<string, OutcomeCounts>();
  for (const kinds of Object.values(run.operations)) {
    for (const [f, counts] of Object.entries(kinds)) {
      const sum = byKind.get(f) ?? { ok: 0, failed: 0, unknown: 0 };
      byKind.set(f, {
        ok: sum.ok + counts.ok,
        failed: sum.failed + counts.failed,
        unknown: sum.unknown + counts.unknown,
      });
    }
  }
  const rows = [...byKind].map(([f, { ok, failed, unknown }]) => [f, count(ok), count(failed), count(unknown)]);
  const { ok, failed, unknown } = totalOf(run);
  return [
    ...table({ header: ['operation', 'ok', 'failed', 'unknown'], rows, numeric: [1, 2, 3] }, paint),
    `${count(ok + failed + unknown)} operations, ${count(Math.round(run.opsPerSecond))} per second under load`,
  ];
}

export function availabilityLines(availability: Availability, paint: Paint): string[] {
  const { header, rows, remarks } = availabilityTable([availability]);
  const cells = rows.map((row) => row.map(oneLine));
  return [
    ...table({ header, rows: cells, numeric: [1, 2, 3, 4] }, paint),
    ...(remarks.length === 0 ? [] : wrapText(remarks.join(' '), 80)),
  ];
}

/** Latencies of the successful operations of the load phase. */
export function latencyTable(byKind: Readonly<Record<string, Latencies>>, paint: Paint): string[] {
  const kinds = Object.entries(byKind);
  const faults = kinds.some(([, { withFaults }]) => withFaults !== undefined);
  const columns = ['median', 'p99', 'max'];
  const header = [
    'latency',
    ...columns,
    ...(faults ? columns.map((name, at) => (at === 0 ? `around faults: ${name}` : name)) : []),
  ];
  const rows = kinds.map(([f, { withoutFaults, withFaults }]) => [
    f,
    ...figures(withoutFaults),
    ...(faults ? figures(withFaults) : []),
  ]);
  return kinds.length === 0 ? [] : table({ header, rows, numeric: [1, 2, 3, 4, 5, 6] }, paint);
}

const figures = (latency: Latency | undefined): string[] =>
  latency === undefined
    ? ['', '', '']
    : [latency.medianMs, latency.p99Ms, latency.maxMs].map((ms) => duration(Math.round(ms * 1e6)));
