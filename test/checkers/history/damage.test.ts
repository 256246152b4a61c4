import { describe, expect, test } from 'vitest';
import { readHistory } from '../../../checkers/history/format.ts';
import type { Value } from '../../../checkers/history/operation.ts';
import { formatProblem } from '../../../checkers/history/problem.ts';
import { checkLinearizability } from '../../../checkers/linearizability/linearizability.ts';
import { kv } from '../../../checkers/models/kv.ts';
import { Random } from '../linearizability/random.ts';
import { sweep } from '../sweep.ts';

function outcomeOf(text: string): { verdict: string; messages: string } {
  const read = readHistory(text);
  if (read.kind === 'malformed') return { verdict: 'error', messages: read.problems.map(formatProblem).join('\n') };
  expect(read.history.warnings ?? []).toEqual(read.warnings);
  return {
    verdict: checkLinearizability(kv, read.history, { explain: 0 }).verdict.kind,
    messages: read.warnings.map(formatProblem).join('\n'),
  };
}

const quiet = (verdict: string) => ({ verdict, messages: '' });
const naming = (verdict: string, text: string) => ({ verdict, messages: expect.stringContaining(text) });

describe('one damaged field', () => {
  type Event = Record<string, Value>;

  /** Correct sequential operations on two keys, and then one whose response is stale. */
  function violating(random: Random): Event[] {
    const keys: Value[] = random.pick([
      ['a', 'b'],
      [1, 2],
    ]);
    const key = keys[0]!;
    const other = keys[1]!;
    const calls: [f: string, key: Value, argument: Value, ok: Event][] = [['read', other, null, { value: null }]];
    const writes = 1 + random.below(3);
    for (let value = 1; value <= writes; value++) calls.push(['write', key, value, { value, result: true }]);
    calls.push(
      random.pick<(typeof calls)[number]>([
        ['read', key, null, { value: writes === 1 ? null : writes - 1 }],
        ['read', key, null, { value: null }],
        ['cas', key, [writes, 9], { value: [writes, 9], result: false }],
      ]),
    );
    const repeatsKey = random.chance(0.5);
    return calls
      .flatMap(([f, key, value, ok], process): Event[] => [
        { process, type: 'invoke', f, key, value },
        { process, type: 'ok', f, ...(repeatsKey ? { key } : {}), ...ok },
      ])
      .map((event, index) => ({ index, time: 10 * index, ...event }));
  }

  const cell = (value: Value | undefined): string => {
    if (value === undefined || value === null) return '';
    return typeof value === 'string' && /^[a-z]+$/.test(value)
      ? value
      : `"${JSON.stringify(value).replaceAll('"', '""')}"`;
  };
  const edn = (event: Event) =>
    Object.entries(event).map(([name, value]) => `:${name} ${JSON.stringify(value).replaceAll('null', 'nil')}`);
  const formats: Record<string, (events: Event[]) => string[]> = {
    jsonl: (events) => events.map((event) => JSON.stringify(event)),
    edn: (events) => events.map((event) => `{${edn(event).join(', ')}}`),
    csv(events) {
      const names = [...new Set(events.flatMap(Object.keys))];
      return [names.join(), ...events.map((event) => names.map((name) => cell(event[name])).join())];
    },
  };

  function misspelled(name: string, random: Random): string {
    const at = random.below(name.length);
    const head = name.slice(0, at);
    const letter = name[at]!;
    const tail = name.slice(at + 1);
    return random.pick([`${head}q${tail}`, `${head}${letter}${letter}${tail}`, `${name}s`]);
  }

  /** A read whose value becomes null is another valid history, so values are not damaged that way. */
  const retyped = (name: string, value: Value, random: Random): Value =>
    random.pick<Value>([
      typeof value === 'string' ? 7 : JSON.stringify(value),
      [value],
      ...(name === 'value' ? [] : [null, { [name]: value }]),
    ]);

  test.each(Object.keys(formats))('never turns a violation in %s into a quiet pass', (format) => {
    const outcome = (events: Event[]) => outcomeOf(`${formats[format]!(events).join('\n')}\n`);
    let passes = 0;
    for (let seed = 1; seed <= sweep(300); seed++) {
      const random = new Random(seed);
      const events = violating(random);
      if (seed <= 20) expect(outcome(events)).toEqual(quiet('violation'));
      const at = events.length - 1 - random.below(4);
      const name = random.pick(Object.keys(events[at]!));
      const { [name]: value, ...rest } = events[at]!;
      const damage = random.chance(0.5)
        ? { [misspelled(name, random)]: value! }
        : { [name]: retyped(name, value!, random) };
      const { verdict, messages } = outcome(events.with(at, { ...rest, ...damage }));
      if (verdict !== 'pass') continue;
      passes++;
      expect(messages, `seed ${seed}: ${JSON.stringify([events[at], damage])}`).not.toBe('');
    }
    expect(passes).toBeGreaterThan(5);
  });
});

