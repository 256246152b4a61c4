/** Remarks that do not change the verdict, shared by the terminal summary and the report. */
import { fieldsOf } from '../../diagnosis/failures/fields.ts';
import { isWrongAtAnySpeed } from '../../diagnosis/failures/rank.ts';
import type { RunRecord, VerdictRecord } from '../../store/run-record.ts';
import { counted } from '../../support/format.ts';
import { setting } from '../../support/settings.ts';
import { isSetupMistake } from './undecided.ts';

const consequences = {
  pass: 'The run tested less than was requested.',
  undecided: 'That may be why the run is undecided.',
  violation: 'Delays can cause a violation that depends on time, such as a missed deadline or a slow convergence.',
} as const;

/** Present if the machine could not keep the rate, or the harness was badly delayed, and that may explain the verdict. */
export function overloadOf(
  { verdict, coverage, diagnosis }: VerdictRecord,
  run: Pick<RunRecord, 'reads'> | undefined,
): { what: string; advice: string } | undefined {
  if (diagnosis !== undefined && run?.reads !== 'eventual' && isWrongAtAnySpeed(diagnosis.kind)) return undefined;
  if (verdict === 'undecided' && coverage.some(isSetupMistake)) return undefined;
  const check = coverage.find(({ cause }) => cause === 'overload');
  return (
    check && {
      what: check.what,
      advice: `${consequences[verdict]} Lower ${setting('rate')}, or use an idle machine.`,
    }
  );
}

/** The environment's doubts, and what the checkers ignored or could not check. */
export const notesOf = ({ notes: ofEnvironment = [], findings }: VerdictRecord): string[] => [
  ...ofEnvironment,
  ...findings.flatMap(({ checker, details }) => {
    const { notes } = fieldsOf(details);
    return Array.isArray(notes) ? notes.map((note) => `${checker}: ${note}`) : [];
  }),
];

/** Merges the notes that differ only in their nodes and numbers. */
export const mergedNotes = (notes: readonly string[]): string[] =>
  Array.from(
    Map.groupBy(new Set(notes), (note) => note.replaceAll(/\d+([.,]\d+)*/g, '0')).values(),
    ([first, ...more]) => (more.length === 0 ? `${first}` : `${first} (and ${counted(more.length, 'similar note')})`),
  );
