/** One working action proves `admin` or `membership`, and must not hide another of the user's that never works. */

import { fieldsIn } from '../../../system-under-test/contract/json.ts';
import type { CoverageCheck } from '../../store/conditions.ts';
import { condition } from '../../store/conditions.ts';
import { type Injection, injectionsOf, type Note, noteOf } from '../../store/schedule/notes.ts';
import { defined } from '../../support/defined.ts';
import { setting } from '../../support/settings.ts';

/** The field of each fault's target that names the action. */
const actionFields = { admin: 'order', membership: 'change' };

export const actionSubject = (fault: string, action: string): string => `${fault} action ${action}`;

export function actionCoverage(notes: readonly Note[]): CoverageCheck[] {
  const all = injectionsOf(notes);
  return Object.entries(actionFields).flatMap(([fault, field]) => {
    const own = all.filter((injection) => injection.fault === fault);
    const required = new Set(own.flatMap((injection) => evidenceOf(injection)?.measured?.required ?? []));
    return [...required].flatMap((action) => {
      const attempts = own.filter(({ target }) => fieldsIn(target)[field] === action);
      if (attempts.some(({ provenNs }) => provenNs !== undefined)) return [];
      const about = condition('fault-action', actionSubject(fault, action));
      const failure = attempts.map(evidenceOf).findLast((evidence) => evidence !== undefined);
      const what = `${fault} action '${action}' is unproven: ${failure?.what ?? `it never ran; raise ${setting('time-limit')}`}`;
      // Unlike `admin`, `membership` is part of `all`, where the only attempt at a change may find no majority.
      const hasFailedAlone = attempts.some((attempt) => !overlapsOther(attempt, all));
      return fault === 'membership' && !hasFailedAlone
        ? { ...about, ok: true, what: `${what} (tried only during other faults)`, cause: 'unproven' }
        : { ...about, ok: false, what, ...(hasFailedAlone && { doubt: 'missed-fault' }) };
    });
  });
}

const evidenceOf = ({ startNotes }: Injection) =>
  noteOf(defined(startNotes.at(-1), 'an injection has a start note'))?.noted.evidence;

const overlapsOther = ({ fault, fromNs, healingNs = Infinity }: Injection, all: readonly Injection[]): boolean =>
  all.some((other) => other.fault !== fault && other.fromNs < healingNs && (other.toNs ?? Infinity) > fromNs);
