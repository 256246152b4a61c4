import { expect, test } from 'vitest';
import type { Exchange } from '../../../../../harness/extensions/web-apps/databases/statements/exchange.ts';
import { readsAll, usesSession } from '../../../../../harness/extensions/web-apps/databases/tracking/access.ts';
import { stepOf } from '../../../../../harness/extensions/web-apps/race/traffic/step.ts';

test('a setting is a step, unless it only ever sets up new connections', () => {
  const link = { from: 'app1', to: 'db1' };
  function kindsOnNewConnection(...texts: string[]): string[] {
    const connection = { link, protocol: 'postgres' };
    return texts.map((text) => {
      const exchange = { connection, statements: [{ text, parameters: [] }] } as unknown as Exchange;
      return stepOf(exchange, 'db', () => (text.startsWith('SET') ? usesSession : readsAll)).kind;
    });
  }
  expect(kindsOnNewConnection("SET NAMES 'utf8'", 'TABLE t', "SET ROLE 'a'")).toEqual(['none', 'read', 'session']);
  expect(kindsOnNewConnection("SET NAMES 'utf8'", "SET ROLE 'b'")).toEqual(['none', 'session']);
});
