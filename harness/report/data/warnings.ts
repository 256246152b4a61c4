/** Remarks that do not change the verdict, shared by the terminal summary and the report. */
import { fieldsOf } from '../../diagnosis/failures/fields.ts';
import type { VerdictRecord } from '../../store/run-record.ts';
import { setting } from '../../support/settings.ts';

const consequences = {
  pass: 'The run tested less than was requested.',
  undecided: 'That may be why the coverage is too low.',
  violation: 'Delays can cause a violation that depends on time, such as a missed deadline or a slow convergence.',
} as const;

/** Present if the machine could not keep the rate, or the harness was badly delayed. */
export function overloadOf({ verdict, vacuity }: VerdictRecord): { what: string; advice: string } | undefined {
  const check = vacuity.find(({ cause }) => cause === 'overload');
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
