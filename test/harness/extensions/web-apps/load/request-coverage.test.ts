import assert from 'node:assert';
import { expect, test } from 'vitest';
import { readHistory } from '../../../../../checkers/history/format.ts';
import { unconfirmed } from '../../../../../harness/extensions/web-apps/load/invariant-checks.ts';
import { requestCoverage } from '../../../../../harness/extensions/web-apps/load/request-coverage.ts';

type Step = readonly object[];
const times = (count: number, step: Step): Step[] => Array.from({ length: count }, () => step);

const request = (type: string, error?: string): Step => [
  { process: 0, type: 'invoke', f: 'book' },
  { process: 0, type, f: 'book', error },
];
const check = (value: object): Step => [{ process: 'invariant', type: 'info', f: 'sold once', value }];
const fault = (f: string): Step => [{ process: 'nemesis', type: 'info', f, value: { target: 'n1' } }];

const ok = request('ok');
const down = request('fail', 'connection refused');
const timeout = request('fail', 'timeout');
const refused = request('fail', 'HTTP 409');
const holds = check({ outcome: 'holds' });
const broken = check({ outcome: 'error', error: 'no such table' });
const kill = [fault('kill-start'), fault('kill-stop')];

function doubtsOf(steps: readonly Step[], isOverloaded = false) {
  const lines = steps.flat().map((event, at) => JSON.stringify({ ...event, time: at * 1000, phase: 'load' }));
  const read = readHistory(lines.join('\n'), { format: 'jsonl' });
  assert(read.kind === 'history');
  return requestCoverage(read.history, ['book'], isOverloaded).flatMap((one) => (one.ok ? [] : [one.doubt]));
}

test.each<[string, Step[], string[]]>([
  ['errors without a fault', [ok, ...times(30, down), ok], ['outage']],
  ['errors until the recovery', [ok, ...kill, ...times(30, down), ok], []],
  ['errors after the recovery', [ok, ...kill, ok, ...times(30, down)], ['outage']],
  ['refusals without a fault', [ok, ...times(60, refused)], []],
  ['data that ran out before the fault', [ok, ...kill, ...times(60, refused)], ['few-operations']],
  ['data that ran out after it', [ok, ...kill, ok, ...times(60, refused)], []],
  ['an invariant with errors', [holds, ...times(3, broken)], ['unchecked']],
  ['an invariant with errors until the recovery', [holds, ...kill, ...times(5, broken), holds], []],
  ['an invariant that holds while requests pause', times(5, check({ outcome: 'error', error: unconfirmed })), []],
])('%s', (_, steps, doubts) => expect(doubtsOf(steps)).toEqual(doubts));

test('an overload explains timeouts, but no other errors', () => {
  expect(doubtsOf([ok, ...times(30, timeout)], true)).toEqual(['overload']);
  expect(doubtsOf([ok, ...times(30, down)], true)).toEqual(['outage']);
});
