/** Each rule has cases that pass only with it, and cases that it must not excuse. */
import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import {
  type Data,
  type Fields,
  nameOf,
  type Outcome,
  type RaceResponse,
  type RowChange,
} from '../../../../../harness/extensions/web-apps/checker/outcome.ts';
import { Specification } from '../../../../../harness/extensions/web-apps/checker/specification.ts';
import { type RuleName, rules, Tolerances } from '../../../../../harness/extensions/web-apps/checker/tolerances.ts';
import { Undecided } from '../../../../../harness/extensions/web-apps/race/errors.ts';
import { idCountersIn } from '../../../../../harness/extensions/web-apps/race/search/id-counters.ts';
import { Footprint } from '../../../../../harness/extensions/web-apps/race/traffic/footprint.ts';
import { OpaqueValues } from '../../../../../harness/extensions/web-apps/race/verdict/opaque-values.ts';
import { epochMs, error, key, ok, outcome, row } from '../checker/outcomes.ts';
import { stepsOf } from './sql-steps.ts';

interface Result {
  readonly passes: boolean;
  /** The guesses that would be reported, if the comparison of outcomes decides that. */
  readonly guesses?: readonly string[];
}
type Case = (disabled: RuleName[]) => Result;
/** The outcome of the execution with that number. */
type Run = (run: number) => Outcome;

const specificationOf = (orders: Record<string, Run>, tolerances: Tolerances): Specification =>
  new Specification(
    Object.entries(orders).flatMap(([order, of]) =>
      [0, 1].map((run) => ({ ...of(run), order: Array.from(order, Number) })),
    ),
    [],
    tolerances,
  );

function judged(orders: Record<string, Run>, found: Outcome, isLenient = false): Case {
  return (disabled) => {
    const specification = specificationOf(orders, new Tolerances(isLenient, disabled));
    if (specification.unrepeatable()) return { passes: false };
    return { passes: specification.judge(found).isLegal, guesses: specification.guessesBehind(found) };
  };
}

const strict = (serial: Outcome, found: Outcome): Case => judged({ '01': () => serial }, found);
const lenient = (serial: Outcome, found: Outcome): Case => judged({ '01': () => serial }, found, true);
const both = (changes: RowChange[], second = ok(), first = ok()): Outcome => outcome(0, changes, [first, second]);
const acting = (request: string, body: Data = {}): RaceResponse => ({ ...ok(body), request, writes: ['db/t'] });
const afterFault = (given: Outcome): Outcome => ({ ...given, faulted: 1 });

/** Two serial executions and then the judged one, which each leave these rows. */
function stored(...runs: [Fields[], Fields[], Fields[]]): Case {
  const of: Run = (run) =>
    outcome(
      run,
      runs[run]!.map((after) => row(after)),
    );
  return judged({ 0: of }, of(2));
}

const column = (name: string, first: Data, second: Data, found: Data): Case =>
  stored([{ [name]: first }], [{ [name]: second }], [{ [name]: found }]);

/** Adds one read of `name`, with its answer in each of the two rounds. */
function thenRead(given: Outcome, name: string, ...answers: Data[]): Outcome {
  const responses = answers.map((body) => ({ ...ok(body), request: 'GET /', reads: [name] }));
  return { ...given, later: { ...given, responses } };
}

const update = row({ n: 1 }, { n: 0 });
const removed = { role: 'db', table: 't', before: { id: 7 } };
const cached = (value: string): RowChange => key('k', value, { expires: true });
const minutesLater = (minutes: number): string => new Date(epochMs + 60_000 * minutes).toISOString();

function expiring(...minutes: [number, number, number]): Case {
  const of: Run = (run) => outcome(run, [{ ...cached('on'), expiresAtMs: epochMs + 60_000 * minutes[run]! }]);
  return judged({ 0: of }, of(2));
}

