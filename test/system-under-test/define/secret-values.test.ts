import { inspect } from 'node:util';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { redactOperations } from '../../../system-under-test/define/redact-operations.ts';
import { SecretValues } from '../../../system-under-test/define/secret-values.ts';

const json = (text: string) => JSON.stringify(text).slice(1, -1);
const unicodeEscape = (character: string) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
const encoders = {
  json,
  asciiJson: (text: string) =>
    json(text)
      .replaceAll(/[^ -~]|[<&]/g, unicodeEscape)
      .replaceAll('/', '\\/'),
  postgres: (text: string) => text.replaceAll("'", "''"),
  postgresEscape: (text: string) => text.replaceAll(/['\\]/g, '$&$&'),
  mysql: (text: string) => text.replaceAll(/['"\\]/g, '\\$&').replaceAll('\n', '\\n'),
  url: encodeURIComponent,
  form: (text: string) => String(new URLSearchParams({ '': text })).slice(1),
};

test('a secret is hidden in nested encodings, also if it is cut off', () => {
  const middle = fc.string({ unit: fc.constantFrom(...`'"\\ \n%&+/<é😀nu`, '25'), maxLength: 8 });
  const layers = fc.shuffledSubarray(Object.values(encoders), { maxLength: 3 });
  fc.assert(
    fc.property(middle, layers, fc.nat(), (inner, chosen, cut) => {
      const secret = `Head${inner}Tail`;
      const { redact } = new SecretValues([secret]);
      const encoded = chosen.reduce((text, encode) => encode(text), secret);
      expect(redact(`a '${encoded}' b`)).toBe("a '***' b");
      expect(redact(`a ${encoded.slice(0, 4 + (cut % encoded.length))}…`)).toBe('a ***…');
      expect(redact(encoded.replace('Tail', 'Tall'))).not.toContain('*');
    }),
    { seed: 1, numRuns: 1200 },
  );
});

test.each([
  [['1', 'true'], 'id=1, ok=true', 'id=1, ok=true'],
  [['409'], 'HTTP 409 code 409, id 14090, 4091', 'HTTP 409 code ***, id 14090, 4091'],
  [['hunter', 'hunter2-long'], 'xhunter2-longx', 'x***x'],
  [["it's <me>"], 'it&#39;s &lt;me&gt;', '***'],
  [['hunter&amp;2'], 'hunter&amp;2', '***'],
  [['hunter2'], '\\x68756e74657232', '\\x***'],
])('with the secrets %j, %s is shown as %s', (secrets, text, shown) => {
  expect(new SecretValues(secrets).redact(text)).toBe(shown);
});

test('a value of the workload is read back unchanged, although it resembles a secret', async () => {
  const { write, read } = redactOperations(
    { write: async () => ({}), read: async () => ({ value: ['v-123', 'code 123'] }) },
    new SecretValues(['123']).redact,
  );
  await write!({ f: 'write', value: 'v-123' }, {} as never);
  expect(await read!({ f: 'read' }, {} as never)).toEqual({ value: ['v-123', 'code ***'] });
});

test.each([1, 5])('hides a secret of %i parts in a printed buffer', (parts) => {
  const secret = 'madeup-key-0123'.repeat(parts);
  expect(new SecretValues([secret]).redact(inspect(Buffer.from(secret)))).toMatch(/^<Buffer \*{3}(>| \.{3})/);
});
