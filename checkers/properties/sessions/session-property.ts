import type { Checker } from '../../checker.ts';
import type { Budget } from '../../framework/budget.ts';
import { Notes } from '../../framework/notes.ts';
import { checkOptions, jsonValue } from '../../framework/options.ts';
import { type Evidence, property } from '../../framework/property.ts';
import { withRefusalsFailed } from '../../framework/results.ts';
import { noteUnansweredFinalReads } from '../../framework/unanswered-reads.ts';
import type { Value } from '../../history/operation.ts';
import type { Traits, ViolationKind } from '../../traits.ts';
import { pass, undecided } from '../../verdict.ts';
import { preventPass, type Steps, sessionSteps, sessionVocabulary } from './session-steps.ts';

/** Options of the session guarantees and of `causal`. */
export interface SessionOptions {
  /** The value of every register before its first write, besides null. Sets and lists start empty. */
  readonly initial?: Value;
}

/** The result of a check, apart from violations. */
export interface Coverage {
  readonly keys: number;
  readonly reads: number;
  /** Whether any read was required to observe a write. */
  readonly isTested: boolean;
  /** Describes an anomaly that a violation of another guarantee could also explain. */
  readonly ambiguity?: string | undefined;
}

export type SessionEvidence = Evidence & { readonly notes: Notes };

export type StepsCheck = (steps: Steps, budget: Budget, evidence: SessionEvidence, initial: Value) => Coverage;

/** How a property is checked on each data type that it applies to. */
interface Checks {
  readonly collections?: StepsCheck;
  readonly registers?: StepsCheck;
}

export interface SessionSpec extends Traits {
  readonly name: string;
}

export const inconsistentOrder: ViolationKind = {
  kind: 'session guarantee broken',
  headline: 'A client saw two writes in both orders',
  what: 'reads that contradict earlier reads of their session',
};

const typeNames = { collections: 'sets or lists', registers: 'registers' } as const;

/** A property of sets, lists or registers, in plain operations or in transactions. */
export function sessionProperty(spec: SessionSpec, checks: Checks, options: SessionOptions = {}): Checker {
  checkOptions(spec.name, options, { initial: jsonValue });
  const { initial = null } = options;
  return property({ ...spec, ...sessionVocabulary }, (recorded, budget, found) => {
    const history = withRefusalsFailed(recorded, sessionVocabulary.writes);
    const notes = new Notes(history);
    const evidence = { ...found, notes };
    const { name } = spec;
    budget.claim(32 * history.length);
    const { violations, skipped } = evidence;
    const all = sessionSteps(history, evidence, initial);
    const results = (['collections', 'registers'] as const).flatMap((type) => {
      const steps = all[type];
      const check = checks[type];
      if (steps === undefined) return [];
      if (check !== undefined) return [check(steps, budget, evidence, initial)];
      const expected = typeNames[type === 'registers' ? 'collections' : 'registers'];
      preventPass(skipped, `${name} expects ${expected}, found ${typeNames[type]}`);
      return [];
    });
    noteUnansweredFinalReads(history, ['read', 'txn'], notes);
    if (initial !== null && all.collections !== undefined && all.registers === undefined)
      notes.add('initial', () => ['the initial value was ignored, because sets and lists start empty', 0]);
    const sum = (field: 'keys' | 'reads'): number => results.reduce((total, result) => total + result[field], 0);
    const details = { keys: sum('keys'), reads: sum('reads'), ...notes.details(), ...violations.details(history) };
    if (violations.any) return { verdict: violations.verdict(history), details };
    const ambiguity = results.find((result) => result.ambiguity !== undefined)?.ambiguity;
    if (ambiguity !== undefined) return { verdict: undecided(ambiguity), details };
    const isTested = results.some((result) => result.isTested);
    return { verdict: isTested ? pass : undecided(`no read could have violated ${name}`), details };
  });
}
