import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { race } from '../../../../../../harness/api/index.ts';
import { shellCommand } from '../../../../../../harness/support/format.ts';
import { identify } from '../../../../../../harness/support/process-table.ts';
import { faultline, temporaryStore } from '../../../../../support/command-line.ts';
import { inBackground } from '../../../../../support/in-background.ts';
import { nightly, nightlyFor } from '../../../../../support/nightly.ts';
import { canRun } from '../suite/installed.ts';
import { all, evidence, groups, post, sequentially, systemOf } from '../suite/suite.ts';

const store = temporaryStore();
afterAll(store.remove);
const example = join(import.meta.dirname, '../../../../../../examples/gift-cards');
const system = join(example, 'system.yaml');
const record = shellCommand([process.execPath, join(example, 'test.js')]);
const title = 'lost update in cards.balance';

const misleadingApp = join(import.meta.dirname, 'misleading-app.mjs');
const misleadingSystem = join(store.path, 'misleading.yaml');
writeFileSync(misleadingSystem, readFileSync(system, 'utf8').replace('server.js', misleadingApp));
const sending = (...paths: string[]) => shellCommand([process.execPath, misleadingApp, ...paths]);
const misleading = (...paths: string[]) =>
  race({ system: misleadingSystem, record: sending(...paths), store: store.path });

