import { createHash } from 'node:crypto';
import { expect, test } from 'vitest';
import { key, ScriptedQueues } from './scripted-queues.ts';

const job = JSON.stringify({ name: 'mail' });
const wake = key('q:wake', 'list', ['1']);
const claim = 'EVAL claim 2 q:ready q:running';
const enqueue = 'EVAL add 3 q:ready q:payloads q:wake';

function startedWith(...commands: string[]): ScriptedQueues {
  const scripted = new ScriptedQueues();
  for (const command of commands) scripted.send('worker1', command);
  return scripted;
}

test.each([
  ['a list', [key('q:ready', 'list', [job])], 'mail ready'],
  ['a sorted set', [key('q:ready', 'zset', { [job]: 5 })], 'mail ready'],
  ['a list of ids', [key('q:ready', 'list', ['7']), key('q:payloads', 'hash', { 7: job })], 'mail ready'],
])('a script claims its jobs from %s', (_, data, expected) => {
  const scripted = startedWith(claim, 'BLPOP q:wake 5');
  expect(scripted.useOf('app1', enqueue)).toBe('enqueue');
  expect(scripted.jobsIn(...data, wake)).toEqual([expected]);
  expect(scripted.jobsIn(wake, key('q:running', 'list', [job]))).toEqual([]);
  const hash = createHash('sha1').update('claim').digest('hex');
  expect(scripted.useOf('worker1', `EVALSHA ${hash} 2 q:ready q:running`)).toBe('fetch');
  expect(scripted.useOf('worker1', 'EVAL finish 1 q:running')).toBeUndefined();
});

test('a job whose score is a later time is delayed', () => {
  const scripted = startedWith(claim, 'BLPOP q:wake 5');
  scripted.useOf('app1', enqueue);
  const due = { [job]: 1_600_000_000, later: 9_000_000_000_000 };
  expect(scripted.jobsIn(key('q:ready', 'zset', due), wake)).toEqual(['mail ready', 'q:ready delayed']);
});

test('a claim is also found after a pop that has timed out', () => {
  const scripted = new ScriptedQueues();
  const pop = scripted.send('worker1', 'BLPOP q:wake 5');
  pop.queue!.queue.onFetched(pop, 0);
  expect(scripted.send('worker1', 'LPOP q:ready', 'idle').queue?.use).toBe('fetch');
  scripted.useOf('app1', `RPUSH q:ready ${job}`);
  scripted.useOf('app1', 'RPUSH q:wake 1');
  expect(scripted.jobsIn(key('q:ready', 'list', [job]), wake)).toEqual(['mail ready']);
});

test('a script that promotes delayed jobs is never held, and the list keeps its jobs', () => {
  const promote = 'EVAL promote 2 q:delayed q:ids';
  const scripted = startedWith(promote, 'BLPOP q:ids 5');
  scripted.useOf('app1', 'EVAL add 2 q:delayed q:ids');
  const delayed = key('q:delayed', 'zset', { 8: 9_000_000_000_000 });
  expect(scripted.jobsIn(delayed, key('q:ids', 'list', ['7']))).toEqual(['q:ids ready']);
  expect(scripted.useOf('worker1', promote)).toBe('upkeep');
});

test('a script that a timer runs on the list is no enqueue', () => {
  const scripted = startedWith('BLPOP q:ids 5');
  scripted.send('worker1', 'EVAL requeue 2 q:running q:ids', 'idle');
  expect(scripted.useOf('worker1', 'EVAL requeue 2 q:running q:ids')).toBeUndefined();
});

test('a worker that tries an urgent list first has jobs in both', () => {
  const scripted = startedWith('LPOP urgent', 'BLPOP usual 5');
  scripted.useOf('app1', `RPUSH urgent ${job}`);
  scripted.useOf('app1', `RPUSH usual ${job}`);
  expect(scripted.jobsIn(key('urgent', 'list', [job]), key('usual', 'list', [job]))).toHaveLength(2);
});

test('a list that is polled by a timer is a queue of its own', () => {
  const scripted = startedWith('LPOP reports', 'BLPOP mails 5');
  scripted.send('worker1', 'LPOP reports', 'idle');
  expect(scripted.queues.all.map(({ format }) => format.name)).toEqual(['mails', 'reports']);
});

test('two queues of one process get their own claims', () => {
  const scripted = startedWith('LPOP a:ready', 'BLPOP a:wake 5', 'LPOP b:ready', 'BLPOP b:wake 5');
  expect(scripted.send('worker1', 'LPOP b:ready', 'unknown').queue?.queue.name).toBe('store/b:wake');
});

test("the application's own hash is not taken for payloads", () => {
  const scripted = startedWith('BLPOP ids 5');
  expect(scripted.jobsIn(key('ids', 'list', ['7']), key('users', 'hash', { 7: job }))).toEqual(['ids ready']);
});
