import fc from 'fast-check';
import { expect, test } from 'vitest';
import { padded, unpadded, withPaddedValues } from '../../../harness/client/padded-values.ts';
import { paddingOf } from '../../../harness/workloads/value-bytes.ts';

const maxBytes = 256 * 1024;
const number = fc.integer({ min: 0, max: 1e9 });
const key = fc.stringMatching(/^k\d{1,4}$/);

test('an intact value is read as its number, and needs no escaping', () => {
  fc.assert(
    fc.property(key, number, fc.integer({ min: 32, max: maxBytes }), (name, value, limit) => {
      const sent = padded(limit, name, value);
      expect(sent.length).toBeLessThanOrEqual(limit);
      expect(encodeURIComponent(sent)).toBe(sent);
      expect(unpadded(sent, name, limit)).toBe(value);
    }),
  );
});

test('a value that was cut short, extended, changed or stored under another key is no number', () => {
  fc.assert(
    fc.property(key, number, fc.nat(), (name, value, position) => {
      const sent = padded(maxBytes, name, value);
      const at = position % sent.length;
      const changed = sent.slice(0, at) + (sent[at] === '0' ? '1' : '0') + sent.slice(at + 1);
      for (const read of [sent.slice(0, at), `${sent}0`, changed, padded(maxBytes, `${name}b`, value), value, [sent]]) {
        const seen = unpadded(read, name, maxBytes);
        expect(seen).toMatch(/^a damaged /);
        expect(String(seen).length).toBeLessThan(100);
      }
    }),
  );
});

test('most values are small, and some are near the limit', () => {
  const sizes = Array.from({ length: 2000 }, (_, value) => padded(maxBytes, 'k', value).length).sort((a, b) => a - b);
  expect(sizes[1000]).toBeLessThan(100);
  expect(sizes.at(-5)).toBeGreaterThan(maxBytes / 2);
});

test('a swap sends both values as a write does, and null stays a missing key', () => {
  const swap = withPaddedValues({ f: 'cas', key: 'k', value: [null, 7] }, 64);
  expect(swap.value).toEqual([null, withPaddedValues({ f: 'write', key: 'k', value: 7 }, 64).value]);
  expect(unpadded(null, 'k', 64)).toBeNull();
});

test.each(['8', '2000000'])('value-bytes=%s is refused', (given) => {
  expect(() => paddingOf({ 'value-bytes': given })).toThrow('expected 0, or 32 to 1048576');
});
