import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { changedFiles } from '../../../../../harness/extensions/web-apps/race/scope/file-scan.ts';
import { queueUses } from '../../../../../harness/extensions/web-apps/race/scope/queues.ts';
import { temporaryStore } from '../../../../support/command-line.ts';

test.each([
  ['EVALSHA hash 3 bull:mail:wait bull:mail:meta bull:mail:id', 'enqueue bull:mail'],
  ['EVALSHA hash 2 bull:jobs:wait bull:jobs:meta', ''],
  ['EVAL script 1 lock:7 job', ''],
  ['LPUSH celery {"properties":{"delivery_tag":"a"}}', 'enqueue celery'],
  ['ZADD schedule 17 {"jid":"a"}', 'enqueue schedule'],
  ['ZADD scores 17 alice', ''],
  ['RPUSH mails alice', 'offer mails'],
  ['XREADGROUP GROUP a b STREAMS orders >', 'await orders'],
])('the queue of %s', (command, expected) => {
  const [text = '', ...parameters] = command.split(' ');
  expect(
    queueUses({ text, parameters }, 'redis')
      .map(({ kind, name }) => `${kind} ${name}`)
      .join(),
  ).toBe(expected);
});

test.each([
  ['INSERT INTO pgboss.job_common (id) SELECT $1', 'enqueue pgboss.job_common'],
  ['INSERT INTO `delayed_jobs` (`handler`) VALUES (?)', 'enqueue delayed_jobs'],
  ['insert into "MailJob" (address) values ($1)', 'offer MailJob'],
  ['insert into mails (address, run_at) values ($1, now())', 'offer mails'],
  ["insert into tasks (title) values ('insert into jobs')", ''],
  ['select pg_notify($1, null)', 'offer first'],
  ['select id from mails for update skip locked', 'await mails'],
  ['select * from jobs', ''],
])('the queue of %s', (text, expected) => {
  const uses = queueUses({ text, parameters: ['first'] }, text.includes('`') ? 'mysql' : 'postgres');
  expect(uses.map(({ kind, name }) => `${kind} ${name}`).join()).toBe(expected);
});

test('a scan names each database once, survives a cycle, and admits what it left out', () => {
  const { path, remove } = temporaryStore();
  onTestFinished(remove);
  mkdirSync(join(path, 'empty'));
  symlinkSync(path, join(path, 'loop'));
  for (const name of ['a.db', 'a.db-wal', 'b.db-shm', 'app.log.1']) writeFileSync(join(path, name), '');
  const options = { excluded: [], isChanged: () => true };
  expect(changedFiles(path, options)).toEqual({ changed: [`${path}/a.db`, `${path}/empty/`], isComplete: true });
  expect(changedFiles(path, { ...options, isChanged: () => false }).changed).toEqual([]);
  expect(changedFiles(path, { ...options, maxEntries: 3 }).isComplete).toBe(false);
});
