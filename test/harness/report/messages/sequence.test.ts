import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Message } from '../../../../harness/report/data/messages.ts';
import { matching, noFilter, sequenceOf } from '../../../../harness/report/data/sequence.ts';
import { messagesOf } from './sample-journal.ts';

test('steps keep the order of time and of cause and effect, also among simultaneous events', () => {
  const action = fc.record({ waitNs: fc.nat(1), deliver: fc.option(fc.nat(), { freq: 2 }) });
  const property = fc.property(fc.array(action, { maxLength: 60, size: 'max' }), (actions) => {
    const [template] = messagesOf([[0, 'n0', 'n1', { type: 'ping' }]]);
    const flying: { id: number; sentNs: number; arrivedBefore: number }[] = [];
    const list: (Message & { arrivedBefore: number })[] = [];
    let now = 0;
    for (const [id, { waitNs, deliver }] of actions.entries()) {
      now += waitNs;
      if (deliver === null || flying.length === 0) flying.push({ id, sentNs: now, arrivedBefore: list.length });
      else list.push({ ...template!, ...flying.splice(deliver % flying.length, 1)[0]!, endNs: now });
    }
    const { arrows, stepNs } = sequenceOf(list, [...list.keys()]);
    expect(stepNs).toEqual(stepNs.toSorted());
    expect(new Set(arrows.map(({ fromStep }) => fromStep)).size).toBe(list.length);
    for (const { at, fromStep, toStep } of arrows) {
      expect(toStep).toBeGreaterThanOrEqual(fromStep);
      expect(stepNs[fromStep]).toBe(list[at]!.sentNs);
      expect(arrows.filter((cause) => cause.at < list[at]!.arrivedBefore && cause.toStep >= fromStep)).toEqual([]);
    }
  });
  fc.assert(property, { seed: 1, numRuns: 100 });
});

test('filters combine', () => {
  const list = messagesOf([
    [1, 'n0', 'n1', { type: 'a', text: 'Red fox' }],
    [2, 'n1', 'n2', { type: 'a', text: 'red hen' }, 'cut'],
    [3, 'n2', 'n0', { type: 'b' }, 'down'],
  ]);
  const found = (filter: Partial<typeof noFilter>): number[] =>
    matching({ list, focus: [2], total: 3, gaps: [], isJournalCut: false }, { ...noFilter, ...filter });
  expect(found({ participant: 'n0' })).toEqual([0, 2]);
  expect(found({ fate: 'dropped' })).toEqual([1, 2]);
  expect(found({ fate: 'dropped', type: 'a' })).toEqual([1]);
  expect(found({ text: 'FOX red' })).toEqual([0]);
  expect(found({ onlyFocus: true })).toEqual([2]);
});
