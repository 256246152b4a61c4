import { expect, test } from 'vitest';
import { IntermittentErrors } from '../../../harness/run/intermittent-errors.ts';

/** Each character is a response of n1, one nanosecond after the last: `x` for an error. */
function after(responses: string) {
  const errors = new IntermittentErrors();
  for (const [atNs, response] of [...responses].entries()) errors.record('n1', response === 'x', atNs);
  return errors;
}

test.each([
  ['one outage', `..${'x'.repeat(40)}..`, 0, []],
  ['an outage with one relapse', '..xxx.x...', 0, []],
  ['errors that keep returning', '..x.x..x.', 0, ['n1']],
  ['the same before the last fault ended', '..x.x..x.', 4, []],
  ['the same before many successes', `x.x.x${'.'.repeat(30)}`, 0, []],
])('relapses: %s', (_, responses, sinceNs, nodes) => {
  expect(after(responses).relapsingSince(sinceNs)).toEqual(nodes);
});

test.each([
  ['every second request', 'x.'.repeat(20), true],
  ['one in ten', 'x.........'.repeat(20), false],
  ['fewer than ten errors', 'x.'.repeat(9), false],
])('frequent errors: %s', (_, responses, expected) => {
  expect(after(responses).failsOftenSince('n1', 0)).toBe(expected);
});

test('a node works again after thirty successes in a row', () => {
  expect([29, 30].map((count) => after(`x${'.'.repeat(count)}`).worksAgain('n1'))).toEqual([false, true]);
});
