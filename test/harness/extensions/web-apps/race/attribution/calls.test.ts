import fc from 'fast-check';
import { expect, test } from 'vitest';
import { PendingCalls } from '../../../../../../harness/extensions/web-apps/race/attribution/calls.ts';

test('a statement never gets the line or the context of another call, however calls overtake each other or fail', () => {
  const call = fc.record({
    line: fc.integer({ min: 1, max: 3 }),
    context: fc.constantFrom('first', 'second', undefined),
    text: fc.constantFrom('a 1', 'a 2', 'b 1'),
    value: fc.constantFrom('x', 'y'),
    logs: fc.constantFrom('all', 'all', 'text', 'template'),
    delay: fc.constantFrom(0, 0, 1, 2, 4, Infinity),
  });
  let located = 0;
  const property = fc.property(fc.array(call, { maxLength: 8 }), (calls) => {
    const pending = new PendingCalls();
    const mayBeAmbiguous = calls.some(({ delay }) => delay > 0);
    for (const [now, { line, context, text, value, logs }] of calls.entries()) {
      const parts = logs === 'template' ? [text[0]!, ''] : [text];
      const origin = { frames: [{ file: 'é', line }] };
      pending.add({ parts, values: [logs === 'all' ? value : null], context, origin });
      for (const sent of calls.filter(({ delay }, at) => at + delay === now)) {
        const found = pending.take({ text: sent.text, parameters: [sent.value] })!;
        if (found.context !== null || !mayBeAmbiguous) expect(found.context).toBe(sent.context);
        if ('why' in found.origin! && mayBeAmbiguous) continue;
        expect(found.origin).toEqual({ frames: [{ file: 'é', line: sent.line }] });
        located++;
      }
    }
  });
  fc.assert(property, { seed: 1, numRuns: 500 });
  expect(located).toBeGreaterThan(500);
});
