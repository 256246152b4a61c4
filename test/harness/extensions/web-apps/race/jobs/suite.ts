/** Applications with jobs and webhooks, each race with the start of its expected answer. */
import { defineSystem } from '../../../../../../harness/api/index.ts';

export interface Group {
  readonly queue: string;
  /** 0 for none. By default, the server has one worker beside it. */
  readonly workers?: number | 'embedded';
  readonly slots?: number;
  readonly declared?: readonly string[] | false;
  readonly nemesis?: readonly ('kill' | 'lost-reply')[];
  readonly environment?: object;
  /** Starts the mock of an outside service. */
  readonly callsApi?: true;
  /** It varies a mechanism that another group has. */
  readonly isNightly?: true;
  readonly cases: Readonly<Record<string, readonly [expected: string, race: object]>>;
}

const post = (path: string) => ({ method: 'POST', path: `/${path}`, body: {} });
export const race = (...paths: string[]) => ({ concurrent: paths.map(post) });
const twice = (path: string) => race(path, path);
const renamed = (path: string) => ({
  concurrent: [
    { name: 'draft', ...post(path) },
    { after: 'draft', ...post('rename?draftId={{draft.body.id}}') },
  ],
});

const withRequest = { 'job-and-request': ['check-then-act in tags', race('enqueue?job=tag', 'tag')] } as const;
const twoJobs = { 'two-jobs': ['check-then-act in tags', twice('enqueue?job=tag')] } as const;
/** This has fewer orders than two requests. */
const jobsOfOneRequest = { 'two-jobs': ['check-then-act in tags', race('twoTags')] } as const;
/** What differs between queues: a job must be seen when it is enqueued and when it ends, and two must overlap. */
const perQueue = { 'after-commit': ['pass: job', race('invoice?fixed=1')], ...jobsOfOneRequest } as const;
const repeated = ['duplicate effect in products.stock', race('enqueue?job=restock&attempts=3')] as const;
const idempotent = ['pass: job', race('enqueue?job=restock&attempts=3&fixed=1')] as const;

export const groups: Readonly<Record<string, Group>> = {
  bullmq: {
    queue: 'bullmq',
    callsApi: true,
    cases: {
      'before-commit': ['early job in invoices.is_mailed', race('invoice')],
      ...twoJobs,
      'two-jobs-with-lock': ['pass: job', twice('enqueue?job=tag&fixed=1')],
      'stale-write': ['stale write in products.price', race('price?price=20', 'price?price=30')],
      'delayed-twice': ['check-then-act in job tag', twice('sellOut?job=tag&delay=60000')],
      awaited: ['check-then-act in tags', twice('awaited')],
      webhook: ['early webhook in invoices.is_paid', race('pay')],
      'after-the-response': ['note: the data in tags.name depends on how late', race('quote?price=1', 'quote?price=2')],
      lease: ['note: the lock lock:. expires after 30 s', twice('locked')],
    },
  },
  'bullmq, further cases': {
    queue: 'bullmq',
    callsApi: true,
    isNightly: true,
    cases: {
      'fails-without-a-write': ['early job in job lookUp.failed', race('invoice?job=lookUp')],
      'dropped-as-duplicate': ['mixed writes in products.price', twice('sell')],
      'saved-by-retry': ['note: job mail fails in some orders', race('invoice?attempts=2')],
      overwrite: ['note: if it runs late, job entitle overwrites invoices.title', renamed('draft')],
      'delayed-once': ['pass: ; not raced: job tag, which is delayed', twice('sellOut?job=tag&delay=60000&fixed=1')],
      'unseen-effect': ['check-then-act in job silent', twice('sellOut?job=silent')],
      'always-fails': ['undecided: a single request .* job broken, which always failed', race('enqueue?job=broken')],
      'never-ends': ['undecided: the queue did not drain: job endless', race('enqueue?job=endless')],
      'rejected-webhook': ['pass: webhook POST /paid', race('pay?fixed=1')],
    },
  },
  embedded: {
    queue: 'bullmq',
    isNightly: true,
    workers: 'embedded',
    environment: { PREFIX: 'bull:shop' },
    cases: withRequest,
  },
  'no worker': {
    queue: 'bullmq',
    isNightly: true,
    workers: 0,
    cases: { 'before-commit': ['undecided: a single request .* jobs enqueued in', race('invoice')] },
  },
  list: {
    queue: 'list',
    cases: {
      'after-commit': perQueue['after-commit'],
      'slow-job': ['check-then-act in tags', race('enqueue?job=slowTag', 'tag')],
    },
  },
  'woken list': { queue: 'woken list', isNightly: true, slots: 2, cases: perQueue },
  table: {
    queue: 'table',
    cases: { ...jobsOfOneRequest, 'in-transaction': ['pass: job mail', race('invoice')] },
  },
  outbox: {
    queue: 'outbox',
    workers: 'embedded',
    cases: withRequest,
  },
  declared: { queue: 'declared', declared: ['letters'], cases: withRequest },
  misspelt: {
    queue: 'declared',
    isNightly: true,
    declared: ['leters'],
    cases: { 'two-jobs': ["undecided: 'queues' lists db/leters", twice('enqueue?job=tag')] },
  },
  'turned off': {
    queue: 'table',
    isNightly: true,
    declared: false,
    cases: { 'two-jobs': ['pass: ; not raced: jobs of the role worker', twice('enqueue?job=tag')] },
  },
  'lost replies': {
    queue: 'bullmq',
    nemesis: ['lost-reply'],
    callsApi: true,
    cases: {
      repeated,
      'repeated-call': ['undecided: after a fault, job notify repeats', race('enqueue?job=notify&attempts=3')],
      'same-key': ['pass: job notify', race('enqueue?job=notify&attempts=3&key=same')],
      'new-key': ['duplicate effect in notice', race('enqueue?job=notify&attempts=3&key=random')],
    },
  },
  kills: {
    queue: 'bullmq',
    nemesis: ['kill'],
    cases: { repeated, 'lost-job': ['lost job', race('invoice?fixed=1')] },
  },
  'kills without redelivery': {
    queue: 'list',
    isNightly: true,
    nemesis: ['kill'],
    cases: { 'lost-job': ['lost job', race('enqueue?job=restock')] },
  },
  'kills with slow redelivery': {
    queue: 'graphile-worker',
    isNightly: true,
    environment: { SCHEMA: 'my-jobs' },
    nemesis: ['kill'],
    cases: { idempotent: ['undecided: after a kill, the queue did not drain', idempotent[1]] },
  },
  'outbox with faults': {
    queue: 'outbox',
    isNightly: true,
    nemesis: ['kill', 'lost-reply'],
    cases: { idempotent },
  },
};

