import { expect, test } from 'vitest';
import { candidatesOf } from '../../../../harness/findings/replay/sufficient-faults.ts';

const actionsOf = {
  pause: { kind: 'pause', node: 'n1' },
  power: { kind: 'kill', node: 'n1', power: true },
  partition: { kind: 'cut', links: [['n1', 'n2']] },
};

/** One fault each second. */
function candidates(faults: (keyof typeof actionsOf)[], momentMs?: number): string[] {
  const actions = faults.map((name, at) => ({ ...actionsOf[name], atMs: 1000 * at, untilMs: 1000 * at + 500 }));
  return candidatesOf({ actions } as never, momentMs).map((kinds) => kinds.join('+'));
}

test('the weakest faults are tried first, then the closest, and never all of them', () => {
  expect(candidates(['pause', 'power', 'partition'])).toEqual([
    '',
    'kill',
    'partition',
    'power',
    'pause',
    'partition+power',
    'partition+pause',
    'power+pause',
  ]);
  expect(candidates(['pause'])).toEqual(['']);
});

test('faults after the start of the outage cannot have caused it', () => {
  expect(candidates(['pause', 'power', 'partition'], 1200)).toEqual(['', 'kill', 'power', 'pause']);
});
