/** Races with known answers. The names from G0 to G2 are those of Kleppmann's Hermitage. */
import { join } from 'node:path';
import { defineSystem, type RaceDefinition, type RaceOptions } from '../../../../../../harness/api/index.ts';
import { shellCommand } from '../../../../../../harness/support/format.ts';

/** `pass`, `note`, or the beginning of the finding's title. */
type Case = readonly [expected: string, race: RaceDefinition];

export interface Group {
  readonly service: 'postgres' | 'mysql' | 'redis';
  readonly program: 'sql.mjs' | 'redis.mjs' | 'orm.py' | 'evidence.mjs' | 'programs.mjs';
  readonly count: number;
  readonly nemesis?: NonNullable<RaceOptions['nemesis']>;
  readonly background?: true;
  readonly cache?: true;
  readonly mock?: true;
  readonly invariants?: object;
  readonly cases: Readonly<Record<string, Case>>;
}

export const post = (path: string, client = 'alice') => ({
  ...({ method: 'POST', client } as const),
  path: `/${path}${path.includes('?') ? '&' : '?'}who=${client}`,
});
export const all = (...paths: string[]) => ({
  concurrent: paths.map((path, at) => post(path, ['alice', 'bob', 'carol'][at])),
});
export const pair = (path: string) => all(path, path);
const get = (path: string) => ({ method: 'GET', path: `/${path}` }) as const;
const lenient = (path: string) => ({ ...pair(path), lenient: true });
const readDuring = (read: string, write: string) => ({ concurrent: [get(read), post(write)] });
const readTwice = (path: string) => ({ concurrent: [get(path), get(path)] });
const retried = (path: string) => ({ concurrent: [{ ...post(path), retries: 2 }], within: '200ms' });
const alone = (path: string) => ({ ...all(path), within: '200ms' });
const at = (level: string, ...paths: string[]) =>
  all(...paths.map((path) => `${path}${path.includes('?') ? '&' : '?'}level=${level}`));

const dirty = 'read uncommitted';
const committed = 'read committed';
const repeatable = 'repeatable read';
const lostUpdate = 'lost update in accounts.balance';

