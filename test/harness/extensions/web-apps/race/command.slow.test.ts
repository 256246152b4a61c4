import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { race } from '../../../../../harness/api/index.ts';
import { faultline, start, temporaryStore } from '../../../../support/command-line.ts';
import { canRun } from './suite/installed.ts';
import { all, definitionOf, evidence, groups, pair, post, systemOf } from './suite/suite.ts';

const store = temporaryStore();
afterAll(store.remove);
const group = groups.traps!;

function argumentsFor(name: string, fields: object): string[] {
  const { directory, ...definition } = definitionOf(group);
  const path = join(store.path, `${name}.yaml`);
  const text = JSON.stringify({ ...definition, summary: name, ...fields });
  writeFileSync(
    path,
    text.replaceAll(/\w+\.mjs/g, (program) => join(directory, program)),
  );
  return ['race', '--system', path, '--store', store.path];
}

const resultsIn = (stdout: string) =>
  Object.fromEntries(
    stdout
      .trim()
      .split('\n')
      .map((line) => [JSON.parse(line).race, JSON.parse(line)]),
  );

describe.runIf(canRun(group))('faultline race', () => {
  test('reports a race without its secrets, replays it, and tolerates what is accepted or ignored', async () => {
    const junit = join(store.path, 'junit.xml');
    const secret = {
      ...post('book', 'hunter2'),
      client: 'eve',
      path: '/book?who=hunt%65r2',
      body: { password: 'hunter2' },
    };
    const races = {
      found: { concurrent: [secret, { ...post('book', '<b>bob'), name: 'bob' }] },
      accepted: { ...pair('deposit'), accept: ['lost update in accounts.balance', 'crash'] },
      deadlock: all('transfer?from=1', 'transfer?from=2'),
      ignored: { ...pair('deposit'), ignore: ['accounts.balance', 'acounts'] },
    };
    const invariants = { tokens: { sql: 'select token from orders', unique: 'rows.token' } };
    const { code, stdout } = await faultline(
      ...argumentsFor('report', { races, invariants }),
      '--json',
      '--junit',
      junit,
    );
    const { found, accepted, ignored, deadlock } = resultsIn(stdout);
    expect([code, found.verdict, accepted.verdict, ignored.verdict]).toEqual([1, 'violation', 'pass', 'pass']);
    expect(accepted.why).toMatch(/^no new violation in \d+ orders with up to 2 preemptions on 1 instance/);
    expect(accepted.limits).toContain("in 'accept', but not found: crash");
    expect(accepted.limits).toContain('invariants that found no values, and so checked nothing: tokens');
    expect(ignored.limits).toContain("in 'ignore', but matching nothing that changed: acounts");
    expect(readFileSync(junit, 'utf8')).toContain('tests="4" failures="1" errors="0"');
    expect(readFileSync(junit, 'utf8')).toMatch(/warning {2}HTTP 500 from a deadlock\s+\w+ held `accounts` \(id \d\)/);
    expect(deadlock).toMatchObject({ verdict: 'pass', notes: [deadlock.noted[0].note] });
    expect(stdout).not.toContain('hunter2');
    const page = readFileSync(found.report, 'utf8');
    expect(page).toContain('insert into bookings (who) values ($1) returning id [&quot;&lt;b>bob&quot;]');
    expect(page).toContain('returning id [&quot;***&quot;]');

    const replayed = await faultline('replay', found.dir, '--store', store.path, '--json');
    expect(replayed.code).toBe(1);
    expect(resultsIn(replayed.stdout).found.findings[0].order).toEqual(found.findings[0].order);
  });

  test.runIf(canRun(evidence))('accepts a finding by its title, and by the one that its outcome suggests', async () => {
    const titles = ['check-then-act in next:*', 'lost update in next:*'];
    const races = Object.fromEntries(titles.map((title, at) => [`race-${at}`, { ...pair('ticket'), accept: [title] }]));
    const result = await race({ system: systemOf(evidence, { races }), preemptions: 1, store: store.path });
    expect(result.races).toMatchObject(titles.map((title) => ({ verdict: 'pass', findings: [{ title }] })));
  });

  test('does not pass a race that tested nothing', async () => {
    const races = {
      path: all('deposit', 'depossit'),
      silent: pair('nothing'),
      reads: pair('balances'),
      single: all('deposit'),
      setup: { setup: [post('missing')], ...pair('deposit') },
      template: { setup: [{ ...post('insert'), name: 'first' }], ...pair('deposit?id={{first.body.idd}}') },
      varying: pair('random'),
    };
    const { code, stdout } = await faultline(...argumentsFor('nothing', { races }), '--json');
    expect(code).toBe(2);
    expect(
      Object.values<Record<string, string>>(resultsIn(stdout)).map(({ verdict, why }) => `${verdict}: ${why}`),
    ).toEqual(
      [
        'bob succeeded in no serial order: POST /depossit.*HTTP 404',
        'no statement of alice passed through the proxy',
        'no request wrote',
        'a single request cannot race',
        'the setup failed: POST /missing',
        'first.body.idd}} has no value',
        'two serial executions .* differ in accounts.balance',
      ].map((why) => expect.stringMatching(`^undecided: .*${why}`)),
    );
  });

  test('is undecided at its time limit and after Ctrl-C', async () => {
    const races = { first: pair('ten?hot=1'), second: pair('ten?hot=1'), third: pair('ten?hot=1') };
    const { child, ended } = start([
      ...argumentsFor('long', { races }),
      '--preemptions',
      '20',
      '--time-limit',
      '2s',
      '--json',
    ]);
    child.stdout!.once('data', () => child.kill('SIGINT'));
    const { code, stdout } = await ended;
    const { first, third } = resultsIn(stdout);
    expect([code, first.why, third.why]).toEqual([2, expect.stringContaining('cut short'), 'stopped by SIGINT']);
  });

  test('takes functions, evaluates invariants, and fails on a note if strict', async () => {
    const book = ({ http }: { http(request: object): unknown }) => http(post('book'));
    const system = systemOf(group, {
      races: {
        invariant: { concurrent: [book, book], ignore: ['*'], accept: ['check-then-act in a response'] },
        strict: pair('conditional'),
      },
      invariants: {
        'one booking': { sql: 'select count(*) from bookings having count(*) > 1' },
        'needs a load': ({ responses }: { responses: object }) => 'book' in responses,
      },
    });
    const { races, explanation } = await race({ system, strict: true, store: store.path });
    expect(races.map(({ verdict, why }) => [verdict, why])).toEqual([
      ['violation', 'broken invariant "one booking"'],
      ['violation', expect.stringMatching(/can get HTTP 403 .* gives 400/)],
    ]);
    expect(explanation).toContain('were skipped: needs a load');
  });
});