/** Each execution creates two rows with these ids. */
function twoIds(runs: number[][], idsMayCoincide = false): Case {
  const rowsOf = (run: number) => runs[run]!.map((id) => ({ ...row({ id }), generated: ['id'] }));
  const of: Run = (run) => ({ ...outcome(run, rowsOf(run), [ok(), ok()]), idsMayCoincide });
  return judged({ '01': of, 10: (run) => of(run + 2) }, of(4));
}

const idPairs = (...firsts: number[]): number[][] => [
  ...firsts.map((id) => [700_000 + id, 800_000 + id]),
  [900_000, 900_000],
];

/** Both requests succeed, where the second one gets a 404 in a serial order. */
function removedTwice(request: string, bodyOf: (run: number) => Data = () => ({})): Case {
  const success = (run: number): RaceResponse => acting(request, bodyOf(run));
  const serial: Run = (run) => both([removed], error(404), success(run));
  return judged({ '01': serial }, both([removed], success(7), success(8)), true);
}

const gainedCookie = (name: string): Case =>
  strict(both([update]), both([update], { ...acting('POST /'), cookies: [name] }));

function secondEntry(table: string, reads: string[] = []): Case {
  const entry = { ...row({ amount: 50 }), table };
  return lenient(both([update, entry], { ...ok(), reads }), both([update, entry, entry], { ...ok(), reads }));
}

function changedAt(name: string, time: Data): Case {
  const of = (value: Data): Outcome => both([row({ n: 1, [name]: value }, { n: 0, [name]: null })]);
  return lenient(of(null), of(time));
}

/** The session has another flash message, and the second later read gets `answer`. */
function otherFlash(table: string, answer: string): Case {
  function of(flash: string, second: string): Outcome {
    const session = { ...row({ data: { flash } }, { data: {} }), table };
    return thenRead(both([update, session]), `db/${table}`, flash, second);
  }
  const untouched = thenRead(outcome(0, [], [null, null]), `db/${table}`, 'page', 'page');
  return judged({ '01': () => of('Full', 'page'), '': () => untouched }, of('Joined', answer), true);
}

/** A racing read leaves an old value under a key, and later reads use `used`. */
function staleKey(used: string): Case {
  const reader = { ...ok(), request: 'GET /', writes: ['kv/k'] };
  const of = (value: string): Outcome => thenRead(both([cached(value)], reader), used, 'new', 'new');
  return strict(of('new'), of('old'));
}

const jobs = (payloads: string): Outcome =>
  both(Array.from(payloads, (payload) => ({ ...row({ payload }), isJob: true })));

function calledTwice(secondKey: string): Case {
  const call = (idempotencyKey: string) => ({ ...row({}), table: 'POST /charges', call: { idempotencyKey } });
  return (disabled) => {
    const specification = specificationOf({ '01': () => both([call('a')]) }, new Tolerances(false, disabled));
    const found = afterFault(both([call('a'), call(secondKey)]));
    return { passes: specification.withoutRepeatedCalls(found) !== undefined };
  };
}

/** A request increments the key and responds with its value. Passes if the key is left out as a generator. */
function incremented(name: string, isRead = false): Case {
  const command = (text: string, kind: 'reads' | 'writes') => {
    const access = new Footprint();
    access[kind].add(`kv/${name}`);
    const exchange = { statements: [{ text, parameters: [name] }], reply: { summary: '12' } };
    return { role: 'kv', request: 0, access, exchange };
  };
  const steps = [...(isRead ? [command('GET', 'reads')] : []), command('INCR', 'writes')];
  const execution = { steps, lanes: [{ answer: ok({ number: 12 }) }] } as never;
  return (disabled) => ({ passes: idCountersIn(execution, new Tolerances(false, disabled)).size > 0 });
}

