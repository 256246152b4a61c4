/**
 * The verdict on several runs, for campaigns, `merge`, `simulate`, `test` and `replay`. Pure, and in constant space.
 *
 * A command says only what each run has shown, and how much it demands. No demand can let a suspect pass.
 */
import { z } from 'zod';
import { type Doubt, worstClassOf } from '../../store/doubts.ts';
import type { ExitOutcome } from '../../support/exit-codes.ts';

export interface JudgedRun {
  readonly verdict: ExitOutcome;
  readonly doubts: readonly Pick<Doubt, 'class' | 'kind'>[];
  /** The requirements that apply to the run, and whether it met each. Only a run with the same one makes up for a miss. */
  readonly shown: Readonly<Record<string, boolean>>;
}

/** Part of the record of a soak. */
export const tallySchema = z.object({
  /** The runs with a violation, and with an error. */
  failed: z.number(),
  broken: z.number(),
  /** The blind and the suspect runs, and the latter alone. */
  undecided: z.number(),
  suspect: z.number(),
  /** The thin runs, apart from those that an accepted finding has cut short. */
  thin: z.number(),
  /** For each requirement, the runs that met it minus those that missed it. */
  coverage: z.record(z.string(), z.number()),
});

export type Tally = z.infer<typeof tallySchema>;

export const emptyTally = (): Tally => ({ failed: 0, broken: 0, undecided: 0, suspect: 0, thin: 0, coverage: {} });

/** The class of an undecided run. One that gives no reason, such as a race, is no evidence. */
export const classOf = ({ verdict, doubts }: Omit<JudgedRun, 'shown'>): Doubt['class'] | undefined =>
  verdict === 'undecided' ? (worstClassOf(doubts) ?? 'blind') : undefined;

export const isCutShort = ({ doubts }: Pick<JudgedRun, 'doubts'>): boolean =>
  doubts.length > 0 && doubts.every(({ kind }) => kind === 'cut-short');

export function addRun(tally: Tally, run: JudgedRun): void {
  const doubtClass = classOf(run);
  if (run.verdict === 'violation') tally.failed++;
  if (run.verdict === 'error') tally.broken++;
  if (doubtClass === 'suspect') tally.suspect++;
  if (doubtClass === 'thin' && !isCutShort(run)) tally.thin++;
  const isUndecided = doubtClass === 'suspect' || doubtClass === 'blind';
  if (isUndecided) tally.undecided++;
  for (const [name, isMet] of Object.entries(run.shown)) {
    const change = isMet ? Number(!isUndecided && run.verdict !== 'error') : -1;
    tally.coverage[name] = (tally.coverage[name] ?? 0) + change;
  }
}

export function tallyOf(runs: readonly JudgedRun[]): Tally {
  const tally = emptyTally();
  for (const run of runs) addRun(tally, run);
  return tally;
}

export interface Demand {
  /** False if any requested run has no result. */
  readonly isComplete: boolean;
  /** How many thin runs the others may make up for. */
  readonly maxThin: number;
  /** The requirements that must have been met this often. Any other must be met at least as often as it was missed. */
  readonly required?: Readonly<Record<string, number>>;
  /** The runs are repetitions of one another, so a blind one only does not count. */
  readonly areRepetitions?: true;
}

export interface Combined {
  readonly verdict: ExitOutcome;
  /** The names of the requirements that too few runs met. */
  readonly unmet: string[];
}

export function combine(tally: Tally, { isComplete, maxThin, required = {}, areRepetitions }: Demand): Combined {
  const { failed, broken, undecided, suspect, thin, coverage } = tally;
  const names = new Set([...Object.keys(coverage), ...Object.keys(required)]);
  const unmet = [...names].filter((name) => (coverage[name] ?? 0) < (required[name] ?? 0));
  if (failed > 0) return { verdict: 'violation', unmet };
  if (broken > 0) return { verdict: 'error', unmet };
  const hasDoubts = (areRepetitions ? suspect : undecided) > 0 || thin > maxThin || unmet.length > 0;
  return { verdict: isComplete && !hasDoubts ? 'pass' : 'undecided', unmet };
}