const cases = {
  async 'a HAR file from another database is explored, and what is accepted does not fail'() {
    const id = '5f0c1c9e-52c5-4a55-9f0e-0d1c2b3a4f5e';
    const entries = [
      ['/cards', 50, 201],
      [`/cards/${id}/spend`, 20, 200],
    ].map(([path, amount, status]) => ({
      request: {
        method: 'POST',
        url: `https://cards.test${path}`,
        headers: [{ name: 'X-Api-Key', value: 'example-key' }],
        postData: { text: JSON.stringify({ amount }) },
      },
      response: { status, content: { text: JSON.stringify({ id }) } },
    }));
    const har = join(store.path, 'cards.har');
    writeFileSync(har, JSON.stringify({ log: { entries } }));
    const { races, explanation } = await race({ system, har, accept: [title], store: store.path });
    expect(races.at(-1), explanation).toMatchObject({
      verdict: 'pass',
      why: expect.stringMatching(/^no new finding .* 2 of 2 routes/),
    });
  },
  async 'correct handlers have no finding, but failing tests are no pass'() {
    const { races } = await race({ system, record: `${record}; exit 7`, options: { bug: 'none' }, store: store.path });
    expect(races).toMatchObject([
      { verdict: 'undecided', why: expect.stringMatching(/^the command ended with exit code 7\b.*; no finding /) },
    ]);
  },
  async "the system's own requests are checked for atomicity"() {
    const own = systemOf(groups.traps!, { requests: { transfer: post('transfer?level=none') } });
    const { races, explanation } = await race({
      system: own,
      fromRequests: true,
      nemesis: 'lost-reply',
      store: store.path,
    });
    expect(races[0]!.why, explanation).toBe('partial write in accounts.balance');
  },
  async 'a refused request leads to the race for the last place'() {
    const record = sequentially(all('limited', 'limited', 'limited'));
    const { races, explanation } = await race({ system: systemOf(groups.traps!), record, store: store.path });
    expect(races[0], explanation).toMatchObject({
      why: 'check-then-act in bookings',
      entry: { setup: [{ path: '/limited?who=alice' }] },
    });
  },
  async 'a table that another recorded request reads is no log, also in the saved entry'() {
    const record = sequentially(all('spend?logged=1&silent=1', 'credit'));
    const { races, explanation } = await race({ system: systemOf(evidence), record, store: store.path });
    expect(races[0], explanation).toMatchObject({ why: 'check-then-act in credit_history', entry: { lenient: false } });
  },
  async 'a recorded read judges an encrypted value, and is saved with the finding'() {
    const record = sequentially(all('topUp', 'amount'));
    const { races, explanation } = await race({ system: systemOf(evidence), record, store: store.path });
    expect(races[0], explanation).toMatchObject({
      why: 'wrong later read in wallets.amount',
      entry: { reads: [{ path: '/amount?who=bob' }] },
    });
  },
  async 'handlers that differ only in their locks are both explored'() {
    const { races, explanation } = await misleading('/add/1-locked', '/add/2');
    expect(races[0]!.why, explanation).toBe('lost update in counter.n');
  },
  async 'what the replay did not repeat is shown, and is no pass'() {
    const { races, explanation } = await misleading('/pixel', '/add/1-locked', '/signed', '/form', '/memory');
    expect(races, explanation).toMatchObject([
      {
        verdict: 'undecided',
        why: expect.stringMatching(/application's update counter.views.*1 request could not be replayed/),
        routes: expect.arrayContaining([
          expect.objectContaining({ route: 'POST /signed', why: 'no race executed its update counter.signed' }),
        ]),
        notes: expect.arrayContaining(
          [/left out 1 request/, /no write of .*POST \/memory/].map((note) => expect.stringMatching(note)),
        ),
      },
    ]);
  },
  async 'a write that a worker sends only during the recording is named'() {
    const trigger = join(store.path, 'trigger');
    const environment = { TRIGGER: trigger, DATABASE_URL: '{{urls.db}}' };
    const worker = JSON.stringify({
      ports: 0,
      dependsOn: ['db', 'app'],
      command: ['node', misleadingApp],
      environment,
    });
    const withWorker = join(store.path, 'worker.yaml');
    writeFileSync(
      withWorker,
      readFileSync(misleadingSystem, 'utf8').replace('clientsUse', `  worker: ${worker}\nallowWrites: [.]\nclientsUse`),
    );
    const record = `${sending('/add/1-locked')}; touch ${trigger}; while [ -e ${trigger} ]; do sleep 0.1; done`;
    const { races, explanation } = await race({ system: withWorker, record, store: store.path });
    expect(races[0]!.notes, explanation).toContainEqual(expect.stringMatching(/^not explored: .*counter.signed/));
  },
  async 'the time limit ends the process tree of the command'() {
    const file = join(store.path, 'pid');
    const { races } = await race({
      system,
      record: `sleep 600 & echo $! > ${file}; wait`,
      timeLimit: '10s',
      store: store.path,
    });
    expect(races).toMatchObject([
      { verdict: 'undecided', why: expect.stringMatching(/^the time limit was reached \([\d.]+s\)$/) },
    ]);
    await expect.poll(() => identify(Number(readFileSync(file, 'utf8'))), { timeout: 30_000 }).toBeUndefined();
  },
  async 'processes that remember the recording are replaced'() {
    const { races, explanation } = await misleading('/once');
    expect(races[0]!.why, explanation).toMatch(/ in counter.signed$/);
  },
  async 'a command that sends nothing is an error'() {
    await expect(race({ system, record: 'true', store: store.path })).rejects.toThrow(
      'sent no request to the URL in BASE_URL',
    );
  },
  async 'requests that queue for the only connection of a pool can still lose an update'() {
    const record = sequentially(all('pooled?level=none'));
    const { races, explanation } = await race({ system: systemOf(groups.traps!), record, store: store.path });
    expect(races[0]!.why, explanation).toBe('lost update in accounts.balance');
  },
};

describe.runIf(canRun(groups.traps!))('races from a recording', () => {
  // Each execution waits for the late write.
  const withLateWrite = inBackground(() => {
    const options = ['--record', sending('/late', '/add/1-locked'), '--store', join(store.path, 'late')];
    return faultline('race', '--system', misleadingSystem, ...options);
  });

  test('a cause is reported once, without the credential, and its saved entry is a regression test', async () => {
    const { code, stdout, stderr } = await faultline(
      'race',
      '--system',
      system,
      '--record',
      record,
      '--store',
      store.path,
      '--json',
    );
    const results = stdout
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line));
    expect(code, stderr).toBe(1);
    expect(results).toMatchObject([
      { why: title },
      {
        routes: [
          { route: 'POST /cards', findings: [] },
          { route: 'POST /cards/:id/spend', findings: ['post-cards-spend'] },
        ],
      },
    ]);
    const [saved, ...others] = ['races.yaml', 'races.json', 'report.html'].map((name) =>
      readFileSync(join(results[0].dir, name), 'utf8'),
    );
    expect([stdout, saved, ...others].join()).not.toContain('example-key');
    expect((await faultline('replay', results[0].dir)).stderr).toContain('set RACE_X_API_KEY');

    vi.stubEnv('RACE_X_API_KEY', 'example-key');
    onTestFinished(() => void vi.unstubAllEnvs());
    const extended = join(store.path, 'extended.yaml');
    writeFileSync(extended, readFileSync(system, 'utf8').replace('server.js', join(example, 'server.js')) + saved);
    for (const command of [
      ['race', '--system', extended],
      ['replay', results[0].dir],
    ])
      expect(await faultline(...command, '--store', store.path)).toMatchObject({
        code: 1,
        stdout: expect.stringContaining(title),
      });
  });

  test('--accept-all writes a file with which the next audit passes in three lines', nightly, async () => {
    const file = join(store.path, 'accepted.yaml');
    const options = [
      '--system',
      system,
      '--record',
      record,
      '--accept-file',
      file,
      '--store',
      join(store.path, 'gate'),
    ];
    const written = await faultline('race', ...options, '--accept-all');
    expect(written, written.stderr).toMatchObject({ code: 0, stdout: expect.stringContaining('added 2 findings') });
    expect(readFileSync(file, 'utf8')).toContain(`- finding: ${title}\n    routes: [POST /cards/:id/spend]\n`);
    const { code, stdout, stderr } = await faultline('race', ...options);
    expect(code, stdout + stderr).toBe(0);
    expect(stdout.trimEnd().split('\n')).toEqual([
      expect.stringMatching(/no new finding .*; 2 accepted findings$/),
      expect.stringMatching(/the report has \d+ notes/),
      expect.stringMatching(/^report /),
    ]);
  });

  nightlyFor(
    'a refused request leads to the race for the last place',
    'processes that remember the recording are replaced',
    "the system's own requests are checked for atomicity",
    'a table that another recorded request reads is no log, also in the saved entry',
    'a recorded read judges an encrypted value, and is saved with the finding',
    'handlers that differ only in their locks are both explored',
    'a write that a worker sends only during the recording is named',
    'requests that queue for the only connection of a pool can still lose an update',
  ).each(Object.entries(cases))('%s', (_, run) => run());

  test('a lost update long after the response is found', async () => {
    expect(await withLateWrite()).toMatchObject({
      code: 1,
      stdout: expect.stringContaining('lost update in counter.n'),
    });
  });
});
