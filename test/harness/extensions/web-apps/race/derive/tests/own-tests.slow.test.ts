import { once } from 'node:events';
import { appendFileSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { parseEnv } from 'node:util';
import { execa } from 'execa';
import { afterAll, afterEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { race } from '../../../../../../../harness/api/index.ts';
import type { RaceVerdict } from '../../../../../../../harness/store/race-record.ts';
import { temporaryStore } from '../../../../../../support/command-line.ts';
import { nightly, nightlyFor } from '../../../../../../support/nightly.ts';
import { canRun } from '../../suite/installed.ts';
import { groups } from '../../suite/suite.ts';
import { suite, writeSystem } from './system.ts';

const store = temporaryStore();
afterAll(store.remove);
afterEach(() => vi.unstubAllEnvs());

async function audit(record: string, options?: Parameters<typeof writeSystem>[1], acceptFile?: string) {
  vi.stubEnv('FAULTLINE_CACHE_DIR', join(store.path, 'cache'));
  const system = writeSystem(store.path, options);
  const result = await race({ system, record, store: store.path, ...(acceptFile && { acceptFile }) });
  const found = [...result.races] as RaceVerdict[];
  const summary = found.pop()!;
  return { ...result, system, found, summary, titles: found.map(({ why }) => why) };
}

async function paymentServer() {
  const server = createServer((_, response) => response.end()).listen(0, '127.0.0.1');
  const onConnection = vi.fn();
  await once(server.on('connection', onConnection), 'listening');
  onTestFinished(() => void server.close().closeAllConnections());
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  return { address, onConnection, environment: { PAYMENTS_URL: `http://${address}` } };
}

/** The application always listens on a port that the developer's own server has. */
async function takenPort() {
  const { address, onConnection } = await paymentServer();
  const port = address.split(':')[1];
  return { onConnection, options: { environment: { PORT: port, FIXED_PORT: port }, app: { fixedPort: Number(port) } } };
}

describe.runIf([groups.traps!, groups['mysql-isolation']!, groups.redis!].every(canRun))("a team's own tests", () => {
  nightlyFor('mysql').each(['postgres', 'mysql'])(
    'in a transaction on %s lead to an entry with a few rows',
    async (service) => {
      const { found, dir, system, explanation } = await audit(suite('in a transaction'), {
        service,
        roles: { cache: { service: 'redis' } },
        environment: { REDIS_URL: '{{urls.cache}}' },
      });
      expect(found, explanation).toMatchObject([
        {
          why: 'lost update in cards.balance',
          tests: [expect.stringMatching(/suites\.mjs > in a transaction$/)],
          entry: {
            blockOutside: true,
            rows: { db: { cards: expect.arrayContaining([{ id: '700', balance: '7', likes: '0' }]) } },
          },
        },
      ]);
      expect(explanation).not.toContain('exit code');
      expect(Object(found[0]!.entry).rows.db.cards.length).toBeLessThan(4);
      for (const name of ['races.yaml', 'races.json', 'report.html'])
        expect(readFileSync(join(dir, name), 'utf8')).not.toContain('minted-0123');

      const secretsFile = found[0]!.secretsFile!;
      expect(statSync(secretsFile).mode & 0o077).toBe(0);
      for (const [name, value] of Object.entries(parseEnv(readFileSync(secretsFile, 'utf8')))) vi.stubEnv(name, value);
      const copy = `${system}.saved.yaml`;
      for (const path of [system, join(dir, 'races.yaml')]) appendFileSync(copy, readFileSync(path));
      expect((await race({ system: copy, store: store.path })).races).toMatchObject([{ why: found[0]!.why }]);
    },
  );

  test('pass their variables to the application as secrets, except those that would break it', async () => {
    const site = 'hidden-site-value';
    const command = `SITE=${site} ${suite('with variables')}; echo 'Error: no ${site}'; exit 1`;
    const { found, summary, dir, system, explanation } = await audit(command, { environment: { SITE: 'live' } });
    expect(found[0]?.why, explanation).toBe('lost update in cards.balance');
    expect(Object.keys(Object(found[0]!.entry).environment)).toEqual(['LOCALE', 'SITE', 'APP_ENV']);
    expect(summary.why).toContain('exit code 1: Error: no ***');
    const notes = summary.notes.join('\n');
    expect(notes).toContain('replayed 2 of 2 kinds');
    expect(notes).toContain("without the tests' IMPORTED, SCHEMA_OF and JEST_WORKER_ID,");
    expect(notes).toContain('different values of LOCALE');
    expect(readFileSync(join(dir, 'app1.log'), 'utf8')).toContain('serving ***');
    // Only a statement shows that the ticket is a credential.
    const stored = readdirSync(dir).map((name) => readFileSync(join(dir, name), 'utf8'));
    for (const text of [explanation, ...stored]) expect(text).not.toMatch(/hidden-(site|t\b)/);
    expect(found[0]!.findings[0]!.lines.map(({ text, parameters }) => parameters ?? text)).toEqual(
      expect.arrayContaining([
        'POST /sited/1 {"ticket":"***","owner":"a-shown-value-of-some-length"}',
        ['***', '***'],
        ['***', 'a-shown-value-of-some-length'],
      ]),
    );

    for (const [name, value] of Object.entries(parseEnv(readFileSync(found[0]!.secretsFile!, 'utf8'))))
      vi.stubEnv(name, value);
    const copy = `${system}.saved.yaml`;
    for (const path of [system, join(dir, 'races.yaml')]) appendFileSync(copy, readFileSync(path));
    expect((await race({ system: copy, store: store.path })).races[0]).toMatchObject({ why: found[0]!.why });
  });

  test('that fail before a request get their own failure, and no guess', async () => {
    await expect(audit(`${suite('without a request')}; echo 'Error: no seeds'; exit 1`)).rejects.toThrow(
      /exit code 1: Error: no seeds\. Nothing was recorded; correct that failure first$/,
    );
  });

  test('that alone create the tables are no pass, and the result names that cause', nightly, async () => {
    const { summary } = await audit(suite('with one user and newer code'), { environment: { NO_SCHEMA: 'yes' } });
    expect(summary).toMatchObject({ verdict: 'undecided', why: expect.stringContaining('database has no tables') });
  });

  test('may recreate tables, log in to memory, and use only one of their users', nightly, async () => {
    const { titles, explanation } = await audit(suite('with sessions and users'));
    expect(titles, explanation).toEqual(['lost update in cards.balance', 'lost update in cards.likes']);
  });

  test('with an accepted finding still fail for another bug with its title and route', nightly, async () => {
    const title = 'lost update in cards.balance';
    const { fingerprint } = (await audit(suite('with one branch'))).found[0]!.findings[0]!;
    const file = join(store.path, 'accepted.yaml');
    writeFileSync(file, JSON.stringify({ accept: [{ finding: title, routes: ['POST /change/:id'], fingerprint }] }));
    expect((await audit(suite('with one branch'), {}, file)).verdict).toBe('pass');
    expect(await audit(suite('with the other branch'), {}, file)).toMatchObject({
      verdict: 'violation',
      titles: [title],
    });
  });

  test('have their output redacted, also if a secret arrives in pieces', async () => {
    const write = vi.spyOn(process.stderr, 'write');
    onTestFinished(() => write.mockRestore());
    await expect(audit(`printf '{"pass'; sleep 0.1; printf 'word":"hunter-12345"}'`)).rejects.toThrow(
      'sent no request',
    );
    expect(write.mock.calls.join('')).toContain('{"password":"***"}');
  });

  nightlyFor('that need a free port').each(['with a fixed port', 'that need a free port'])(
    "%s do not reach the developer's server there",
    async (name) => {
      const { onConnection, options } = await takenPort();
      const { titles, explanation, summary } = await audit(suite(name), options);
      expect(summary.notes.join().includes('ran twice')).toBe(name === 'that need a free port');
      expect(titles, explanation).toEqual(['lost update in cards.balance']);
      expect(onConnection).not.toHaveBeenCalled();
    },
  );

  test('may listen on the fixed port, and create their second user after the first request', nightly, async () => {
    const { onConnection, options } = await takenPort();
    const { titles, explanation } = await audit(suite('with a later user'), options);
    expect(onConnection).not.toHaveBeenCalled();
    expect(titles, explanation).toEqual(['lost update in cards.likes']);
    expect(explanation).not.toMatch(/no second user|differ from those/);
  });

  test('do not get the statements of a late migration', nightly, async () => {
    const { found, explanation } = await audit(suite('with a later user'), { environment: { LATE_SCHEMA: 'yes' } });
    expect(found, explanation).toMatchObject([{ why: 'lost update in cards.likes' }]);
    expect(found[0]!.findings[0]!.lines.filter(({ text }) => text.startsWith('create'))).toEqual([]);
  });

  test('get the statements of their requests however late, and not those of a worker', nightly, async () => {
    const options = {
      roles: { cache: { service: 'redis' } },
      // Neither the application nor its tests get the password.
      environment: { POLLS: 'yes', REDIS_URL: 'redis://{{addresses.cache[0]}}' },
    };
    const { summary, explanation } = await audit(suite('with a worker, a flush, a late write and a job'), options);
    expect(summary.notes, explanation).toContainEqual(expect.stringContaining('replayed 3 of 3 kinds of write'));
    expect(summary.routes, explanation).toMatchObject([
      { route: 'POST /slow/:id', why: undefined },
      { route: 'POST /later/:id', why: undefined, findings: [expect.stringContaining('later')] },
      { route: 'POST /bonus/:id', why: undefined },
    ]);
  });

  test('may end before a late write, also if the application has no hook', nightly, async () => {
    vi.stubEnv('FAULTLINE_SOURCE_LINES', 'off');
    const { titles, explanation } = await audit(suite('that end before a late write', '400'));
    expect(titles, explanation).toEqual(['lost update in cards.balance']);
  });

  test('get notes for a stale build and a single user', nightly, async () => {
    const notes = (await audit(suite('with one user and newer code'))).summary.notes.join();
    expect(notes).toContain('the writes or locks of POST /rebuilt/:id differ from those in the tests');
    expect(notes).toContain('no second user for POST /rebuilt/:id');
  });

  test('that mock a call or turn on a feature are no pass, and the call is not made', async () => {
    const { address, onConnection, environment } = await paymentServer();
    const options = { environment: { ...environment, PORT: '3000' }, app: { fixedPort: 3000, count: 2 } };
    const { summary, verdict, explanation } = await audit(suite('with mocks'), options);
    expect(onConnection).not.toHaveBeenCalled();
    expect(verdict).toBe('undecided');
    expect(summary.notes).toContainEqual(expect.stringContaining(`blocked the calls of POST /pay/:id to ${address}`));
    expect(summary.routes, explanation).toMatchObject([
      { route: 'POST /upload/:id', explored: 1, why: undefined },
      { route: 'POST /pay/:id', explored: 0, why: expect.stringContaining('was blocked') },
      { route: 'POST /flagged/:id', explored: 0, why: 'the replay lacked the recorded update cards' },
    ]);
  });

  test('reach a server that the system declares', nightly, async () => {
    const { address, onConnection, environment } = await paymentServer();
    const { summary } = await audit(suite('with mocks'), { environment, roles: { payments: { address } } });
    expect(onConnection).toHaveBeenCalled();
    expect(summary.routes!.find(({ route }) => route === 'POST /pay/:id')!.explored).toBeGreaterThan(0);
  });

  test('are not replayed without consent where calls cannot be blocked', async () => {
    const { onConnection, environment } = await paymentServer();
    vi.stubEnv('FAULTLINE_TRACER', 'off');
    await expect(audit(suite('with mocks'), { environment })).rejects.toThrow('set FAULTLINE_ALLOW_OUTSIDE=all');
    expect(onConnection).not.toHaveBeenCalled();
  });

  test("do not reach the developer's database", async () => {
    const code = `process.title = 'postgres';
      const server = net.createServer(() => process.exit(1)).listen(0, '127.0.0.1', () => console.log('' + server.address().port))`;
    const server = execa(process.execPath, ['-e', code], { reject: false });
    onTestFinished(() => void server.kill());
    const address = `127.0.0.1:${String(await once(server.stdout, 'data')).trim()}`;
    await expect(audit(`DATABASE_URL=postgres://me@${address}/dev ${suite('with a factory')}`)).rejects.toThrow(
      `stopped before it connected to the PostgreSQL server at ${address}`,
    );
    server.kill();
    expect((await server).signal).toBe('SIGTERM');
  });

  nightlyFor('with a mailed code', 'with two users', 'with a session in memory').each([
    ['with a factory', 'lost update in cards.balance'],
    ['with a mailed code', 'check-then-act in a response'],
    ['with two users', 'lost update in cards.likes'],
    ['with a session in memory', 'lost update in cards.balance'],
  ])('over HTTP %s', async (name, title) => {
    const { titles, explanation } = await audit(suite(name), { app: { count: 2 } });
    expect(titles, explanation).toEqual([title]);
  });

  test.each([
    ['the database', suite('without a database'), 'may use SQLite or mocks'],
    ['the hook', `NODE_OPTIONS= ${suite('with mocks')}`, 'replaces NODE_OPTIONS'],
  ])('that miss %s get an error with the cause', async (_, command, cause) => {
    await expect(audit(command)).rejects.toThrow(cause);
  });
});
