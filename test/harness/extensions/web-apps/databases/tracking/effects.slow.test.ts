import { expect, test } from 'vitest';
import { defineSystem, race } from '../../../../../../harness/api/index.ts';
import { temporaryStore } from '../../../../../support/command-line.ts';
import { nightly } from '../../../../../support/nightly.ts';
import { needs } from '../../../../../system-under-test/plug-in/need-program.ts';
import { pair } from '../../race/suite/suite.ts';

/** By handler, the place of its finding. */
const places = {
  database: 'tenant.stock',
  setting: 'lines',
  sequence: 'lines',
  publish: 'PUBLISH parcel:*',
  notify: 'NOTIFY parcel:*',
};

test('races in other databases, sessions, sequences and messages are found', {
  ...nightly,
  timeout: 600_000,
}, async (context) => {
  needs('pg_ctlcluster')(context);
  needs('redis-server')(context);
  const store = temporaryStore();
  context.onTestFinished(store.remove);
  const races = Object.keys(places).flatMap((name) => [
    [name, pair(name)],
    [`safe-${name}`, pair(`${name}?safe=1`)],
  ]);
  const system = defineSystem({
    name: 'effects',
    directory: import.meta.dirname,
    roles: {
      db: { service: 'postgres' },
      cache: { service: 'redis' },
      app: {
        count: 1,
        dependsOn: ['db', 'cache'],
        command: [process.execPath, 'effects-app.mjs'],
        environment: { PORT: '{{clientPort}}', DATABASE_URL: '{{urls.db}}', CACHE_URL: '{{urls.cache}}' },
      },
    },
    clientsUse: 'app',
    races: Object.fromEntries(races),
  } as never);
  const result = await race({ system, store: store.path });
  expect(result.races, result.explanation).toMatchObject(
    Object.values(places).flatMap((place) => [
      { verdict: 'violation', why: expect.stringContaining(place) },
      { verdict: 'pass' },
    ]),
  );
});