/** Both requests read a random value, and then both replace it. */
function overwritten(name: string): Case {
  const of: Run = (run) => both([{ ...row({ [name]: `f3a9${run}` }, { [name]: '' }), table: 'users' }]);
  const read = `select ${name} from users`;
  const write = `update users set ${name} = $1`;
  const steps = stepsOf([read, read, write, write]).map((step, at) => ({ ...step, request: at % 2 }));
  return (disabled) => {
    const specification = specificationOf({ '01': of }, new Tolerances(false, disabled));
    const judgement = specification.judge(of(2));
    const values = new OpaqueValues();
    if (!judgement.isLegal) throw new Error('expected a legal outcome');
    values.add(judgement.opaque, { execution: { steps }, outcome: of(2) } as never, specification);
    try {
      values.requireNoSuspect();
      return { passes: true };
    } catch (cause) {
      if (cause instanceof Undecided) return { passes: false };
      throw cause;
    }
  };
}

/** An update has no effect in second place. Here, both requests get the response of the first. */
function bothAsFirst(first: RaceResponse, second: RaceResponse): Case {
  const orders = {
    '01': () => both([update], second, first),
    10: () => both([update], first, second),
    0: () => outcome(0, [update], [first, null]),
    1: () => outcome(0, [update], [null, first]),
  };
  return judged(orders, both([update], first, first), true);
}

const reportedTime = (name: string): Case =>
  bothAsFirst(acting('PUT /', { [name]: '2020-01-01T00:00:00Z' }), acting('PUT /', { [name]: minutesLater(0) }));

/** The request writes `change` only here, and gets another body. */
function writesOnlyHere(request: string, change: RowChange): Case {
  const writer = { ...ok('miss'), request, writes: [nameOf(change)] };
  return lenient(both([change], { ...ok('hit'), request }), both([change], writer));
}

/** A key is missing, and a later read gets these statuses after the two serial executions and the judged one. */
function laterStatuses(...statuses: [number, number, number]): Case {
  function of(run: number, changes: RowChange[]): Outcome {
    const answer = { ...(statuses[run] === 200 ? ok() : error(statuses[run]!)), request: 'GET /' };
    return { ...both(changes), later: outcome(run, changes, [answer, answer]) };
  }
  return judged({ '01': (run) => of(run, [cached('on')]) }, of(2, []));
}

const flash = { ...row({ data: '{}' }, { data: '{"flash":1}' }), table: 'sessions' };

