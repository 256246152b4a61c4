import type { Affected } from '../affected.ts';
import type { Checker } from '../checker.ts';
import { type CustomModel, toModel } from '../models/custom-model.ts';
import type { AnyModel } from '../models/model.ts';
import { models } from '../models/models.ts';
import { checkLinearizability, type KeyResult } from './linearizability.ts';
import type { LinearizabilityOptions } from './options.ts';

/** Caps the number of non-passing keys that are described, since a broken store can have thousands. */
const maxKeysExplained = 20;

/** The options that, together with the model, define the property being checked. */
export type PropertyOptions = Pick<LinearizabilityOptions, 'failedCas' | 'nilReads' | 'initial' | 'vacuous'>;

/** A checker that exposes its model and options, so that a live check can apply them to a growing history. */
export interface LinearizabilityChecker extends Checker {
  readonly asks: { readonly model: AnyModel } & PropertyOptions;
}

/**
 * Checks that some order of the operations explains every result and respects real time. Takes a model or its name.
 *
 * The run supplies the time and memory limits. A run that verifies separately that its clients read something should
 * pass `vacuous: 'pass'`.
 *
 * @throws RangeError if no model has that name.
 *
 * @example
 * import { linearizable, readHistory } from 'faultline/checkers';
 *
 * const read = readHistory(`
 * {"process":0,"type":"invoke","f":"write","key":"x","value":1}
 * {"process":0,"type":"ok","f":"write","key":"x","value":1}
 * {"process":0,"type":"invoke","f":"write","key":"x","value":2}
 * {"process":0,"type":"ok","f":"write","key":"x","value":2}
 * {"process":1,"type":"invoke","f":"read","key":"x"}
 * {"process":1,"type":"ok","f":"read","key":"x","value":1}
 * `);
 * const limits = { timeMs: 1000, memoryBytes: 2 ** 30, now: () => performance.now() };
 * if (read.kind === 'history') console.log(linearizable('kv').check(read.history, limits).verdict.kind); // violation
 */
export function linearizable(
  by: string | CustomModel,
  options: PropertyOptions & Pick<LinearizabilityOptions, 'cancelled'> = {},
): LinearizabilityChecker {
  const model = typeof by === 'string' ? models.get(by) : by && toModel(by);
  if (model === undefined) {
    throw new RangeError(`unknown model "${by}"; expected one of: ${[...models.keys()].join(', ')}`);
  }
  return {
    name: `linearizable ${model.name}`,
    asks: { model, ...options },
    traits: { promise: promiseOf(model), prefixClosed: true, ...(model.partition === 'key' && { perKey: true }) },
    check(history, { timeMs, memoryBytes, now, affectedMax }) {
      const limits = { timeLimitMs: timeMs, memoryLimitBytes: memoryBytes, now, ...(affectedMax && { affectedMax }) };
      const { verdict, perKey, stats, affected } = checkLinearizability(model, history, { ...options, ...limits });
      return { checker: this.name, verdict, details: { ...stats, ...keyDetails(perKey, affected) } };
    },
  };
}

/** What the linearizability of a model means to a user. */
function promiseOf(model: AnyModel): string {
  const isOneOf = (...names: string[]): boolean => names.some((name) => models.get(name) === model);
  if (isOneOf('register', 'cas-register', 'write-once', 'kv', 'counter', 'set')) return 'reads see the latest write';
  if (isOneOf('mutex', 'owner-mutex', 'fenced-mutex')) return 'a lock has one holder';
  return isOneOf('multi-register') ? 'isolation is strict-serializable' : `${model.name} is linearizable`;
}

/** Per-key details for a finding: which procedures decided the keys, and why some did not pass. */
export function keyDetails(perKey: readonly KeyResult[], affected?: Affected): Readonly<Record<string, unknown>> {
  const of = (wanted: KeyResult['kind']) => perKey.filter(({ kind }) => kind === wanted);
  const notPassed = [...of('violation'), ...of('undecided')];
  return {
    procedure: [...new Set(perKey.map(({ procedure }) => procedure))].join(', '),
    keysNotPassed: notPassed.length,
    keysExplained: notPassed.slice(0, maxKeysExplained),
    ...(affected && { affected }),
  };
}
