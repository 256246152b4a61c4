import type { Checker } from '../../checker.ts';
import type { Budget } from '../../framework/budget.ts';
import { withoutOptions } from '../../framework/options.ts';
import { type Evidence, type PropertySpec, property } from '../../framework/property.ts';
import type { PropertyViolation } from '../../framework/violations.ts';
import { pass, undecided } from '../../verdict.ts';
import { field } from '../common/operation-fields.ts';
import {
  findStatusViolation,
  isAmount,
  parseEntries,
  parseTransactionHistory,
  type StatusReport,
  specOf,
  type TransactionFormat,
  type TransactionHistory,
  unequalSums,
  unreadAccount,
} from './distributed-transactions.ts';
import { legalOutcomesOf, type Saga, SagaEffects, type SagaState, type Statement } from './saga-outcomes.ts';
import { reviewOperations } from './unread-input.ts';

const format: TransactionFormat<SagaState, Statement> = {
  operations: ['start-saga', 'saga-status', 'statement'],
  changes: 'steps',
  hasPivot: true,
  accountFields: ['balance', 'entries'],
  noun: 'saga',
  startReturnsOutcome: false,
  states: ['running', 'completed', 'compensated'],
  parseAccount(value) {
    const balance = field(value, 'balance');
    const entries = parseEntries(field(value, 'entries'));
    return isAmount(balance) && entries !== undefined ? { balance, entries } : undefined;
  },
  expectedRead: 'a numeric "balance", and "entries" as a list of [saga, step, amount]',
};

const spec: PropertySpec = {
  ...specOf('saga', format),
  summary: 'start-saga, saga-status and statement: every saga is complete or compensated, and each step counts once',
  promise: 'a saga completes or is undone',
  violations: {
    unfinished: {
      kind: 'saga by halves',
      headline: 'A saga was neither completed nor compensated',
      what: 'partially executed sagas',
    },
    'counted-twice': {
      kind: 'step counted twice',
      headline: 'A step of a saga took effect twice',
      what: 'sagas with a step applied twice',
    },
    refused: {
      kind: 'failed saga took effect',
      headline: 'A saga that failed to start took effect',
      what: 'failed sagas that took effect',
    },
    'wrong-order': {
      kind: 'wrong order of compensations',
      headline: 'A saga was compensated in the wrong order',
      what: 'sagas in the wrong order',
    },
    contradiction: {
      kind: 'wrong outcome of a saga',
      headline: 'A client received the wrong outcome for its saga',
      what: 'wrong saga outcomes',
    },
    'unknown-entry': {
      kind: 'phantom entry',
      headline: 'An account had an entry that no saga requested',
      what: 'statements with unknown entries',
    },
    'wrong-balance': {
      kind: 'wrong balance',
      headline: 'A balance differed from the sum of its entries',
      what: 'wrong balances',
    },
  },
};

/**
 * Checks that every saga is atomic: either all of its steps took effect, or each one that did was compensated.
 *
 * `start-saga` has the saga as its key and the `steps` in its value, each an account and an amount. `saga-status` returns
 * `running`, `completed`, `compensated`, or null if there is no such saga. `statement` has an account as its key and
 * returns the `balance` and the `entries` in order: the saga, the zero-based step index, and the amount (negated for a
 * compensation). Accounts start at zero. Decimal amounts add up exactly.
 *
 * A saga's effects are either T0 to Tn, or T0 to Tj followed by Cj to C0 for some j; with a `pivot`, j precedes that step
 * (Garcia-Molina and Salem, "Sagas", 1987). Every effect therefore applies once, and a saga that moves money preserves the
 * total.
 *
 * Only the final state is checked: the statements marked as final (`phase`), or else the last statement of each account,
 * which can show a duplicated or misordered effect but not an unfinished saga. Sagas are not isolated, so intermediate
 * reads prove nothing.
 *
 * Also detects: a reported outcome that is wrong or changes; entries that belong to no saga; a balance that is not the sum
 * of its entries. Does not detect ordering errors that are visible only across accounts.
 *
 * Runs in time linear in the history and quadratic in the steps of one saga.
 *
 * @example
 * import { readHistory, saga } from 'faultline/checkers';
 *
 * const read = readHistory(`
 * {"process":0,"type":"invoke","f":"start-saga","key":"s","value":{"steps":[["a",-5],["b",5]]}}
 * {"process":0,"type":"ok","f":"start-saga","key":"s"}
 * {"process":0,"type":"invoke","f":"statement","key":"a","phase":"final"}
 * {"process":0,"type":"ok","f":"statement","key":"a","value":{"balance":-5,"entries":[["s",0,-5]]},"phase":"final"}
 * {"process":0,"type":"invoke","f":"statement","key":"b","phase":"final"}
 * {"process":0,"type":"ok","f":"statement","key":"b","value":{"balance":0,"entries":[]},"phase":"final"}
 * `);
 * const limits = { timeMs: 1000, memoryBytes: 2 ** 30, now: () => performance.now() };
 * if (read.kind === 'history') console.log(saga().check(read.history, limits).verdict.kind); // violation
 */