const cases: Record<RuleName, { needs: Record<string, Case>; mustNotExcuse: Record<string, Case> }> = {
  generated: {
    needs: {
      'a random word': column('link', 'f3a91', 'c07e2', '9bb43'),
      'a random number': column('link', 481_516, 923_427, 108_311),
      'ids from a sequence': twoIds([
        [101, 102],
        [103, 104],
        [105, 106],
        [107, 108],
        [109, 110],
      ]),
    },
    mustNotExcuse: {
      'one id for two rows': twoIds(idPairs(1, 2, 3, 4)),
      'a balance that keeps falling': column('balance', 90, 80, 70),
    },
  },
  id: {
    needs: { 'a short code': column('pin', 4711, 815, 2342) },
    mustNotExcuse: { 'a code that never varies': column('pin', 4711, 4711, 2342) },
  },
  'id-counter': {
    needs: { 'a counter whose value is only returned': incremented('orders:seq') },
    mustNotExcuse: { 'a counter that is read': incremented('orders:seq', true), 'a stock': incremented('seats') },
  },
  coincidence: {
    needs: {
      'values that recur between serial executions': twoIds(idPairs(1, 2, 1, 2)),
      'two values that are equal in one serial execution': stored(
        [{ pin: 12, code: 12 }],
        [{ pin: 47, code: 81 }],
        [{ pin: 35, code: 96 }],
      ),
      'ids without ranges': twoIds(idPairs(1, 2, 3, 4), true),
    },
    mustNotExcuse: { 'values that never recur': twoIds(idPairs(1, 2, 3, 4)) },
  },
  clock: {
    needs: { 'a deadline': column('due', minutesLater(60), minutesLater(61), minutesLater(62)) },
    mustNotExcuse: {
      'an earlier deadline': column('due', minutesLater(60), minutesLater(61), minutesLater(32)),
      'an earlier expiry': expiring(60, 61, 32),
    },
  },
  drift: {
    needs: { 'a token bucket': column('left', 0.8000027298611, 0.8000091924305, 0.8000011111111) },
    mustNotExcuse: { 'a lost token': column('left', 0.8000027298611, 0.8000091924305, 0.9000011111111) },
  },
  duration: {
    needs: { 'a measured time': column('elapsed', 12, 17, 31) },
    mustNotExcuse: { 'a booked time': column('duration', 30, 30, 60) },
  },
  varying: {
    needs: {
      'a later read that is sometimes refused': laterStatuses(200, 429, 503),
      'a random expiry': expiring(60, 77, 32),
      'a count of hits': judged(
        { '01': (run) => both([update], ok({ hits: run })) },
        both([update], ok({ hits: 5 })),
        true,
      ),
    },
    mustNotExcuse: {
      'a later read that fails only here': laterStatuses(200, 200, 503),
      'the field beside it': judged(
        { '01': (run) => both([update], ok({ hits: run, won: false })) },
        both([update], acting('POST /', { hits: 5, won: true })),
        true,
      ),
    },
  },
  'list-order': {
    needs: {
      'in a response': strict(both([], ok(['a', 'b'])), both([], ok(['b', 'a']))),
      'in Redis': strict(
        both([key('k', ['a', 'b'], { type: 'list' })]),
        both([key('k', ['b', 'a'], { type: 'list' })]),
      ),
    },
    mustNotExcuse: {
      'in a row': column('list', ['a', 'b'], ['a', 'b'], ['b', 'a']),
      'other elements': strict(both([], ok(['a', 'b', 'b'])), both([], ok(['b', 'a', 'a']))),
    },
  },
  error: {
    needs: {
      'a refusal without an effect': judged(
        { '01': () => both([update, row({})]), 0: () => outcome(0, [update], [ok(), null]) },
        both([update], error(409)),
      ),
      'a server error after the commit': strict(both([update]), both([update], error(500))),
    },
    mustNotExcuse: {
      'a refusal with an effect': strict(both([update]), both([update], error(409))),
      'a server error halfway': strict(both([update, row({})]), both([update], error(500))),
    },
  },
  fault: {
    needs: {
      'another answer': strict(both([update]), afterFault(both([update], ok('already done')))),
      'a retry that is refused as a duplicate': strict(both([update]), afterFault(both([update], error(409, true)))),
      'a stale key that expires': strict(both([cached('new')]), afterFault(both([cached('old')]))),
    },
    mustNotExcuse: {
      'an acknowledged write that is lost': strict(both([update]), afterFault(both([]))),
      'a stale key that stays': strict(both([key('k', 'new')]), afterFault(both([key('k', 'old')]))),
    },
  },
  'repeated-call': {
    needs: { 'the same idempotency key': calledTwice('a') },
    mustNotExcuse: { 'a new idempotency key': calledTwice('b') },
  },
  response: {
    needs: {
      'a newer view': lenient(both([update], acting('PUT /', 1)), both([update], acting('PUT /', 2))),
      'a second 201 with the same body': bothAsFirst({ ...acting('PUT /'), status: 201 }, acting('PUT /')),
    },
    mustNotExcuse: {
      'a second winner': lenient(both([update], ok('too late')), both([update], acting('POST /use', 'welcome'))),
      'a race that is not lenient': strict(both([update], acting('PUT /', 1)), both([update], acting('PUT /', 2))),
    },
  },
  removal: {
    needs: { 'a second cancellation': removedTwice('POST /tickets/7/cancel') },
    mustNotExcuse: {
      'a second refund': removedTwice('POST /tickets/7/cancel', () => ({ refund: 45 })),
      'a one-time code': removedTwice('POST /codes/7/use'),
    },
  },
  'request-token': {
    needs: {
      'in a form': removedTwice('DELETE /items/7', (run) => `Gone <input name="csrf_token" value="f3a${run}">`),
      'in a field': removedTwice('DELETE /items/7', (run) => ({ requestId: `f3a${run}` })),
      'in a cookie': gainedCookie('XSRF-TOKEN'),
    },
    mustNotExcuse: { 'a voucher': removedTwice('DELETE /items/7', (run) => ({ voucher: `f3a${run}` })) },
  },
  'flash-cookie': {
    needs: { 'a message': gainedCookie('flash') },
    mustNotExcuse: { 'a login': gainedCookie('login') },
  },
  cache: {
    needs: {
      'a missing key': strict(both([cached('new')]), both([])),
      'a read that fills a key': writesOnlyHere('GET /', cached('new')),
      'a stale key that is no longer used': staleKey('kv/other'),
    },
    mustNotExcuse: {
      'a missing key that would stay': strict(both([key('k', 'new')]), both([])),
      'a POST that sets a key': writesOnlyHere('POST /', cached('new')),
      'a stale key that is still used': staleKey('kv/k'),
    },
  },
  'merged-jobs': {
    needs: { 'a debounced job': strict(jobs('aa'), jobs('a')) },
    mustNotExcuse: { 'a lost job': strict(jobs('ab'), jobs('a')), 'a duplicate': strict(jobs('a'), jobs('aa')) },
  },
  'time-of-change': {
    needs: { 'in a row': changedAt('updatedAt', epochMs), 'in a response': reportedTime('updated_at') },
    mustNotExcuse: {
      'another day': changedAt('updatedAt', epochMs + 86_400_000),
      'a deadline in a response': reportedTime('expires_at'),
      'a soft delete': changedAt('deletedAt', epochMs),
    },
  },
  log: {
    needs: { 'a second entry': secondEntry('credit_history') },
    mustNotExcuse: {
      'a table that is read': secondEntry('credit_history', ['db/credit_history']),
      'a ledger': secondEntry('credit_grants'),
    },
  },
  session: {
    needs: {
      'another flash message': otherFlash('sessions', 'page'),
      'a page that removes its flash message': writesOnlyHere('GET /', flash),
    },
    mustNotExcuse: { 'a lasting difference': otherFlash('sessions', 'cart'), 'a cart': otherFlash('carts', 'page') },
  },
  token: {
    needs: { 'a rotated token': overwritten('reset_token') },
    mustNotExcuse: { 'an encrypted balance': overwritten('balance') },
  },
};

