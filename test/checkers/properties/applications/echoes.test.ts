import { expect, test } from 'vitest';
import { echoes } from '../../../../checkers/properties/applications/echoes.ts';
import type { Short } from '../../history/events.ts';
import { checkShorts } from '../check-helpers.ts';

const echo = (type: 'ok' | 'fail', result?: string): Short[] => [
  [0, 'invoke', 'echo', { value: 'a' }],
  [0, type, 'echo', { value: 'a', ...(result && { result }) }],
];
const fault: Short = ['nemesis', 'info', 'kill'];

test.each<[Short[], string, string?]>([
  [echo('ok', 'a'), 'pass'],
  [echo('ok', 'b'), 'violation', 'expected the echo "a", found "b"'],
  [echo('fail'), 'undecided', 'no request was echoed'],
  [[...echo('ok', 'a'), ...echo('fail')], 'undecided', '1 of 2 requests got no echo, although there was no fault'],
  [[...echo('ok', 'a'), fault, ...echo('fail')], 'pass'],
])('history %#', (shorts, kind, why) => {
  expect(checkShorts(echoes(), shorts).verdict).toMatchObject({ kind, ...(why && { why }) });
});
