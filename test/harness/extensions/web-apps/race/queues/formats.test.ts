import { describe, expect, test } from 'vitest';
import { fetchNextJob, insertJobs } from '../../../../../../node_modules/pg-boss/dist/plans.js';
import { key, ScriptedQueues } from './scripted-queues.ts';

describe('BullMQ', () => {
  const jobIn = (queue: string, id: string) => [
    key(`${queue}:${id}`, 'hash', { name: 'mail', data: '{}', opts: '{}' }),
    key(`${queue}:events`, 'stream', []),
  ];

  test.each(['bull', 'bull:shop', '{bull}', 'bull:{shop}', 'shop:eu:jobs'])('with the prefix %s', (prefix) => {
    const scripted = new ScriptedQueues();
    const queue = `${prefix}:work`;
    scripted.send('worker1', `BZPOPMIN ${queue}:marker 5`);
    expect(scripted.useOf('app1', `EVALSHA hash 2 ${queue}:marker ${queue}:id`)).toBe('enqueue');
    expect(scripted.jobsIn(...jobIn(queue, '1'), key(`${queue}:prioritized`, 'zset', { 1: 7 }))).toEqual([
      'mail ready',
    ]);
    expect(scripted.jobsIn(...jobIn(queue, 'a:b:c'), key(`${queue}:active`, 'list', ['a:b:c']))).toEqual([
      'mail active',
    ]);
  });

  test('a queue is not taken for one whose name starts its prefix', () => {
    const scripted = new ScriptedQueues();
    scripted.send('worker1', 'BZPOPMIN bull:shop:marker 5');
    expect(scripted.jobsIn(...jobIn('bull:shop', '1'), ...jobIn('bull:shop:eu', '1'))).toEqual([
      'mail ready',
      'mail unserved',
    ]);
  });
});

describe('Celery', () => {
  const encoded = (body: unknown): string => Buffer.from(JSON.stringify(body)).toString('base64');
  const message = { headers: { id: 'a', task: 'mail' }, body: encoded([[7], {}, {}]) };

  /** Sends what Kombu's Redis transport does for these options. */
  function startWorker(scripted: ScriptedQueues, node: string, queues: string[], options = {}): string[] {
    const { prefix, sep, steps } = { prefix: '', sep: '\x06\x16', steps: [0, 3, 6, 9], ...options };
    for (const queue of queues)
      scripted.send(node, `SADD ${prefix}_kombu.binding.${queue} ${queue}${sep}${sep}${queue}`);
    const keys = steps.flatMap((step) => queues.map((queue) => prefix + queue + (step === 0 ? '' : sep + step)));
    scripted.send(node, `BRPOP ${keys.join(' ')} 1`);
    return keys;
  }

  test.each<[string[], { prefix?: string; sep?: string; steps?: number[] }, string]>([
    [['celery'], {}, 'Celery'],
    [['celery'], { prefix: 'shop:' }, 'Celery shop:celery'],
    [['celery'], { steps: [0] }, 'Celery'],
    [['mail', 'mail2'], { sep: ':', steps: [0, 1, 2, 10] }, 'Celery mail,mail2'],
    [['b', 'a'], { prefix: '{shop}', sep: '_' }, 'Celery {shop}a,{shop}b'],
  ])('with the queues %j and %j', (queues, options, name) => {
    const scripted = new ScriptedQueues();
    const { prefix = '' } = options;
    const lowest = startWorker(scripted, 'worker1', queues, options).at(-1)!;
    expect(scripted.queues.all.map(({ format }) => format.name)).toEqual([name]);
    expect(scripted.useOf('app1', `LPUSH ${lowest} {}`)).toBe('enqueue');
    expect(scripted.useOf('worker1', `HSET ${prefix}unacked tag []`)).toBe('upkeep');
    expect(scripted.useOf('worker1', 'SETEX results:celery-task-meta-a 60 {}')).toBe('upkeep');
    expect(scripted.owns('messages:unacked')).toBe(false);
    expect(scripted.jobsIn(key(lowest, 'list', [JSON.stringify(message)]))).toEqual(['mail ready']);
    const unacked = key(`${prefix}unacked`, 'hash', { tag: JSON.stringify([message, '', queues[0]]) });
    expect(scripted.jobsIn(unacked)).toEqual(['mail active']);
  });

  test('workers with overlapping queues share one, and each job is found once', () => {
    const scripted = new ScriptedQueues();
    startWorker(scripted, 'worker1', ['a']);
    startWorker(scripted, 'worker2', ['b']);
    startWorker(scripted, 'worker3', ['a', 'b', 'c']);
    const lists = ['a', 'b', 'c'].map((name) => key(name, 'list', [JSON.stringify(message)]));
    expect(scripted.jobsIn(...lists)).toEqual(['mail ready', 'mail ready', 'mail ready']);
    expect(scripted.queues.workers).toHaveLength(3);
  });

  test('the first version of its protocol has the task in the body', () => {
    const scripted = new ScriptedQueues();
    startWorker(scripted, 'worker1', ['celery']);
    const old = JSON.stringify({ headers: {}, body: encoded({ id: 'a', task: 'mail', args: [7], kwargs: {} }) });
    const jobs = scripted.queues.all[0]!.jobsIn([key('celery', 'list', [old])], 'after');
    expect(jobs).toMatchObject([{ id: 'a', name: 'mail', payload: [7] }]);
  });

  test("a team's own lists of priorities are not taken for it", () => {
    const scripted = new ScriptedQueues();
    scripted.send('worker1', 'BRPOP jobs jobs:1 jobs:2 1');
    expect(scripted.queues.all.map(({ format }) => format.custom)).toEqual(['list']);
  });
});

