import type { Checker } from '../../checker.ts';
import { type PropertySpec, property } from '../../framework/property.ts';
import { ABSENT, OK } from '../../history/history.ts';
import { canonical } from '../../history/tables/values.ts';
import { pass, undecided } from '../../verdict.ts';

const spec: PropertySpec = {
  name: 'echo',
  writes: [],
  reads: ['echo'],
  summary: 'echo returns its request unchanged',
  violations: {
    altered: { kind: 'wrong echo', headline: 'An echo differed from its request[ at {node}]', what: 'wrong echoes' },
  },
};

/**
 * Checks that the `result` of every successful `echo` equals its value. In a history without faults, an `echo` that did
 * not succeed prevents a pass.
 */
export const echoes = (): Checker =>
  property(spec, (history, budget, { violations }) => {
    const { input, result, outcome } = history;
    const show = (id: number): string => (id === ABSENT ? 'nothing' : canonical(history.values.get(id)).slice(0, 120));
    const echo = history.names.find('echo');
    let [echoed, unanswered] = [0, 0];
    for (let op = 0; op < history.length; op++) {
      budget.step();
      if (history.f[op] !== echo) continue;
      if (outcome[op] !== OK) unanswered++;
      else if (result[op] === input[op]) echoed++;
      else
        violations.add('altered', op, () => ({
          why: `expected the echo ${show(input[op]!)}, found ${show(result[op]!)}`,
          operations: [op],
          despite: 'all-writes',
        }));
    }
    const details = { echoed, unanswered, ...violations.details(history) };
    if (violations.any) return { verdict: violations.verdict(history), details };
    if (echoed === 0) return { verdict: undecided('no request was echoed'), details };
    if (unanswered === 0 || history.named.length > 0) return { verdict: pass, details };
    const why = `${unanswered} of ${echoed + unanswered} requests got no echo, although there was no fault`;
    return { verdict: undecided(why), details };
  });
