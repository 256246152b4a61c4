import { expect, test } from 'vitest';
import { actionCoverage } from '../../../../harness/run/verdict/action-coverage.ts';
import type { Note } from '../../../../harness/store/schedule/notes.ts';

const injection = (fault: string, time: number, action: string, proven: boolean, required: string[] = []): Note[] => {
  const target = { [fault === 'admin' ? 'order' : 'change']: action };
  return [
    { f: `${fault}-start`, time, value: { target, evidence: { proven, what: 'refused', measured: { required } } } },
    { f: `${fault}-stop`, time: time + 5, value: { target } },
  ];
};
const transfer = injection('membership', 0, 'transfer', false, ['transfer']);
const compact = injection('admin', 0, 'compact', false, ['compact']);
const kill = injection('kill', 2, '', true);

test.each<[string, Note[][], object[]]>([
  ['a failed change beside a proven one', [transfer, injection('membership', 10, 'replace', true)], [{ ok: false }]],
  ['a change that succeeds later', [transfer, injection('membership', 10, 'transfer', true)], []],
  ['a change that failed during a kill', [transfer, kill], [{ ok: true }]],
  ['an admin action that failed during a kill', [compact, kill], [{ ok: false }]],
  ['an admin action that never ran', [injection('admin', 0, 'a', true, ['a', 'b'])], [{ name: 'admin action b' }]],
  ['a command of a reference system', [injection('admin', 0, 'drain', false)], []],
])('%s', (_, notes, checks) => {
  expect(actionCoverage(notes.flat())).toMatchObject(checks);
});
