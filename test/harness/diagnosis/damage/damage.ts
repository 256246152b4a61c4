/** Random damage to the responses in a history, as a system with an unforeseen bug would cause it. */
import type { HistoryEvent, Value } from '../../../../checkers/history/operation.ts';
import { isList } from '../../../../checkers/history/tables/values.ts';
import { invariantProcess } from '../../../../checkers/properties/applications/invariants.ts';
import { integer, pick, type Random } from '../../../../harness/support/random.ts';

type Events = readonly HistoryEvent[];

const oddValues: readonly Value[] = [
  ...[null, true, false, 0, -1, 0.5, 999_999, 2 ** 53, -1e300, '', 'ghost', '__proto__', 'two\nlines'],
  ...[[], [0], [null], [[]], [[0, 0]], {}, { ghost: 1 }, { toString: null }],
];

const partsOf = (value: Value): Value[] =>
  typeof value === 'object' && value !== null ? [value, ...Object.values(value).flatMap(partsOf)] : [value];

/** `others` are the parts of other responses, which are more plausible than an invented value. */
function damagedValue(value: Value, others: readonly Value[], random: Random): Value {
  const invented = (): Value => pick(random, random() < 0.5 ? oddValues : others);
  if (random() < 0.15) return pick(random, [invented(), JSON.stringify(value), [value], { value }]);
  if (isList(value)) {
    const at = integer(random, 0, value.length);
    const item = value[at];
    if (item === undefined) return [invented()];
    if (random() < 0.5) return value.with(at, damagedValue(item, others, random));
    return pick(random, [
      value.toSpliced(at, 1),
      value.slice(0, at),
      value.slice(at + 1),
      value.toSpliced(at, 0, item),
      value.toSpliced(at, 0, invented()),
      [...value, damagedValue(item, others, random)],
      [...value, ...value],
      value.toReversed(),
    ]);
  }
  if (typeof value === 'object' && value !== null) {
    const fields = Object.entries(value);
    if (fields.length === 0) return { ghost: invented() };
    const [name, field] = pick(random, fields);
    if (random() < 0.75) return { ...value, [name]: damagedValue(field, others, random) };
    return pick(random, [Object.fromEntries(fields.filter(([other]) => other !== name)), { ...value, ghost: field }]);
  }
  if (typeof value === 'boolean') return !value;
  if (typeof value === 'number' && random() < 0.5) return pick(random, [value + 1, value - 1, -value, 2 * value]);
  const alike = others.filter((other) => typeof other === typeof value && other !== value);
  return alike.length > 0 && random() < 0.7 ? pick(random, alike) : invented();
}

/** Keeps the shape and the names of a response, because checkers skip a malformed one. */
function plausibleValue(value: Value, others: readonly Value[], random: Random): Value {
  const numbers = others.filter((other) => typeof other === 'number');
  const number = numbers.length > 0 && random() < 0.7 ? pick(random, numbers) : integer(random, 0, 50);
  if (value === null) return pick(random, [number, [number]]);
  if (typeof value === 'number') return pick(random, [number, number, value + 1, value - 1, null]);
  if (typeof value !== 'object') return typeof value === 'boolean' ? !value : value;
  if (!isList(value)) {
    const fields = Object.entries(value);
    const [name, field] = fields.length === 0 ? ['ghost', number] : pick(random, fields);
    return { ...value, [name]: plausibleValue(field, others, random) };
  }
  // A list that starts with a name is a record, such as a step of a transaction.
  const isRecord = typeof value[0] === 'string' && value.length <= 3;
  const at = isRecord ? value.length - 1 : integer(random, 0, value.length);
  const item = value[at];
  if (item === undefined) return [number];
  if (isRecord || random() < (isList(item) ? 0.8 : 0.3)) return value.with(at, plausibleValue(item, others, random));
  return pick(random, [value.toSpliced(at, 1), value.slice(0, at), [...value, item], value.toReversed()]);
}

type Change = typeof damagedValue;

/** Changes one response. `peers` are the responses to operations of the same name. */
function damagedEvent(event: HistoryEvent, peers: Events, change: Change, random: Random): HistoryEvent {
  const field = random() < (event.result === undefined ? 0.05 : 0.8) ? 'result' : 'value';
  const { [field]: value = null, ...without } = event;
  const peer = pick(random, peers)[field] ?? null;
  const dice = random();
  const { error: _, ...completion } = event;
  if (event.type !== 'ok')
    return dice < 0.5 ? { ...event, type: 'fail' } : { ...completion, type: 'ok', [field]: peer };
  if (dice < 0.1) return { ...event, type: pick(random, ['fail', 'info'] as const), error: 'refused' };
  if (dice < 0.15) return without;
  if (dice < 0.3) return { ...event, [field]: peer };
  return { ...event, [field]: change(value, partsOf(peer), random) };
}

/** The harness writes the evaluation of an invariant, but its rows come from the system. */
function violatedEvaluation(event: HistoryEvent, responses: Events, random: Random): HistoryEvent {
  const parts = partsOf(pick(random, responses).result ?? null);
  const rows = Array.from({ length: integer(random, 0, 4) }, () => damagedValue(pick(random, parts), parts, random));
  return { ...event, value: { outcome: 'violated', rows, count: rows.length } };
}

/** A bug may show once, in one period, on one key or node, or always. */
function targetsAmong(peers: Events, random: Random): Events {
  const one = pick(random, peers);
  const ofKey = peers.filter(({ key }) => key === one.key);
  return pick(random, [
    [one],
    [one],
    [one],
    ofKey.slice(0, 1),
    ofKey.slice(-1),
    ofKey.filter(({ index }) => index <= one.index),
    ofKey.filter(({ index }) => index >= one.index),
    peers.filter(({ node }) => node === one.node),
    peers.filter(({ phase }) => phase === one.phase),
  ]);
}

/** `newRandom` must return the same sequence for the same label. */
export function damaged(events: Events, newRandom: (label: string) => Random): Events {
  const random = newRandom('damage');
  const responses = events.filter(({ process, type }) => typeof process === 'number' && type !== 'invoke');
  const byName = [...Map.groupBy(responses, ({ f }) => f).values()];
  const change = pick(random, [damagedValue, plausibleValue]);
  const changed = new Map<HistoryEvent, HistoryEvent>();
  for (let left = pick(random, [1, 1, 2, 4]); left > 0; left--) {
    const peers = pick(random, byName);
    // The same choices for each response repeat one mistake, such as an element that is always added.
    const isSystematic = random() < 0.6;
    for (const event of targetsAmong(peers, random))
      changed.set(event, damagedEvent(event, peers, change, isSystematic ? newRandom(`mistake ${left}`) : random));
  }
  const evaluations = events.filter(({ process }) => process === invariantProcess);
  if (evaluations.length > 0) {
    const event = pick(random, evaluations);
    changed.set(event, violatedEvaluation(event, responses, random));
  }
  return withNewProcesses(events.map((event) => changed.get(event) ?? event));
}

/** After an unknown outcome, a client must continue as a new process. */
function withNewProcesses(events: Events): Events {
  const current = new Map<number, number>();
  return events.map((event) => {
    if (typeof event.process !== 'number') return event;
    const process = current.get(event.process) ?? event.process;
    if (event.type === 'info') current.set(event.process, process + 10_000);
    return { ...event, process };
  });
}