export const groups: Readonly<Record<string, Group>> = {
  'postgres-isolation': {
    service: 'postgres',
    program: 'sql.mjs',
    count: 1,
    cases: {
      G0: ['mixed writes', at('none', 'set?to=1', 'set?to=2')],
      'G0-prevented': ['pass', at(committed, 'set?to=1', 'set?to=2')],
      PMP: ['inconsistent read', at(committed, 'counts', 'insert')],
      'PMP-prevented': ['pass', at(repeatable, 'counts', 'insert')],
      P4: [lostUpdate, at(committed, 'deposit', 'deposit')],
      'P4-prevented': ['note', at(repeatable, 'deposit', 'deposit')],
      'G-single': ['inconsistent read', at(committed, 'balances', 'transfer')],
      'G-single-prevented': ['pass', at(repeatable, 'balances', 'transfer')],
      'G2-item': ['write skew', at(repeatable, 'withdraw?id=1', 'withdraw?id=2')],
      'G2-item-prevented': ['note', at('serializable', 'withdraw?id=1', 'withdraw?id=2')],
      G2: ['check-then-act in bookings', at(repeatable, 'book', 'book')],
      'G2-prevented': ['note', at('serializable', 'book', 'book')],
      'for-update': ['pass', pair('deposit?lock=for update')],
      'advisory-lock': ['pass', pair('advisory')],
      'serializable-with-retry': ['pass', pair('retried')],
      deadlock: ['note', all('transfer?from=1', 'transfer?from=2')],
      'three-requests': ['check-then-act', all('limited', 'limited', 'limited')],
    },
  },
  'mysql-isolation': {
    service: 'mysql',
    program: 'sql.mjs',
    count: 1,
    cases: {
      G1a: ['inconsistent read', at(dirty, 'abort', 'balance')],
      'G1a-prevented': ['pass', at(committed, 'abort', 'balance')],
      G1b: ['inconsistent read', at(dirty, 'twice', 'balance')],
      'G1b-prevented': ['pass', at(committed, 'twice', 'balance')],
      G1c: ['inconsistent read', at(dirty, 'crossed?id=1', 'crossed?id=2')],
      'G1c-prevented': ['note', at('serializable', 'crossed?id=1', 'crossed?id=2')],
      OTV: ['inconsistent read', at(dirty, 'set?to=1', 'set?to=2', 'balances')],
      'OTV-prevented': ['pass', all('set?to=1', 'set?to=2', `balances?level=${repeatable}`)],
      P4: [lostUpdate, at(committed, 'deposit', 'deposit')],
      'for-update': ['pass', pair('deposit?lock=for update')],
      'generated-ids': ['pass', pair('order')],
    },
  },
  traps: {
    service: 'postgres',
    program: 'sql.mjs',
    count: 1,
    cases: {
      'generated-values': ['pass', pair('order')],
      'wrong-reference': ['wrong reference', pair('order?latest=1')],
      'other-error-code': ['note', pair('conditional')],
      mutex: ['pass', pair('mutex')],
      'pool-of-one': ['pass', pair('pooled')],
      'reused-connection': [lostUpdate, pair('pooled?level=none')],
      'parallel-statements': [lostUpdate, pair('parallel')],
      'parallel-and-atomic': ['pass', pair('parallel?atomic=1')],
      'slow-handler': [lostUpdate, pair('slow')],
      'slow-and-atomic': ['pass', pair('slow?atomic=1')],
      'after-the-response': [lostUpdate, pair('late')],
      'long-after-the-response': [lostUpdate, pair('postponed')],
      'late-and-atomic': ['pass', pair('late?atomic=1')],
      crash: ['crash', pair('crash')],
    },
  },
  'state-in-memory': {
    service: 'postgres',
    program: 'sql.mjs',
    count: 1,
    cases: {
      'cache-and-sessions': ['pass', { setup: pair('login').concurrent, ...pair('cached') }],
      flag: ['check-then-act', pair('claim')],
      'rate-limit': [lostUpdate, pair('throttled')],
    },
  },
  'two-databases': {
    service: 'postgres',
    program: 'sql.mjs',
    count: 1,
    cache: true,
    cases: {
      'cache-aside': ['stale cache', all('cacheAside?level=none', 'invalidate')],
      'cached-under-a-lock': ['pass', all('cacheAside?lock=for share', 'invalidate')],
    },
  },
  background: {
    service: 'postgres',
    program: 'sql.mjs',
    count: 2,
    background: true,
    mock: true,
    cases: {
      'with-heartbeat': ['pass', pair('deposit?lock=for update')],
      'with-worker': ['pass', pair('advisory')],
      'race-with-worker': ['check-then-act in bookings', pair('book')],
      'statement-of-the-heartbeat': ['check-then-act in beats.count', pair('beat')],
      'mutex-on-two-instances': [lostUpdate, pair('mutex')],
      'double-charge': ['effect of a refusal in charge', pair('pay')],
      'idempotent-charge': ['pass', pair('pay?key=1')],
    },
  },
  faults: {
    service: 'postgres',
    program: 'sql.mjs',
    count: 1,
    background: true,
    nemesis: ['kill', 'lost-reply'],
    cases: {
      'no-transaction': ['partial write', alone('transfer?level=none')],
      transaction: ['pass', alone('transfer')],
      'early-response': ['partial write', alone('late?atomic=1')],
      'unsafe-retry': ['duplicate effect', retried('transfer')],
      'idempotency-key': ['pass', retried('once?key={{$uuid()}}')],
      'completed-by-worker': ['pass', all('billed')],
    },
  },
  redis: {
    service: 'redis',
    program: 'redis.mjs',
    count: 2,
    cases: {
      'get-and-set': ['lost update in balance', pair('deposit')],
      'shared-connection': [
        'lost update',
        { concurrent: pair('deposit').concurrent.map((one) => ({ ...one, instance: 1 })) },
      ],
      increment: ['pass', pair('increment')],
      'count-and-add': ['check-then-act', pair('book')],
      script: ['pass', pair('script')],
      pipeline: ['mixed writes', all('set?batch=pipeline&to=1', 'set?batch=pipeline&to=2')],
      multi: ['pass', all('set?batch=multi&to=1', 'set?batch=multi&to=2')],
      'polled-lock': ['pass', pair('locked')],
      'ids-from-a-counter': ['pass', pair('order')],
    },
  },
  'redis-faults': {
    service: 'redis',
    program: 'redis.mjs',
    count: 1,
    nemesis: ['kill', 'lost-reply'],
    cases: {
      'resent-by-the-driver': ['duplicate effect', alone('increment')],
      'never-expires': ['partial write', alone('expire')],
      multi: ['pass', alone('set?batch=multi&to=1')],
    },
  },
  django: {
    service: 'mysql',
    program: 'orm.py',
    count: 1,
    cases: {
      save: [lostUpdate, pair('save')],
      'select-for-update': ['pass', pair('locked')],
      'get-or-create': ['check-then-act in orders', pair('create')],
      'get-or-create-unique': ['pass', pair('unique')],
    },
  },
};

const unjudged = 'undecided: wallets.amount could not be judged';

