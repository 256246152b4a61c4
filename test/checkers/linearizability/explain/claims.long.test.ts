import { expect, test } from 'vitest';
import type { Value } from '../../../../checkers/history/operation.ts';
import { checkLinearizability } from '../../../../checkers/linearizability/linearizability.ts';
import { models } from '../../../../checkers/models/models.ts';
import { sweep } from '../../sweep.ts';
import { generated } from '../generated.ts';
import { objects } from '../objects.ts';
import { Random } from '../random.ts';
import { type Call, inOrder, record } from '../recording.ts';
import { knownBy } from './known-by.ts';
import { endsOf, everyOrder } from './orders.ts';

const perModel = sweep(200);

/** One violation, with the lookups needed to verify its explanation. */
interface Case {
  /** The calls on the object that had started when the unexplained one returned, with their final outcomes. */
  readonly known: readonly Call[];
  readonly all: readonly Call[];
  /** The unexplained call. */
  readonly finder: Call;
  /** The call whose event has this index. */
  at(index: string): Call;
  /** The state in which orders end, and whether some order explains such calls. */
  ends(calls: readonly Call[], from?: Value): Set<string>;
  readonly explanation: ReturnType<typeof explanationsOf>[number]['explanation'];
  orders(visit: (order: readonly Call[], states: readonly Value[]) => void): void;
}

const made = ({ f, input, result, outcome }: Call): Value | undefined => {
  if (f === 'write') return input;
  const [from, to] = f === 'cas' ? (input as [Value, Value]) : [null, null];
  return f !== 'cas' || from === to || (outcome === 'ok' && result === false) ? undefined : to;
};
const writes = (value: string) => (call: Call) => call.outcome !== 'failed' && JSON.stringify(made(call)) === value;
const found = ({ f, input, output }: Call) => JSON.stringify(f === 'cas' ? (input as Value[])[0] : output);
const others = (calls: readonly Call[], ...except: readonly Call[]) =>
  calls.filter(({ invokedAt }) => except.every((call) => call.invokedAt !== invokedAt));

/** The record shows that the call changed nothing, although it might have while it was pending. */
const isIneffective = ({ f, outcome, result, output }: Call): boolean =>
  outcome === 'failed' || (outcome === 'ok' && (result === false || (f === 'dequeue' && output === null)));

const op = String.raw`(?:(?!\(index)[^.])+ \(index (\d+)\)`;
const sentence = (text: string) => new RegExp(`^${text.replaceAll('OP', op).replaceAll('VALUE', '(\\S+)')}\\.$`);