describe.each(Object.keys(rules) as RuleName[])('the rule %s', (rule) => {
  const { needs = {}, mustNotExcuse = {} } = cases[rule] ?? {};

  test('has a case that needs it, and one that it must not excuse', () => {
    expect(Object.keys(needs)).not.toEqual([]);
    expect(Object.keys(mustNotExcuse)).not.toEqual([]);
  });

  test.each(Object.entries(needs))('is needed for %s', (_, run) => {
    const { passes, guesses } = run([]);
    expect(passes).toBe(true);
    if (guesses !== undefined && 'names' in rules[rule]) expect(guesses).toContain(rule);
    expect(run([rule]).passes).toBe(false);
  });

  test.each(Object.entries(mustNotExcuse))('does not excuse %s', (_, run) => {
    expect(run([]).passes).toBe(false);
  });
});

test('the manual lists every rule, and marks the guesses and those for lenient races', () => {
  const page = readFileSync(new URL('../../../../../docs/reference/race-rules.md', import.meta.url), 'utf8');
  const section = page.slice(page.indexOf('## Tolerances'), page.indexOf('### Guesses from names'));
  const labels = Object.entries(rules).map(
    ([name, rule]) => `\`${name}\`${'names' in rule ? '*' : ''}${'needsLenient' in rule ? ', lenient' : ''}`,
  );
  expect(section.match(/(?<=^\| )`[^|]+(?= \|)/gm)).toEqual(labels);
});

test('a guess is not reported if the verdict is the same without it', () => {
  const of: Run = (run) => both([update], ok({ took: 10 + run }));
  expect(judged({ '01': of }, of(2))([])).toEqual({ passes: true, guesses: ['duration'] });
  expect(judged({ '01': of }, of(2), true)([])).toEqual({ passes: true, guesses: [] });
});
