import { expect, test } from 'vitest';
import { failureIn } from '../../../../../../../harness/extensions/web-apps/race/derive/tests/test-failure.ts';

const logged = 'Error: logged by a passing test\n    at log (app.js:1:1)\n';
const trailer = '\nnpm error Lifecycle script `test` failed with error:\nnpm error code 1\n';

test.each([
  [
    'Jest',
    '  ● Console\n\n  ● cards › spends\n\n    expect(received).toBe(expected)\n\n    Expected: 7\n    Received: 10\n\n    > 4 | expect(balance)\n\nTests: 1 failed',
    'expect(received).toBe(expected) Expected: 7 Received: 10',
  ],
  [
    'Vitest',
    '⎯⎯⎯ Failed Tests 1 ⎯⎯⎯\n\n FAIL  a.test.ts > spends\n\x1b[31mAssertionError\x1b[39m: expected 10 to be 7\n\n- Expected\n+ Received\n ❯ a.test.ts:4:3\n\n Tests  1 failed',
    'AssertionError: expected 10 to be 7',
  ],
  [
    'Mocha',
    '  1 failing\n\n  1) cards\n       spends:\n     Error: expected 204 "No Content", got 500\n      at Context.<anonymous> (a.js:4:3)',
    'Error: expected 204 "No Content", got 500',
  ],
  ['TAP', "not ok 1 - spends\n  ---\n  error: |-\n    10 !== 7\n  code: 'ERR_ASSERTION'\n# fail 1", '10 !== 7'],
  [
    'pytest',
    '===== FAILURES =====\n___ test_spend ___\n>       assert balance == 7\nE       assert 10 == 7\n\ntest_a.py:4: AssertionError\n===== 1 failed =====',
    'assert 10 == 7',
  ],
  [
    'unittest',
    `${'='.repeat(70)}\nFAIL: test_spend (a.Cards)\n${'-'.repeat(70)}\nTraceback (most recent call last):\n  File "a.py", line 4\nAssertionError: 10 != 7\n\n${'-'.repeat(70)}\nFAILED (failures=1)`,
    'AssertionError: 10 != 7',
  ],
  [
    'a script',
    'file:///a.mjs:4\nthrow new Error();\n^\n\nError: no seeds\n    at a.mjs:4:7\n\nNode.js v24.1.0',
    'Error: no seeds',
  ],
])('the failure of %s is found', (_, output, failure) => {
  expect(failureIn(logged + output + trailer, String)).toBe(failure);
});

test('a failure is redacted before it is cut', () => {
  const secret = 'hidden'.repeat(100);
  expect(failureIn(`no access with ${secret}`, (text) => text.replace(secret, '***'))).toBe('no access with ***');
});
