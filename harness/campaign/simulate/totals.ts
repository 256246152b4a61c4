/** Counts over any number of seeds, in constant space, and the rules that derive a verdict from them. */
import { z } from 'zod';
import { systems } from '../../../system-under-test/catalogue.ts';
import { skippedFaultLines } from '../../report/skipped-text.ts';
import { skippedFaultSchema, type VerdictKind } from '../../store/run-record.ts';
import type { SeedReport } from './one-run.ts';

export const totalsSchema = z.object({
  seeds: z.number(),
  /** Seeds with a safety or a progress violation. */
  failed: z.number(),
  undecided: z.number(),
  nondeterministic: z.number(),
  events: z.number(),
  virtualSeconds: z.number(),
  /** For each coverage requirement, the seeds that met it minus those that missed it. */
  coverage: z.record(z.string(), z.number()),
  /** The number of seeds that reached each milestone. */
  reached: z.record(z.string(), z.number()),
  /** The first few distinct notes, each with a seed that has it. */
  notes: z.array(z.object({ seed: z.number(), text: z.string() })).optional(),
  provenFaults: z.array(z.string()).optional(),
  /** The faults that a seed skipped and none has proven. */
  skippedFaults: z.array(skippedFaultSchema).optional(),
});

export type Totals = z.infer<typeof totalsSchema>;

export const noTotals = (): Totals => ({
  seeds: 0,
  failed: 0,
  undecided: 0,
  nondeterministic: 0,
  events: 0,
  virtualSeconds: 0,
  coverage: {},
  reached: {},
});

/** True if a checker returned undecided. A missed coverage requirement does not count. */
export const isUndecided = ({ safety, liveness }: SeedReport): boolean => [safety, liveness].includes('undecided');

export function addReport(totals: Totals, report: SeedReport): void {
  const { coverage, reached } = totals;
  totals.seeds++;
  if (report.verdict === 'violation') totals.failed++;
  if (isUndecided(report)) totals.undecided++;
  if (report.divergence !== undefined) totals.nondeterministic++;
  totals.events += report.events;
  totals.virtualSeconds += report.virtualSeconds;
  for (const [name, ok] of Object.entries(report.shown)) coverage[name] = (coverage[name] ?? 0) + (ok ? 1 : -1);
  for (const [name, times] of Object.entries(report.reached)) if (times > 0) reached[name] = (reached[name] ?? 0) + 1;
  if (report.faults !== undefined) addFaults(totals, report.faults);
  for (const text of report.notes ?? []) {
    totals.notes ??= [];
    const isKnown = totals.notes.some((note) => withoutNumbers(note.text) === withoutNumbers(text));
    if (!isKnown && totals.notes.length < maxNotes) totals.notes.push({ seed: report.seed, text });
  }
}

function addFaults(totals: Totals, { skipped, proven }: NonNullable<SeedReport['faults']>): void {
  const allProven = new Set([...(totals.provenFaults ?? []), ...proven]);
  const byName = new Map([...skipped, ...(totals.skippedFaults ?? [])].map((fault) => [fault.name, fault]));
  totals.provenFaults = [...allProven].sort();
  totals.skippedFaults = [...byName.values()].filter(({ name }) => !allProven.has(name));
}

const maxNotes = 20;
const withoutNumbers = (text: string): string => text.replaceAll(/\d+/g, '');

export const noteLines = ({ notes = [], skippedFaults }: Pick<Totals, 'notes' | 'skippedFaults'>): string[] => [
  ...notes.map(({ seed, text }) => `note  seed ${seed}: ${text}`),
  ...skippedFaultLines(skippedFaults),
];

/**
 * A single run is undecided if it misses a coverage requirement (a fault took effect, operations ran during it). Across
 * many seeds, one can cover what another misses, so a requirement is unmet only if more than half of the seeds it
 * applied to missed it.
 */
export const unmetRequirements = ({ coverage }: Totals): string[] =>
  Object.keys(coverage).filter((name) => coverage[name]! < 0);

/** `isComplete` is false if any requested work has no result. */
export function verdictOf(totals: Totals, isComplete: boolean): VerdictKind {
  if (totals.failed > 0) return 'violation';
  const doubts = totals.undecided + totals.nondeterministic + unmetRequirements(totals).length;
  return isComplete && doubts === 0 ? 'pass' : 'undecided';
}

/** The number of seeds that reached each milestone of the system, rarest first. */
export function reachedBy({ reached }: Totals, system: string): Record<string, number> {
  const milestones = Object.keys(systems[system]?.simulation?.milestones ?? {});
  return Object.fromEntries(
    milestones.map((name) => [name, reached[name] ?? 0] as const).sort(([, a], [, b]) => a - b),
  );
}