/** Every sentence that an explanation of a register may contain, with a check of its truth. */
const claims: readonly [RegExp, (example: Case, ...text: string[]) => boolean][] = [
  [
    sentence('Unwritten value: OP found VALUE, but nothing had written it by then'),
    ({ at, known }, a, value) => found(at(a!)) === value && !others(known, at(a!)).some(writes(value!)),
  ],
  [
    sentence('OP began only later'),
    ({ at, explanation, all }, a) => at(a!).invokedAt > inOrder(all)[explanation.unexplained]!.returnedAt,
  ],
  [
    sentence(
      'Stale (read|compare-and-set): OP found VALUE, which had (?:already been replaced|been replaced in every order that explains the rest)',
    ),
    ({ at, known, explanation }, kind, a, value) =>
      at(a!).f === (kind === 'read' ? 'read' : 'cas') &&
      found(at(a!)) === value &&
      (value === 'null' || others(known, at(a!)).some(writes(value!))) &&
      !explanation.states.includes(value!),
  ],
  [
    sentence('It is the initial value, and nothing had written it since'),
    ({ known, finder }) => found(finder) === 'null' && !others(known, finder).some(writes('null')),
  ],
  [
    sentence('Only OP had written it by then'),
    ({ at, known, finder }, a) =>
      writes(found(finder))(at(a!)) && !others(known, finder, at(a!)).some(writes(found(finder))),
  ],
  [
    sentence('Only OP can explain the earlier OP, since it followed OP'),
    ({ at, known, finder, ends }, writer, seen, after) =>
      at(after!).returnedAt < at(seen!).invokedAt &&
      found(at(seen!)) === found(finder) &&
      ends(others(knownBy(known, at(seen!).returnedAt, true), at(writer!))).size === 0,
  ],
  [
    sentence('Only OP can explain the earlier OP'),
    ({ at, known, finder }, writer, seen) =>
      found(at(seen!)) === found(finder) &&
      others(known, at(writer!), finder)
        .filter(writes(found(finder)))
        .every(({ invokedAt }) => invokedAt > at(seen!).returnedAt),
  ],
  [
    sentence('OP and every other writer of VALUE had returned before OP began, and OP returned before OP began'),
    ({ at, known, finder }, seen, value, b, c, d) =>
      at(seen!).returnedAt < at(b!).invokedAt &&
      others(known, finder).filter((call) => writes(value!)(call) && call.returnedAt > at(b!).invokedAt).length === 1 &&
      b === c &&
      at(c!).returnedAt < at(d!).invokedAt,
  ],
  [
    sentence('OP cannot have restored VALUE: it needs VALUE, which the register cannot have held after OP'),
    ({ at, orders }, a, value, needed, by) => {
      let isHeld = false;
      orders((order, states) => {
        const place = order.findIndex(({ invokedAt }) => invokedAt === at(by!).invokedAt);
        isHeld ||= states.slice(place + 1).some((state) => JSON.stringify(state) === needed);
      });
      return writes(value!)(at(a!)) && found(at(a!)) === needed && !isHeld;
    },
  ],
  [
    sentence('Nothing else could have restored VALUE'),
    ({ at, known, finder, explanation }, value) => {
      const by = at(/ cannot have held after .+? \(index (\d+)\)/.exec(explanation.paragraph)![1]!);
      const late = others(known, finder).filter((call) => writes(value!)(call) && call.returnedAt > by.invokedAt);
      return late.length === explanation.paragraph.split('cannot have restored').length - 1;
    },
  ],
  [
    sentence('These ran one after another: (.+)'),
    ({ at }, text) => {
      const calls = [...text!.matchAll(/\(index (\d+)\)/g)].map(([, index]) => at(index!));
      return calls.slice(1).every(({ invokedAt }, i) => calls[i]!.returnedAt < invokedAt);
    },
  ],
  [sentence('OP returned before OP began'), ({ at }, a, b) => at(a!).returnedAt < at(b!).invokedAt],
  [
    sentence('OP returned before OP began, and OP returned before OP began'),
    ({ at }, a, b, c, d) => at(a!).returnedAt < at(b!).invokedAt && b === c && at(c!).returnedAt < at(d!).invokedAt,
  ],
  [
    sentence('OP had also found it, and returned before OP began, and OP returned before OP began'),
    ({ at }, a, b, c, d) =>
      found(at(a!)) === found(at(d!)) &&
      at(a!).returnedAt < at(b!).invokedAt &&
      b === c &&
      at(c!).returnedAt < at(d!).invokedAt,
  ],
  [
    sentence(
      'Every operation that had written VALUE by then had returned before OP began, and OP returned before OP began',
    ),
    ({ at, known }, value, b, c, d) => {
      const writers = others(known, at(d!)).filter(writes(value!));
      const over = writers.length > 0 && writers.every(({ returnedAt }) => returnedAt < at(b!).invokedAt);
      return over && b === c && at(c!).returnedAt < at(d!).invokedAt;
    },
  ],
  [
    // earliest.long.test.ts verifies that the history was legal before this point.
    sentence('OP would explain that with a different result'),
    ({ at, explanation, all }, a) =>
      at(a!).outcome === 'ok' && explanation.involved.some((own) => inOrder(all)[own] === at(a!)),
  ],
  [
    sentence('Alternatively, (.+) (?:was|were) reported as failed but took effect'),
    ({ known, at, ends }, text) => {
      const failed = [...text!.matchAll(/\(index (\d+)\)/g)].map(([, index]) => at(index!).invokedAt);
      const happened = known.map((call): Call => {
        if (!failed.includes(call.invokedAt)) return call;
        return { ...call, outcome: 'unknown', returnedAt: Number.POSITIVE_INFINITY };
      });
      return failed.length > 0 && ends(happened).size > 0;
    },
  ],
  [
    sentence(
      'If VALUE means "no value", record null instead, or make it the initial value \\(faultline check [^)]+\\)',
    ),
    ({ known }, value) => value === '0' && !known.some(writes(value)),
  ],
  [
    sentence('It begins with OP, which left the state VALUE'),
    ({ at, orders }, a, value) => {
      const after = new Set<string>();
      orders((order, states) => {
        const place = order.findIndex(({ invokedAt }) => invokedAt === at(a!).invokedAt);
        after.add(JSON.stringify(states[place + 1]));
      });
      return after.size === 1 && after.has(value!);
    },
  ],
  [
    sentence('It begins with OP'),
    ({ at, explanation }, a) => JSON.stringify(at(a!).output) === explanation.shrunk!.begins,
  ],
  [
    sentence('OP began first'),
    ({ at, explanation, all }, a) => {
      return explanation.shrunk!.core.every((own) => inOrder(all)[own]!.invokedAt >= at(a!).invokedAt);
    },
  ],
  [
    sentence('OP began after (?:it|they) had returned'),
    ({ at, explanation, all }, a) =>
      explanation
        .shrunk!.core.map((own) => inOrder(all)[own]!)
        .every(({ invokedAt, returnedAt }) => invokedAt >= at(a!).invokedAt || returnedAt < at(a!).invokedAt),
  ],
  [
    sentence('OP began (?:after (.+) had returned, )?while (.+) (?:was|were) still pending'),
    ({ at }, a, returned = '', text) =>
      [...returned.matchAll(/\(index (\d+)\)/g)].every(([, index]) => at(index!).returnedAt < at(a!).invokedAt) &&
      [...text!.matchAll(/\(index (\d+)\)/g)].every(
        ([, index]) => at(index!).invokedAt < at(a!).invokedAt && at(index!).returnedAt > at(a!).invokedAt,
      ),
  ],
  [
    sentence('(?:No order of these allows OP|OP is impossible): (.+)'),
    ({ at, explanation, all, ends }, allowed, alone, text) => {
      const a = allowed ?? alone;
      const { core, maybe, begins } = explanation.shrunk!;
      const endsWith = (optional: readonly number[]) => {
        const weaker = optional.map((own): Call => {
          return { ...inOrder(all)[own]!, outcome: 'unknown', returnedAt: Number.POSITIVE_INFINITY };
        });
        const shown = [...core.map((own) => inOrder(all)[own]!), ...weaker].filter((call) => call !== at(a!));
        return ends(shown, JSON.parse(begins) as Value);
      };
      const states = endsWith(maybe.filter((own) => !isIneffective(inOrder(all)[own]!)));
      if (states.size > 0) return sameSet(states, statesIn(text!));
      // Some client observed the effect of an ineffective call.
      return statesIn(text!).every((state) => endsWith(maybe).has(state));
    },
  ],
  [
    sentence('OP is impossible'),
    ({ at, explanation, all }, a) => explanation.shrunk!.core.every((own) => inOrder(all)[own] === at(a!)),
  ],
  // The test below compares these states with those of every order.
  [
    sentence('In the whole history, (.+)'),
    ({ explanation }, text) => sameSet(new Set(explanation.states), statesIn(text!)),
  ],
  [
    sentence('No order of these explains the results'),
    ({ explanation, all, ends }) => ends(explanation.shrunk!.core.map((own) => inOrder(all)[own]!)).size === 0,
  ],
  [
    sentence('(The|One) source of VALUE is OP, an acknowledged (?:write|swap of VALUE for \\2)'),
    ({ at, known }, article, value, a, replaced) =>
      at(a!).outcome === 'ok' &&
      writes(value!)(at(a!)) &&
      (replaced === undefined ? at(a!).f === 'write' : found(at(a!)) === replaced) &&
      (article === 'One' || !others(known, at(a!)).some(writes(value!))),
  ],
  [
    sentence(
      'The other (?:(\\d+) operations|operation) cannot explain it either, (in any order|whether (?:it|they) took effect or not)',
    ),
    ({ explanation: { shrunk, sources }, all }, count, condition) => {
      const rest = shrunk!.maybe.filter((own) => !sources?.includes(own));
      const hasAcknowledged = rest.some((own) => inOrder(all)[own]!.outcome === 'ok');
      return rest.length === Number(count ?? 1) && hasAcknowledged === (condition === 'in any order');
    },
  ],
];

