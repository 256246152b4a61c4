import type { Checker } from '../../checker.ts';
import { Notes } from '../../framework/notes.ts';
import { withoutOptions } from '../../framework/options.ts';
import { type PropertySpec, property } from '../../framework/property.ts';
import { ABSENT, OK } from '../../history/history.ts';
import { canonical } from '../../history/tables/values.ts';
import { pass, undecided } from '../../verdict.ts';
import { malformed } from '../common/operation-fields.ts';

const spec: PropertySpec = {
  name: 'echo',
  writes: [],
  reads: ['echo'],
  summary: 'echo returns its request unchanged',
  promise: 'an echo equals its request',
  violations: {
    altered: { kind: 'wrong echo', headline: 'An echo differed from its request[ at {node}]', what: 'wrong echoes' },
  },
};

/**
 * Checks that the `result` of every successful `echo` equals its value. In a history without faults, an `echo` that did
 * not succeed prevents a pass.
 */
export const echoes = (...none: []): Checker =>
  property(withoutOptions(spec, none), (history, budget, { violations, skipped }) => {
    const notes = new Notes(history);
    const { input, result, outcome } = history;
    const show = (id: number): string => canonical(history.values.get(id)).slice(0, 120);
    const echo = history.names.find('echo');
    let echoed = 0;
    let unanswered = 0;
    for (let op = 0; op < history.length; op++) {
      budget.step();
      if (history.f[op] !== echo) continue;
      if (outcome[op] !== OK) {
        unanswered++;
        if (history.named.length > 0)
          notes.add('unanswered', () => ['a request got no echo, which a fault may explain', op]);
      } else if (input[op] === ABSENT || result[op] === ABSENT)
        skipped.add(
          op,
          malformed(history, op, input[op] === ABSENT ? 'a "value"' : 'the echo as "result"', undefined).message,
        );
      else if (result[op] === input[op]) echoed++;
      else
        violations.add('altered', op, () => ({
          why: `expected the echo ${show(input[op]!)}, found ${show(result[op]!)}`,
          operations: [op],
          despite: 'all-writes',
        }));
    }
    const details = { echoed, unanswered, ...notes.details(), ...violations.details(history) };
    if (violations.any) return { verdict: violations.verdict(history), details };
    if (echoed === 0) return { verdict: undecided('no request was echoed'), details };
    if (unanswered === 0 || history.named.length > 0) return { verdict: pass, details };
    const why = `${unanswered} of ${echoed + unanswered} requests got no echo, although there was no fault`;
    return { verdict: undecided(why), details };
  });