export const saga = (...none: []): Checker =>
  property(withoutOptions(spec, none), (history, budget, evidence) => {
    const { violations, skipped } = evidence;
    const notes = reviewOperations(history, spec, skipped);
    const parsed = parseTransactionHistory(history, format, budget, skipped, notes);
    const tally = { completed: 0, compensated: 0 };
    let undecidedReason: string | undefined;
    for (const [started, effects] of collectEffects(parsed, evidence, budget)) {
      const changed = findStatusViolation(started, format, history);
      if (changed !== undefined) {
        violations.add('contradiction', changed.operations.at(-1)!, () => changed);
        continue;
      }
      const outcomes = legalOutcomesOf(started);
      const reported = started.statuses.find(({ state }) => state !== null && state !== 'running');
      const possible = outcomes.filter(({ state }) => reported === undefined || reported.state === state);
      const outcome = possible.find((one) => effects.matches(one));
      if (outcome !== undefined) {
        if (!effects.isEmpty) tally[outcome.state]++;
        undecidedReason ??= unreadAccount(started, parsed, format);
      } else if (possible.some((one) => effects.matches(one, true)))
        undecidedReason ??= `saga ${started.id} may have been in progress when its accounts were read: no later statement is marked as final`;
      else if (outcomes.some((one) => effects.matches(one, true)))
        violations.add('contradiction', reported!.op, () => misreported(started, reported!, effects));
      else {
        const [kind, why] = effects.diagnose();
        violations.add(kind, started.op, () => ({ why, operations: effects.operations }));
      }
    }
    const details = { sagas: parsed.transactions.size, ...tally, ...notes.details(), ...violations.details(history) };
    if (violations.any) return { verdict: violations.verdict(history), details };
    if (tally.completed + tally.compensated === 0)
      return { verdict: undecided(undecidedReason ?? 'no statement shows a step of a saga'), details };
    return { verdict: undecidedReason === undefined ? pass : undecided(undecidedReason), details };
  });

/**
 * Collects the observed effects of each saga. Reports entries that belong to no saga, and balances that are not the sum
 * of their entries.
 */
function collectEffects(
  { transactions, last, unreadable }: TransactionHistory<SagaState, Statement>,
  { violations, skipped }: Evidence,
  budget: Budget,
): ReadonlyMap<Saga, SagaEffects> {
  const effects = new Map([...transactions.values()].map((started) => [started, new SagaEffects(started, last)]));
  for (const [account, { balance, entries, op }] of last) {
    for (const entry of entries) {
      budget.step();
      if (unreadable.has(entry.id)) continue;
      const started = transactions.get(entry.id);
      const step = started?.changes[entry.at];
      if (step?.account === account && Math.abs(step.amount) === Math.abs(entry.amount))
        effects.get(started!)!.add(account, entry);
      else {
        const why = `account ${account} has ${entry.amount} from step ${entry.at} of saga ${entry.id}, but no such step was requested`;
        violations.add('unknown-entry', op, () => ({ why, operations: [op] }));
      }
    }
    const unequal = unequalSums(
      [balance],
      entries.map(({ amount }) => amount),
      account,
      skipped,
    );
    if (unequal !== undefined) {
      const why = `account ${account} holds ${balance}, but its entries add up to ${unequal[1]}`;
      violations.add('wrong-balance', op, () => ({ why, operations: [op] }));
    }
  }
  return effects;
}

function misreported(started: Saga, { state, op }: StatusReport<SagaState>, effects: SagaEffects): PropertyViolation {
  const hasFinished = legalOutcomesOf(started).some((outcome) => effects.matches(outcome));
  const finalState = state === 'compensated' ? 'all of its steps are in effect' : 'none of its steps is in effect';
  const truth = hasFinished
    ? finalState
    : `its statements show ${state === 'compensated' ? 'a step that cannot be undone' : 'a compensation'}`;
  return { why: `saga ${started.id} was reported as ${state}, but ${truth}`, operations: [...effects.operations, op] };
}
