/**
 * Transfers money between two accounts and checks isolation, which sagas do not guarantee: no client may see a partial
 * payment.
 */
import { defineWorkload, generators } from 'faultline';
import { type Checker, pass, violation } from 'faultline/checkers';

type Statement = { readonly entries: readonly (readonly [saga: string, step: number, amount: number])[] };

/** Once a read has seen money leave the payer, every later read of the payee must see it arrive. */
const isolated: Checker = {
  name: 'isolated',
  check(history) {
    const statements = Array.from({ length: history.length }, (_, op) => history.operation(op))
      .filter(({ f, outcome }) => f === 'statement' && outcome === 'ok')
      .map((read) => ({ ...read, sagas: new Set((read.output as Statement).entries.map(([saga]) => saga)) }));
    for (const payer of statements.filter(({ key }) => key === 'payer')) {
      const payee = statements.find(({ key, invokedNs }) => key === 'payee' && invokedNs > payer.completedNs);
      const halfDone = payee && [...payer.sagas].find((saga) => !payee.sagas.has(saga));
      if (payee === undefined || halfDone === undefined) continue;
      const why = `saga ${halfDone} had debited the payer, but a later read shows no credit to the payee`;
      return { checker: isolated.name, verdict: violation(why, [payer.index, payee.index]) };
    }
    return { checker: isolated.name, verdict: pass };
  },
};

const steps = [
  ['payer', -1],
  ['payee', 1],
];

export default defineWorkload({
  name: 'isolated-sagas',
  operations: ['start-saga', 'statement'],
  load(series = '') {
    let started = 0;
    return generators.each((_, { random }) =>
      random() < 0.2
        ? { f: 'start-saga', key: `s${series}${started++}`, value: { steps, pivot: 0 } }
        : { f: 'statement', key: random() < 0.5 ? 'payer' : 'payee' },
    );
  },
  unchecked: 'durability was not checked, because the accounts are not read after the faults',
  checkers: () => [isolated],
});