const statesIn = (text: string): string[] =>
  [...text.matchAll(/in the state (.+?), it|(?: was| at) ([^ ;]+)(?:;|$)/g)].flatMap(
    ([, some, value]) => some?.split(' or ') ?? [value!],
  );

const sameSet = (a: ReadonlySet<string>, b: readonly string[]): boolean =>
  a.size === new Set(b).size && b.every((item) => a.has(item));

function explanationsOf(model: string, calls: readonly Call[], searchOnly: boolean) {
  const { perKey } = checkLinearizability(models.get(model)!, record(calls, false), { searchOnly });
  return perKey.filter((key) => key.kind === 'violation');
}

/**
 * Calls with random results on one register with two values. The values recur, from several writers, some of which
 * failed or timed out. Every third history has a long, uneventful prefix.
 */
function randomCalls(seed: number, withExchanges: boolean): Call[] {
  const random = new Random(seed);
  const past = Array.from({ length: seed % 3 === 0 ? 50 : 0 }, (_, i): Call => {
    const common = { outcome: 'ok', invokedAt: i - 100, returnedAt: i - 99.5 } as const;
    const value = (i >> 1) % 2;
    return i % 2 === 0 ? { f: 'write', input: value, ...common } : { f: 'read', output: value, ...common };
  });
  const calls = Array.from({ length: 4 + random.below(4) }, (): Call => {
    const invokedAt = random.fraction() * 10;
    const outcome = random.pick(['ok', 'ok', 'ok', 'ok', 'unknown', 'failed'] as const);
    const returnedAt = outcome === 'unknown' ? Number.POSITIVE_INFINITY : invokedAt + random.fraction() * 4;
    const common = { outcome, invokedAt, returnedAt };
    const value = random.below(2);
    const other = random.below(2);
    if (withExchanges && random.chance(0.3)) {
      return {
        f: 'cas',
        input: [value, other],
        ...common,
        ...(outcome === 'ok' ? { result: random.chance(0.7) } : {}),
      };
    }
    if (random.chance(0.4)) return { f: 'write', input: value, ...common };
    return { f: 'read', ...common, ...(outcome === 'ok' ? { output: value } : {}) };
  });
  return [...past, ...calls];
}

