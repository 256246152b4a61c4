import { ABSENT, OK } from '../../../checkers/history/history.ts';
import type { Failure } from '../failure.ts';
import { buildFailure, ofObject, withCount } from './build-failure.ts';
import { choiceFailure } from './choices.ts';
import { counterFailure } from './counters.ts';
import type { Evidence } from './evidence.ts';
import { modelOf } from './recheck.ts';
import { registerFailure } from './registers.ts';
import { retriedFailure } from './retries.ts';
import { isolationFailure } from './transactions.ts';

/** Explains a linearizability violation of any model. */
export function objectFailure(evidence: Evidence): Failure | undefined {
  const model = modelOf(evidence.finding.checker);
  if (model?.cell !== undefined) return registerFailure(evidence) ?? unexplained(evidence);
  if (model?.name === 'counter') return counterFailure(evidence);
  if (model?.name === 'write-once') return choiceFailure(evidence) ?? unexplained(evidence);
  const { history } = evidence;
  const keys = evidence.explained().map(({ operation }) => history.key[operation]!);
  const retried = model && keys.every((key) => key !== ABSENT) ? retriedFailure(evidence, model, keys) : undefined;
  if (retried !== undefined) return retried;
  return (model?.name === 'multi-register' ? isolationFailure(evidence) : undefined) ?? unexplained(evidence);
}

interface Description {
  readonly kind: string;
  readonly headline: string;
  /** See `Failure.moment`. */
  readonly moment: string;
}

/** Descriptions of lock operations that were wrongly granted or refused. */
const locks: Readonly<Record<string, { readonly granted: Description; readonly refused: Description }>> = {
  acquire: {
    granted: { kind: 'lock held twice', headline: 'Two clients held lock', moment: 'granted' },
    refused: { kind: 'free lock refused', headline: 'A client was refused the free lock', moment: 'refused' },
  },
  release: {
    granted: { kind: 'lock held twice', headline: 'Another client released lock', moment: 'released' },
    refused: { kind: 'lock lost', headline: 'The holder could not release lock', moment: 'refused' },
  },
  renew: {
    granted: { kind: 'lock held twice', headline: 'Two clients held lock', moment: 'renewed' },
    refused: { kind: 'lock lost', headline: 'The holder could not renew lock', moment: 'refused' },
  },
};

/** The fallback: reports the first operation that cannot be linearized in each violated object. */
function unexplained(evidence: Evidence): Failure | undefined {
  const { history, finding } = evidence;
  const explained = evidence.explained();
  const named = new Set(evidence.cited);
  const explanation = explained.find(({ operation }) => named.has(operation)) ?? explained[0];
  const culprit = explanation?.operation ?? evidence.cited.at(-1);
  if (culprit === undefined) return undefined;
  const f = history.names.get(history.f[culprit]!);
  const {
    kind,
    headline,
    moment = 'answered',
  } = finding.checker.endsWith('mutex')
    ? describeLockFailure(evidence, culprit, f)
    : describeGenericFailure(evidence, culprit, f);
  // For a user-defined model, only the model's own reason can explain the violation.
  const isCustomModel = modelOf(finding.checker) === undefined;
  const answer = isCustomModel && culprit === explanation?.operation ? explanation.refusal : undefined;
  const all = new Set([culprit, ...evidence.affected('unexplained')]);
  const affected = [...all].filter((op) => history.f[op] === history.f[culprit]).sort((a, b) => a - b);
  return buildFailure(history, {
    kind,
    headline: withCount(headline, affected.length),
    what: `non-linearizable ${f} operations`,
    moment,
    affected,
    culprit: answer === undefined ? culprit : { op: culprit, answer },
    causes: (explanation?.involved ?? evidence.cited).filter((op) => op !== culprit).slice(-5),
  });
}

function describeLockFailure(evidence: Evidence, op: number, f: string): Description {
  const { history } = evidence;
  const isRefused = history.outcome[op] === OK && history.values.get(Math.max(0, history.result[op]!)) === false;
  const description = locks[f]?.[isRefused && history.result[op] !== ABSENT ? 'refused' : 'granted'];
  if (description === undefined) return describeGenericFailure(evidence, op, f);
  return { ...description, headline: `${description.headline}${ofObject(history, [op]).replace(' of', '')}` };
}

const describeGenericFailure = ({ history }: Evidence, op: number, f: string): Description => ({
  kind: `unexplained ${f}`,
  headline: `No linearization explains ${/^[aeiou]/i.test(f) ? 'an' : 'a'} ${f}${ofObject(history, [op])}`,
  moment: 'answered',
});