/** Each rule that tolerates a difference, where it applies and where it must not. */
export const evidence: Group = {
  service: 'postgres',
  program: 'evidence.mjs',
  count: 2,
  cache: true,
  invariants: { 'unique labels': { sql: 'select label from receipts', unique: 'rows.label' } },
  cases: {
    'refused-with-404': ['check-then-act', lenient('spend?refusal=404')],
    'refused-with-200': ['check-then-act', lenient('spend')],
    compressed: ['check-then-act', lenient('spend?encoding=gzip')],
    'unknown-encoding': ['undecided: .*Content-Encoding', lenient('spend?encoding=lz4')],
    'paid-twice': ['check-then-act', lenient('payOut')],
    'newer-total': ['inconsistent read', lenient('raise')],
    'deleted-when-used': ['check-then-act', lenient('use')],
    'removed-twice': ['note', lenient('remove')],
    'popped-twice': ['check-then-act', lenient('removeNext')],
    log: ['undecided: .* differs .* in credit_history', lenient('spend?logged=1&silent=1')],
    'log-ignored': ['pass', { ...lenient('spend?logged=1&silent=1'), ignore: ['credit_history'] }],
    'log-disabled': ['check-then-act in credit_history', { ...lenient('spend?logged=1&silent=1'), disable: ['log'] }],
    'log-with-two-winners': ['check-then-act in credit_history', lenient('spend?logged=1')],
    'log-that-is-read': [
      'check-then-act in credit_history',
      { ...lenient('spend?logged=1&silent=1'), reads: [get('credit')] },
    ],
    encrypted: ['wrong later read in wallets.amount', { ...pair('topUp'), reads: [get('amount')] }],
    'encrypted-and-not-shown': [unjudged, { ...pair('topUp'), reads: [get('wallets')] }],
    'misspelt-read': ["undecided: a request in 'reads'", { ...pair('topUp'), reads: [get('amont')] }],
    'encrypted-and-not-read': [unjudged, pair('topUp')],
    'encrypted-and-checked': ['pass', pair('topUp?checked=1')],
    'encrypted-and-replaced': ['pass', { ...pair('fill'), reads: [get('amount')] }],
    token: ['pass', pair('rotate')],
    'cached-column': ['lost update in baskets', readDuring('price', 'grow')],
    'cached-column-checked': ['note', readDuring('price?checked=1', 'grow')],
    'key-of-a-new-edition': ['stale cache', readDuring('size', 'grow?early=1')],
    'key-of-an-old-edition': ['note', readDuring('size', 'grow')],
    'counted-by-a-read': ['lost update in baskets.views', readTwice('view')],
    'new-refusal': ['note', readTwice('find?refusal=404')],
    conflict: ['pass', readTwice('find?refusal=409')],
    'extended-expiry': ['lost update in plan', { setup: [post('subscribe')], ...pair('prolong') }],
    'same-expiry': ['pass', pair('subscribe')],
    'named-like-a-generator': ['check-then-act in next', pair('ticket')],
    'row-level-security': ['pass', pair('draft')],
    'padded-number': ['pass', pair('receipt')],
    'short-number': ['pass', pair('stub')],
    'sessions-in-memory': ['lost update in coupons.worth', { setup: [post('login')], ...pair('member') }],
    assertion: ['failed assertion "stable"', all('inspect', 'grow')],
  },
};

export function definitionOf({ service, program, count, background, cache, mock, invariants, cases }: Group) {
  const database = { DATABASE_URL: '{{urls.db}}' };
  const charge = {
    method: 'POST',
    path: '/charges',
    body: { id: 'ch_{{call}}' },
    idempotencyKey: 'Idempotency-Key',
  } as const;
  const migrate = {
    once: true,
    dependsOn: ['db'],
    command: [process.execPath, 'migrate.mjs'],
    environment: { ...database, SUITE_ROWS: process.env.SUITE_ROWS ?? '' },
  } as const;
  const dependencies = {
    db: { service },
    ...(service !== 'redis' && { migrate }),
    ...(cache && { cache: { service: 'redis' } }),
    ...(mock && { payments: { mock: { charge } } }),
  };
  const app = {
    count,
    dependsOn: Object.keys(dependencies),
    command: [program.endsWith('.py') ? '/usr/bin/python3' : process.execPath, program],
    environment: {
      PORT: '{{clientPort}}',
      ...database,
      ...(background && { BACKGROUND: 'on' }),
      ...(cache && { CACHE_URL: '{{urls.cache}}' }),
      ...(mock && { PAYMENTS_URL: '{{urls.payments}}' }),
    },
  };
  const races = Object.fromEntries(Object.entries(cases).map(([name, [, race]]) => [name, race]));
  return {
    name: 'suite',
    directory: import.meta.dirname,
    roles: { ...dependencies, app },
    clientsUse: 'app',
    races,
    ...(invariants && { invariants }),
  };
}

export const systemOf = (group: Group, more: object = {}) => defineSystem({ ...definitionOf(group), ...more } as never);

/** In the form of a case's expectation. */
export const answerOf = ({
  verdict,
  why,
  notes,
}: {
  verdict: string;
  why: string;
  notes: readonly string[];
}): string =>
  verdict === 'pass' ? (notes.length === 0 ? 'pass' : 'note') : verdict === 'violation' ? why : `undecided: ${why}`;

/** The command that sends the requests of a race one after another. */
export const sequentially = ({ setup = [], concurrent }: RaceDefinition): string =>
  shellCommand([
    process.execPath,
    join(import.meta.dirname, 'sequential.mjs'),
    JSON.stringify([...setup, ...concurrent]),
  ]);
