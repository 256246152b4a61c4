/** Counts over any number of seeds, in constant space. */
import { z } from 'zod';
import { loadReferenceSystem } from '../../../../system-under-test/load-one.ts';
import { skippedFaultLines } from '../../../report/skipped-text.ts';
import { addRun, classOf, combine, emptyTally, type JudgedRun, tallySchema } from '../../../run/jobs/combine.ts';
import { skippedFaultSchema, type VerdictKind } from '../../../store/run-record.ts';
import type { SeedReport } from './one-run.ts';

export const totalsSchema = tallySchema.extend({
  seeds: z.number(),
  nondeterministic: z.number(),
  events: z.number(),
  virtualSeconds: z.number(),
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
  ...emptyTally(),
  seeds: 0,
  nondeterministic: 0,
  events: 0,
  virtualSeconds: 0,
  reached: {},
});

const judged = (report: SeedReport): JudgedRun => ({ ...report, doubts: report.doubts ?? [] });

/** True for a suspect or a blind seed, which no other seed makes up for. */
export const isUndecided = (report: SeedReport): boolean => (classOf(judged(report)) ?? 'thin') !== 'thin';

export function addReport(totals: Totals, report: SeedReport): void {
  const { reached } = totals;
  addRun(totals, judged(report));
  totals.seeds++;
  if (report.divergence !== undefined) totals.nondeterministic++;
  totals.events += report.events;
  totals.virtualSeconds += report.virtualSeconds;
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

/** Seeds are many, so any number may be thin, unless most of them miss the same requirement. */
export function judgeSeeds(totals: Totals, isComplete: boolean): { verdict: VerdictKind; unmet: string[] } {
  const { verdict, unmet } = combine(totals, {
    isComplete: isComplete && totals.nondeterministic === 0,
    maxThin: Infinity,
  });
  return { verdict: verdict === 'error' ? 'undecided' : verdict, unmet };
}

/** The number of seeds that reached each milestone of the system, rarest first. */
export function reachedBy({ reached }: Totals, system: string): Record<string, number> {
  const milestones = Object.keys(loadReferenceSystem(system)?.simulation?.milestones ?? {});
  return Object.fromEntries(
    milestones.map((name) => [name, reached[name] ?? 0] as const).sort(([, a], [, b]) => a - b),
  );
}
