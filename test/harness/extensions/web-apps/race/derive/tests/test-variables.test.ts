import { expect, test } from 'vitest';
import { testVariablesOf } from '../../../../../../../harness/extensions/web-apps/race/derive/tests/test-variables.ts';

const given = { PATH: '/bin', SITE: 'live', DB_NAME: 'app', MODE: 'plain' };
const sort = (...changes: Record<string, string>[]) =>
  testVariablesOf(
    changes.map((changed) => ({ ...given, ...changed })),
    { given, envFile: { TITLE: 'shop', KEY: 'own' }, isWiring: (name) => name === 'DB_NAME' },
  );

test('the setup gives settings, and the runner, the mode and .env give reserves', () => {
  const ofVitest = { VITEST: 'true', MODE: 'test' };
  const sorted = sort({ SITE: 'test', KEY: 'other', TITLE: 'shop', NODE_ENV: 'test', ...ofVitest, BASE_URL: '/' });
  expect(sorted.settings).toEqual({ SITE: 'test', KEY: 'other' });
  expect(sorted.reserves).toEqual([{ TITLE: 'shop' }, { NODE_ENV: 'test' }, ofVitest]);
  expect(sort({ MODE: 'test' }).settings).toEqual({ MODE: 'test' });
});

test('tools, hooks, ports and databases are never passed', () => {
  const ofTools = { PATH: '/x', npm_lifecycle_event: 'test', NODE_OPTIONS: '', FAULTLINE_CALL_LOG: '/x' };
  const addresses = { PORT: '0', PGDATABASE: 'test', DB_NAME: 'test', CACHE: 'redis://localhost/1' };
  expect(sort({ ...ofTools, ...addresses })).toEqual({ settings: {}, reserves: [], varying: [], values: [] });
});

test('the most frequent value wins, also if that is none, and every value is a secret', () => {
  expect(sort({ SITE: 'a', CLOSED: 'yes' }, { SITE: 'b' }, { SITE: 'b' })).toEqual({
    settings: { SITE: 'b' },
    reserves: [],
    varying: ['CLOSED', 'SITE'],
    values: [{ CLOSED: 'yes' }, { SITE: 'a' }, { SITE: 'b' }],
  });
});