test.each(['register', 'cas-register', 'counter', 'fifo-queue'])('every sentence about a %s is true', (name) => {
  const object = objects.find(({ model }) => model === name)!;
  const said = new Map(claims.map(([pattern]) => [pattern, 0]));
  for (let seed = 1; seed <= perModel; seed++) {
    const isCell = name.endsWith('register');
    const calls = seed % 2 === 0 || !isCell ? generated(object, seed, 7) : randomCalls(seed, name === 'cas-register');
    const history = record(calls, false);
    for (const { key, explanation } of explanationsOf(name, calls, seed % 4 < 2)) {
      const all = inOrder(calls);
      const last = all[explanation.unexplained]!;
      const moment = all[explanation.operation]!.returnedAt;
      const own = calls.filter((call) => JSON.stringify(call.key) === JSON.stringify(key));
      const known = knownBy(own, moment, true).filter(({ invokedAt }) => invokedAt < last.returnedAt);
      const ends = (some: readonly Call[], from = object.fresh) => endsOf(object, some, from);
      const at = (index: string) => all[all.findIndex((_, i) => history.index(i) === Number(index))]!;
      // An ineffective call counts only if the order that explains the earlier results needs it.
      const needed = explanation.prefix?.map((op) => all[op]) ?? [];
      const effective = own.filter(
        (call) => call.returnedAt <= last.returnedAt || !isIneffective(call) || needed.includes(call),
      );
      const before = knownBy(effective, last.returnedAt, false).filter(({ invokedAt }) => invokedAt !== last.invokedAt);
      const orders: Case['orders'] = (visit) => everyOrder(object, before, object.fresh, visit);
      const context = `seed ${seed}: ${JSON.stringify(all)}\n${JSON.stringify(explanation)}`;
      if (explanation.operation === explanation.unexplained && explanation.states.length > 0) {
        // At most eight are listed.
        const possible = ends(before);
        const right =
          possible.size > 8
            ? explanation.states.every((state) => possible.has(state))
            : sameSet(possible, explanation.states);
        if (!right) throw new Error(`the listed states are wrong; ${context}`);
      }
      if (name === 'counter' && explanation.states.length > 0 && ends(before).size <= 8) {
        const listed = [...explanation.paragraph.matchAll(/counter was (-?\d+)|added -?\d+ to (-?\d+)/g)];
        if (!listed.every(([, read, added]) => ends(before).has(read ?? added!))) {
          throw new Error(`a state is impossible; ${context}`);
        }
      }
      for (const text of explanation.paragraph.split(/(?<=\.) (?=[A-Z])/)) {
        const claim = claims.find(([pattern]) => pattern.test(text));
        if (claim === undefined) throw new Error(`no claim matches "${text}"; ${context}`);
        const [, ...groups] = claim[0].exec(text)!;
        if (!claim[1]({ known, all: calls, finder: last, at, ends, explanation, orders }, ...groups)) {
          throw new Error(`"${text}" is wrong; ${context}`);
        }
        said.set(claim[0], said.get(claim[0])! + 1);
      }
    }
  }
  if (process.env.FAULTLINE_SWEEP) console.log(name, said);
  expect([...said.values()].filter((count) => count > 0).length).toBeGreaterThan(4);
});
