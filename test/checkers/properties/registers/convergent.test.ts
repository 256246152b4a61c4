import { expect, test } from 'vitest';
import { type ConvergentOptions, convergent } from '../../../../checkers/index.ts';
import type { Short } from '../../history/events.ts';
import { checkShorts } from '../check-helpers.ts';

/**
 * Sequential operations of the form `NODE F VALUE`. `final` is a final read. A last word `info` is an unknown outcome,
 * and any other is the result. Each has its own client.
 */
function findingOf(steps: string, options: ConvergentOptions = {}) {
  const shorts = steps.split('; ').flatMap((step, process): Short[] => {
    const [node, name, text, end] = step.split(' ') as [string, string, string, string?];
    const f = name === 'final' ? 'read' : name;
    const value = JSON.parse(text);
    const common = { key: 'k', node, ...(name === 'final' && { phase: 'final' }) };
    const result = end === undefined || end === 'info' ? {} : { result: JSON.parse(end) };
    return [
      [process, 'invoke', f, { ...common, ...(f !== 'read' && { value }) }],
      [process, end === 'info' ? 'info' : 'ok', f, { ...common, value, ...result }],
    ];
  });
  return checkShorts(convergent(options), shorts);
}

const verdictOf = (steps: string, options?: ConvergentOptions): string =>
  JSON.stringify(findingOf(steps, options).verdict);

const conflict = 'a cas [null,1]; b cas [null,2]';
const finals = (value: string): string => `a final ${value}; b final ${value}`;

test.each<[string, string, RegExp]>([
  ['the earlier of two conflicting writes wins', `${conflict}; ${finals('1')}`, /pass/],
  ['a later write on a replica without the value loses', `${conflict}; a read 1; b write 3; ${finals('1')}`, /pass/],
  ['a swap on the losing branch loses', `${conflict}; a read 1; b read 1; b cas [2,3]; ${finals('1')}`, /pass/],
  ['an unknown write is lost', `${conflict}; a read 1; b read 1; b write 3 info; ${finals('1')}`, /pass/],
  ['an unknown write wins late', `a write 3 info; ${conflict}; a read 1; b read 1; b write 4; ${finals('3')}`, /pass/],
  ['a refused swap wins', `${conflict}; a cas [null,3] false; ${finals('3')}`, /pass/],
  ['versions differ', `${conflict}; a final 1 {"version":"x"}; b final 1 {"version":"y"}`, /pass/],
  ['a write after an agreement loses', `a write 1; a read 1; b read 1; b write 2; ${finals('1')}`, /violation.*every/],
  ['a swap loses to the value that it read', `a write 1; a read 1; a cas [1,2]; ${finals('1')}`, /violation.*a cas/],
  ['the key is lost', `a write 1; ${finals('null')}`, /violation.*acknowledged/],
  ['a value is read before its write', `a read 1; a write 1; ${finals('1')}`, /violation.*no client had written/],
  ['the replicas differ', `${conflict}; a final 1; b final 2`, /violation.*on a returned 1.*on b returned 2/],
  ['an unknown write arrives between final reads', 'a write 1; b write 2 info; a final 1; b final 2', /undecided/],
  ['it had arrived before', 'a write 1; b write 2 info; b read 2; a final 1; b final 2', /violation/],
  ['nothing conflicts', `a write 1; b write 2; ${finals('2')}`, /undecided.*no conflict/],
  ['a replica is not read', `${conflict}; a final 1`, /undecided.*lacks a final read/],
  ['a value is written twice', `${conflict}; a write 1; ${finals('1')}`, /undecided/],
])('with one winner, if %s', (_, steps, verdict) => {
  expect(verdictOf(steps)).toMatch(verdict);
});

test.each<[string, string, RegExp]>([
  ['both are kept, in any order', `${conflict}; a final [1,2]; b final [2,1]`, /pass/],
  ['a write may have replaced both', `${conflict}; a read [1,2]; a write 3; ${finals('3')}`, /pass/],
  ['none is ever read', `${conflict}; a write 3; ${finals('3')}`, /undecided.*no read returned siblings/],
  ['a swap has replaced one', `${conflict}; a cas [1,3]; ${finals('[2,3]')}`, /pass/],
  ['the other is missing too', `${conflict}; a cas [1,3]; ${finals('3')}`, /violation.*write of 2/],
  ['the later write is missing', `a write 1; b write 2; ${finals('1')}`, /violation.*write of 2/],
  ['a sibling disappears', `a write 1; b write 2; a read [1,2]; ${finals('2')}`, /violation.*write of 1/],
  ['one replica lacks a sibling', `${conflict}; a final [1,2]; b final 2`, /violation.*on b returned 2/],
])('with siblings, if %s', (_, steps, verdict) => {
  expect(verdictOf(steps, { siblings: true })).toMatch(verdict);
});

test.each<[string, boolean, string, RegExp]>([
  ['a write may lose behind one node', false, 'a write 1; a read 1; a write 2; a final 1', /pass/],
  ['a write may lose behind proxies', true, `a write 1; a read 1; b read 1; b write 2; ${finals('1')}`, /pass/],
  ['a swap must still win', true, 'a write 1; a read 1; a cas [1,2]; a final 1', /violation/],
])('with hidden replicas, %s', (_, proxied, steps, verdict) => {
  expect(verdictOf(steps, { proxied, vacuous: 'pass' })).toMatch(verdict);
});

test.each([
  [`a write 1; a read 1; b write 2; ${finals('2')}`, { compared: 1, successions: 0 }],
  [`a write 1; a read 1; b read 1; b write 2; ${finals('2')}`, { compared: 1, successions: 1 }],
  [`a write 1; a read 1; b read 1; b write 2 info; ${finals('2')}`, { successions: 0 }],
  ['a write 1; a read 1; a write 2; a final 2', { compared: 0, successions: 0 }],
  ['a write 1; a read 1; a cas [1,2]; a final 2', { successions: 1 }],
])('counts the evidence in: %s', (steps, counts) => {
  expect(findingOf(steps).details).toMatchObject(counts);
});