/** Further libraries for the mechanisms above. */
export const libraryGroups: Readonly<Record<string, Group>> = {
  'pg-boss': { queue: 'pg-boss', cases: perQueue },
  'graphile-worker': { queue: 'graphile-worker', cases: perQueue },
  celery: { queue: 'celery', slots: 2, cases: perQueue },
  'celery with one slot': {
    queue: 'celery',
    slots: 1,
    environment: { TRANSPORT: JSON.stringify({ global_keyprefix: 'shop:', sep: ':', priority_steps: [0, 1, 2] }) },
    cases: { 'two-jobs': ['pass: job tag', race('twoTags')] },
  },
  rq: { queue: 'rq', workers: 2, cases: perQueue },
  sidekiq: { queue: 'sidekiq', cases: perQueue },
};

const inPostgres = ['pg-boss', 'graphile-worker', 'table', 'outbox', 'declared'];
const python = ['/usr/bin/python3', '-B', 'tasks.py'];
const commands: Readonly<Record<string, readonly string[]>> = {
  celery: python,
  rq: python,
  sidekiq: ['ruby', 'app.rb'],
};

export function systemOf({ queue, workers = 1, slots = 4, declared, callsApi, cases, environment: more }: Group) {
  const command = commands[queue] ?? [process.execPath, 'app.mjs'];
  const usesRedis = !inPostgres.includes(queue);
  const database = { DATABASE_URL: '{{urls.db}}' };
  const environment = {
    ...database,
    ...more,
    ...(usesRedis && { REDIS_URL: '{{urls.redis}}' }),
    ...(callsApi && { API_URL: '{{urls.api}}' }),
    QUEUE: queue,
    SLOTS: `${slots}`,
  };
  const dependsOn = ['db', 'migrate', ...(usesRedis ? ['redis'] : []), ...(callsApi ? ['api'] : [])];
  const webhook = { to: 'app', path: '/paid?charge={{response.id}}&fixed={{query.fixed}}' };
  const mock = {
    charge: { method: 'POST', path: '/charges', body: { id: 'ch_{{call}}' }, webhook },
    notice: { method: 'POST', path: '/notices', idempotencyKey: 'Idempotency-Key' },
  };
  const worker = {
    count: workers,
    ports: 0,
    dependsOn,
    command: queue === 'sidekiq' ? ['sidekiq', '-r', './app.rb'] : command,
    environment: { ...environment, WORKS: 'yes' },
  };
  const roles = {
    db: { service: 'postgres', queues: declared },
    ...(usesRedis && { redis: { service: 'redis' } }),
    ...(callsApi && { api: { mock } }),
    migrate: { once: true, dependsOn: ['db'], command: [process.execPath, 'migrate.mjs'], environment: database },
    app: {
      dependsOn,
      command,
      environment: { ...environment, PORT: '{{clientPort}}', WORKS: workers === 'embedded' ? 'yes' : '' },
    },
    ...(Number(workers) > 0 && { worker }),
  };
  const races = Object.fromEntries(Object.entries(cases).map(([name, [, one]]) => [name, one]));
  return defineSystem({ name: 'jobs', directory: import.meta.dirname, roles, clientsUse: 'app', races } as never);
}
