import fc from 'fast-check';
import { expect, test } from 'vitest';
import { Compiler } from '../../../system-under-test/define/compiler.ts';
import { RunSecrets } from '../../../system-under-test/define/run-secrets.ts';
import type { Source } from '../../../system-under-test/define/source.ts';

test('Base64 loses the characters of a secret, at any position', () => {
  const secrets = fc.string({ minLength: 6 }).map((text) => `<${text}>`);
  const encodings = fc.constantFrom('base64' as const, 'base64url' as const);
  fc.assert(
    fc.property(fc.string(), secrets, fc.string(), encodings, (before, secret, after, encoding) => {
      const shown = new RunSecrets({ secret }).redact(Buffer.from(before + secret + after).toString(encoding));
      // The character at either end may share bits with the secret.
      expect(6 * shown.replaceAll(/[*=]/g, '').length).toBeLessThanOrEqual(8 * (before + after).length + 12);
    }),
  );
});

test.each([
  ['$uppercase(secrets.WORD)', '***'],
  ['secrets.WORD ~> $uppercase()', '***'],
  ['secrets.WORD.$uppercase()', '***'],
  ['($word := secrets.WORD; $uppercase($word))', '***'],
  ['$base64encode($base64encode(secrets.WORD))', '***'],
  ['$join($reverse($split(secrets.WORD, "")))', '***'],
  ['key & "/" & $substring(secrets.WORD, 3)', 'register/***'],
  ['"Bearer " & secrets.WORD', 'Bearer ***'],
  ['$exists(secrets.WORD) ? "enabled" : "disabled"', 'enabled'],
])('%s is shown as %s', async (expression, shown) => {
  const secrets = new RunSecrets({ WORD: 'made-up phrase' });
  const fill = new Compiler({} as Source, ['secrets.WORD']).template([], `{{${expression}}}`, ['key']);
  expect(secrets.redact(String(await fill({ secrets: secrets.values, key: 'register' })))).toBe(shown);
});
