import { inspect } from 'node:util';
import { expect, test } from 'vitest';
import { RaceVariables } from '../../../../../harness/extensions/web-apps/race/application/race-variables.ts';

test("the logs hide the lines of a key and the password of a URL among the tests' variables", () => {
  const key = ['first', 'second'].map((word) => `${word}${'0'.repeat(60)}`).join('\n');
  const variables = new RaceVariables();
  variables.set({ KEY: key, HOOK_URL: 'https://shop:hunter22@hooks.invalid/' });
  const { redact } = variables.addTo({ processes: {}, topology: {} } as never);
  expect(redact!(inspect({ key }))).not.toMatch(/first|second/);
  expect(redact!('shop logs in with hunter22')).toBe('shop logs in with ***');
});
