/** `verdict.json`. */
import { z } from 'zod';
import { type CoverageCheck, condition, conditionKinds, coverageCheckSchema } from '../conditions.ts';
import { doubtSchema } from '../doubt-schema.ts';
import { doubt, mostSeriousFirst } from '../doubts.ts';
import { deriveDoubts } from '../run-doubts.ts';
import { verdictRecordSchema } from '../run-record.ts';
import { each, fields, inTurn, isObject, object, objectsIn, renamed, text } from './convert.ts';
import { availability, conditionName, doubts, nemesis, reached } from './old-names.ts';

/** The kind and subject of a condition. The pattern of the last kind matches every name. */
export function conditionNamed(name: string): Pick<CoverageCheck, 'name' | 'kind' | 'subject'> {
  // Replays had one condition for all their faults.
  if (name === 'replayed faults') return { name, kind: 'fault-effect' };
  for (const kind of conditionKinds) {
    const match = new RegExp(`^${condition(kind, '(.*)').name}$`, 's').exec(name);
    if (match !== null) return condition(kind, match[1]);
  }
  throw new Error('the last pattern matches every name');
}

/** At first, a condition had only text. */
const withKind = object((check) => {
  const { kind, name, what } = check;
  if (kind === 'replayed-faults') return { ...check, kind: 'fault-effect' };
  if (kind !== undefined || typeof name !== 'string' || typeof what !== 'string') return check;
  const named = conditionNamed(name);
  return {
    ...check,
    ...named,
    ...(what.includes('--request-timeout') && { timedOut: true }),
    ...(named.kind === 'completed' && what.includes('the request never succeeded') && { cause: 'failing request' }),
    ...(named.kind === 'completed' && what.includes('never connected to') && { cause: 'unused service' }),
  };
});

const conditionsAboutFaults: readonly unknown[] = ['load-during-fault', 'fault-effect', 'fault-trigger'];

const withFaultName = object((check) =>
  conditionsAboutFaults.includes(check.kind) ? fields({ name: text(conditionName), subject: nemesis })(check) : check,
);

/** The details of `eventual-set` have other kinds of violation than those of its successor. */
const withCurrentChecker = object((finding) =>
  finding.checker === 'eventual-set' && !finding.own ? { ...finding, checker: 'broadcast', details: {} } : finding,
);

/** An excuse was only a phrase in the description. */
const withExcuse = object(({ needsNormalSpeed, ...finding }) =>
  finding.verdict === 'undecided' && String(finding.why).includes(', which may explain: ')
    ? { ...finding, excuse: needsNormalSpeed ? 'timing' : 'other' }
    : finding,
);

const evidence = z.object({ coverage: z.array(coverageCheckSchema), findings: verdictRecordSchema.shape.findings });

const withDoubts = object((verdict) => {
  const { data } = evidence.safeParse(verdict);
  return verdict.doubts !== undefined || data === undefined ? verdict : { ...verdict, doubts: deriveDoubts(data) };
});

const remarks = z.object({ doubts: z.array(doubtSchema), notes: z.array(z.string()) });

/** Roles that a replay had missed were only a note. A pass has no doubts. */
const withMissedRoles = object((verdict) => {
  const { data } = remarks.safeParse(verdict);
  const note = data?.notes.find((one) => one.startsWith('the replay could not give the nodes their recorded roles'));
  if (data === undefined || note === undefined || verdict.verdict === 'pass') return verdict;
  if (data.doubts.some(({ kind }) => kind === 'missed-role')) return verdict;
  return { ...verdict, doubts: mostSeriousFirst([...data.doubts, doubt('missed-role', note)]) };
});

/** A finding about transactions named only the levels that it ruled out, and not the one that was checked. */
const withRuledOutLevels = object((verdict) => {
  const added = objectsIn(verdict.findings).flatMap(({ details, own }) => {
    if (own || !isObject(details) || details.isolation !== undefined) return [];
    const { violated } = details;
    const hasLevels = Array.isArray(violated) && violated.length > 0;
    return hasLevels ? `Ruled out: ${violated.join(', ')}, and everything stronger.` : [];
  });
  return added.length === 0 ? verdict : { ...verdict, notes: [verdict.notes ?? [], added].flat() };
});

export const weakEvidenceNote = (what: unknown): string => `weak evidence: ${what}`;

/** A condition could be met only weakly. An overload is still shown as a warning. */
const withoutWeakConditions = object((verdict) => {
  const weak = objectsIn(verdict.coverage).filter((check) => check.weak && check.cause !== 'overload');
  const added = weak.filter(({ what }) => !String(verdict.why).includes(String(what)));
  const notes = [verdict.notes ?? [], added.map(({ what }) => weakEvidenceNote(what))].flat();
  const coverage = each(object(({ weak: _, ...check }) => check));
  return fields({ coverage })(notes.length === 0 ? verdict : { ...verdict, notes });
});

export const verdictFrom1 = inTurn(
  renamed({ vacuity: 'coverage' }),
  fields({
    coverage: each(inTurn(withKind, withFaultName)),
    findings: each(inTurn(withCurrentChecker, withExcuse)),
    diagnosis: fields({ association: fields({ fault: nemesis }) }),
    doubts,
    availability,
    reached,
  }),
  withoutWeakConditions,
  withDoubts,
  withMissedRoles,
  withRuledOutLevels,
);