describe('a placeholder in a table', () => {
  const spellings = ['<nil>', '(nil)', 'NA', 'N/A', '#N/A', 'NaN', 'undefined', 'none', '-'];
  const table = (...rows: string[]) => ['client,op,key,value,result,error,start,end', ...rows, ''].join('\n');

  test('for "no error" or "no result" does not hide a stale read', () => {
    for (const none of [...spellings, '0', 'false', 'OK', 'no error']) {
      const result = spellings.includes(none) ? none : '';
      const rows = [`0,write,k,5,${result},${none},1,2`, `0,write,k,6,${result},${none},3,4`];
      expect(outcomeOf(table(...rows, `1,read,k,5,${result},${none},5,6`)), none).toEqual(quiet('violation'));
    }
  });

  test('that is read is null, unless it is written', () => {
    for (const none of spellings) {
      const read = `1,read,k,${none},,,3,4`;
      const write = '0,write,k,5,,,1,2';
      expect(outcomeOf(table(read))).toEqual(naming('pass', `${JSON.stringify(none)} is read as null`));
      expect(outcomeOf(table(read, write)).verdict).toBe('violation');
      expect(outcomeOf(table(read, `0,write,k,${none},,,1,2`))).toEqual(quiet('pass'));
      expect(outcomeOf(table(read, `0,write,k,${none},,,5,6`))).toEqual(quiet('violation'));
      expect(outcomeOf(`process,type,f,value\n0,invoke,read,${none}\n0,ok,read,${none}\n`).verdict).toBe('pass');
    }
  });

  test('for an end is an unknown outcome', () => {
    expect(outcomeOf(table('0,write,k,5,,,1,NA', '1,read,k,,,,3,4', '1,read,k,5,,,5,6'))).toEqual(quiet('pass'));
  });

  test.each([
    [table('0,write,k,5,,fine,1,2', '1,read,k,,,,3,4'), 'pass', 'error is "fine"'],
    [table('0,write,k,nil,,,1,2', '1,read,k,,,,3,4'), 'pass', 'the written "nil" is read as null'],
    [table('0,write,k,5,,,1,2', '1,read,-,,,,3,4'), 'pass', 'key is "-"'],
    [table('1,read,k,,true,,1,2', '0,write,k,5,true,,3,4'), 'pass', 'true is read as null'],
    [table('0,write,k,5,true,,1,2', '0,cas,k,"[5,6]",NA,,3,4'), 'pass', 'the cas has no result'],
    [table('0,write,k,,,,1,2', '1,read,k,,,,3,4'), 'pass', 'the update has an empty value'],
    ['f,value,final,start,end\nread,,maybe,1,2\n', 'error', 'final is "maybe"'],
    ['f,kye,value,start,end\nread,k,,1,2\n', 'pass', 'if that means key'],
  ])('in %j is reported', (text, verdict, message) => {
    expect(outcomeOf(text)).toEqual(naming(verdict, message));
  });
});

test.each([
  ['start,end_ms', 1, 'error', '"end_ms" has a unit, but "start" has none'],
  ['start_us,end', 1, 'error', '"start_us" has a unit, but "end" has none'],
  ['start_ms,end_us', 1000, 'violation', 'have different units'],
  ['start,end', 1000, 'pass', 'the same unit'],
])('the time columns %s, with ends times %i, give a %s', (names, factor, verdict, message) => {
  const text = `f,value,${names}\nwrite,5,1,${2 * factor}\nread,,3,${4 * factor}\n`;
  expect(outcomeOf(text)).toEqual(naming(verdict, message));
});

describe("Porcupine's operations", () => {
  const history = (written: object, read: object = { Output: { Value: null } }) =>
    JSON.stringify([
      { ClientId: 0, Input: { Op: 'write', Value: 5 }, Call: 1, Return: 2, ...written },
      { ClientId: 1, Input: { Op: 'read' }, Call: 3, Return: 4, ...read },
    ]);

  test.each([{ Error: '<nil>' }, { Error: 'none' }, { Status: 'N/A' }, 0, '', 'OK'])('%j is a success', (Output) => {
    expect(outcomeOf(history({ Output }))).toEqual(quiet('violation'));
  });

  test.each([
    [history({ Output: { Error: 'fine' } }), 'pass', 'the Error "fine"'],
    [history({ Output: false }), 'pass', 'no write returns true'],
    [history({ Output: { Status: false } }), 'pass', 'the status false'],
    [history({ Output: { Sucess: false } }), 'undecided', 'if it means success'],
    [history({ Output: { Ok: 'false' } }), 'error', 'expected true or false'],
    [history({}, { Ouput: 7 }), 'undecided', 'the field "ouput"'],
  ])('%s is reported', (text, verdict, message) => {
    expect(outcomeOf(text)).toEqual(naming(verdict, message));
  });
});

describe("Jepsen's files", () => {
  test.each(['1 :okk :read nil', '1 :ok read nil', 'one :ok :read nil'])('the line %j is reported', (line) => {
    const text = `0 :invoke :write 5\n0 :ok :write 5\n1 :invoke :read nil\n${line}\n`;
    expect(outcomeOf(text).messages).toContain(`"${line}" is not an operation`);
  });

  const completed = (fields: string) => `{:process 0 :type :invoke :f :read}\n{:process 0 :f :read ${fields}}\n`;

  test('a text for null stays a value, and is reported', () => {
    expect(outcomeOf(completed(':type :ok :value "<nil>"'))).toEqual(naming('violation', 'which nothing writes'));
  });

  test('ordinary extra fields are quiet', () => {
    const fault = '{:process :nemesis :type :info :f :bump :clock-offsets {"n1" 0.5}}\n';
    expect(outcomeOf(completed(':type :info :error "lost" :exception {:via []}') + fault).messages).toBe('');
  });

  test.each([
    [':final? "yes"', 'expected true or false'],
    [':error :timeout', 'is ok, but has the error "timeout"'],
  ])('%s on an ok is reported', (fields, message) => {
    expect(outcomeOf(completed(`:type :ok :value nil ${fields}`))).toEqual(naming('pass', message));
  });
});
