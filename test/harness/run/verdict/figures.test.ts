import { expect, test } from 'vitest';
import { historyOf } from '../../../../checkers/history/pairing.ts';
import { figuresOf, withinLimits } from '../../../../harness/run/verdict/figures.ts';
import { eventsOf, type Short } from '../../../checkers/history/events.ts';
import { unlimited } from '../../../checkers/properties/check-helpers.ts';

const history = historyOf(
  eventsOf(
    (['ok', 'fail', 'ok', 'info'] as const).flatMap((type): Short[] => [
      [0, 'invoke', 'read'],
      [0, type, 'read'],
    ]),
  ),
);
const messages = { clients: { sent: 8, received: 7 }, servers: { sent: 10, received: 2 } };
const stableLatenciesMs = { 0: 0, 0.5: 40, 0.95: 70, 0.99: 80, 1: 90 };
const figures = figuresOf(history, messages, [{}, { details: { stableLatenciesMs } }]);
const verdictOf = (limits: Parameters<typeof withinLimits>[0], measured = figures, isComplete = true) =>
  withinLimits(limits, measured, isComplete)[0]?.check(history, unlimited).verdict;

test('divides successes and sent messages by all operations', () => {
  expect(figures).toEqual({ availability: 0.5, messagesPerOp: { all: 4.5, servers: 2.5 }, stableLatenciesMs });
});

test('a figure may equal its limit', () => {
  expect(verdictOf({})).toBeUndefined();
  const limits = { availability: 0.5, messagesPerOp: 2.5, medianStableLatencyMs: 40, maxStableLatencyMs: 90 };
  expect(verdictOf(limits)).toEqual({ kind: 'pass' });
});

test.each([
  [{ availability: 1 }, 'availability of 0.5 is below the limit of 1'],
  [{ messagesPerOp: 0 }, 'server messages per operation of 2.5 is above the limit of 0'],
  [{ medianStableLatencyMs: 39 }, 'median stable latency of 40 ms is above the limit of 39 ms'],
  [{ maxStableLatencyMs: 89 }, 'maximum stable latency of 90 ms is above the limit of 89 ms'],
])('%j is missed', (limits, why) => {
  expect(verdictOf(limits)).toMatchObject({ kind: 'violation', why });
});

test('a limit that cannot be measured is undecided', () => {
  expect(verdictOf({ maxStableLatencyMs: 1 }, { availability: 1 })).toEqual({
    kind: 'undecided',
    why: expect.stringContaining('cannot check the limit on maximum stable latency'),
  });
  expect(verdictOf({ availability: 1 }, figures, false)?.kind).toBe('undecided');
});