test.each(['', 'shop:', 'shop:{eu}:'])('Sidekiq in the namespace %j', (namespace) => {
  const scripted = new ScriptedQueues();
  const job = JSON.stringify({ jid: 'a', class: 'Mail', args: [] });
  scripted.send('worker1', `BRPOP ${namespace}queue:mail:urgent ${namespace}queue:default 2`);
  expect(scripted.useOf('app1', `SADD ${namespace}queues default`)).toBe('upkeep');
  expect(scripted.useOf('app1', `ZADD ${namespace}schedule 17 {}`)).toBe('enqueue');
  expect(scripted.useOf('worker1', `HSET ${namespace}host:12:0123456789ab busy 0`)).toBe('upkeep');
  expect(scripted.owns(`${namespace}cart:7`)).toBe(false);
  expect(
    scripted.jobsIn(
      key(`${namespace}queue:mail:urgent`, 'list', [job]),
      key(`${namespace}queue:reports`, 'list', [job]),
    ),
  ).toEqual(['Mail ready', 'Mail unserved']);
});

test.each([
  ['rq:', 'BLPOP rq:queue:high rq:queue:mail:eu 405'],
  ['rq:', 'BLMOVE rq:queue:mail:eu rq:queue:mail:eu:intermediate LEFT RIGHT 405'],
  ['shop:rq:', 'BLPOP shop:rq:queue:mail:eu 405'],
])('RQ with the prefix %s and %s', (prefix, fetch) => {
  const scripted = new ScriptedQueues();
  scripted.send('worker1', fetch);
  expect(scripted.useOf('app1', `RPUSH ${prefix}queue:mail:eu order:7`)).toBe('enqueue');
  const job = key(`${prefix}job:order:7`, 'hash', { origin: 'mail:eu', description: 'mail(7)', status: 'queued' });
  expect(scripted.jobsIn(job, key(`${prefix}queue:mail:eu`, 'list', ['order:7']))).toEqual(['mail ready']);
});

test.each([
  ['pgboss', 'pgboss.'],
  ['MyJobs', 'myjobs.'],
  ['"My-Jobs"', 'My-Jobs.'],
  ['public', ''],
])('pg-boss in the schema %s', (schema, prefix) => {
  const scripted = new ScriptedQueues();
  const where = { table: 'job_common', name: 'mail/eu' };
  const { text } = fetchNextJob({ ...where, schema, limit: 1, policy: 'standard', minPriority: 1 } as never);
  scripted.send('worker1', { text, parameters: [] });
  expect(scripted.useOf('app1', { text: insertJobs(schema, where), parameters: [] })).toBe('enqueue');
  const after = { id: 'a', name: 'mail/eu', state: 'created', start_after: '2020-01-01', singleton_key: null };
  expect(scripted.jobsIn({ role: 'store', table: `${prefix}job_common`, after })).toEqual(['mail/eu ready']);
  expect(scripted.owns('pgboss_notes')).toBe(false);
  expect(scripted.owns(`${prefix || 'public.'}bam`)).toBe(true);
  if (schema === 'pgboss') return;
  expect(scripted.owns(`${prefix}job_offers`)).toBe(false);
  expect(scripted.useOf('app1', { text: `update ${schema}.orders set paid = true`, parameters: [] })).toBeUndefined();
});

test.each([
  ['graphile_worker', 'graphile_worker.'],
  ['my-jobs', 'my-jobs.'],
  ['public', ''],
])('graphile-worker in the schema %s', (schema, prefix) => {
  const scripted = new ScriptedQueues();
  const text = `update "${schema}"._private_jobs as jobs set attempts = jobs.attempts + 1 returning *`;
  const version = { text: `select id from "${schema}".migrations order by id desc limit 1`, parameters: [] };
  scripted.send('worker1', version);
  scripted.send('worker1', { text, parameters: ['pool', '{3,4}'] });
  expect(scripted.useOf('app1', version)).toBeUndefined();
  expect(scripted.useOf('app1', { text: `select "${schema}".add_job('mail')`, parameters: [] })).toBe('enqueue');
  const after = { id: 1, task_id: 3, locked_at: null, attempts: 0, max_attempts: 1, key: null };
  expect(scripted.jobsIn({ role: 'store', table: `${prefix}_private_jobs`, after })).toEqual(['task 3 ready']);
  expect(scripted.owns(`${prefix}orders`)).toBe(false);
});
