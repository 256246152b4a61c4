import type { HistoryEvent, Value } from '../../../../checkers/history/operation.ts';
import { kafka, maelstromKafka } from '../../../../checkers/properties/queues/kafka.ts';
import type { Random } from '../../linearizability/random.ts';
import type { Simulator } from './simulator.ts';

type Step = ['send', number, number] | ['poll'];

/** A slot of a log. Markers have no element, and the records of a transaction share its state. */
interface Slot {
  element?: number;
  readonly transaction: { state: 'open' | 'committed' | 'aborted' };
}

interface Client {
  process: number;
  isSubscribed: boolean;
  positions: Map<number, number>;
}

const keys = [0, 1];

/** A transactional broker with read_committed consumers. Each `yield` lets the other clients run. */
class Broker {
  readonly events: HistoryEvent[] = [];
  readonly acknowledged: { readonly key: number; readonly slot: Slot }[] = [];
  readonly logs: Slot[][] = keys.map(() => []);
  /** A defect of polling, until it has occurred. */
  defect: 'skips' | 'rewinds' | undefined;
  private readonly random: Random;
  private elements = 0;

  constructor(random: Random) {
    this.random = random;
  }

  *work(client: Client): Generator<void> {
    const { random } = this;
    for (let count = 4 + random.below(8); count > 0; count--) {
      if (random.chance(0.05)) this.crash(client);
      if (client.positions.size === 0 || random.chance(0.1))
        this.assign(client, random.pick(['assign', 'assign', 'subscribe']), random.chance(0.3));
      const steps = Array.from(
        { length: 1 + random.below(3) },
        (): Step => (random.chance(0.5) ? ['poll'] : ['send', random.pick(keys), this.elements++]),
      );
      yield* this.transact(client, steps, random.pick(['ok', 'ok', 'ok', 'ok', 'ok', 'fail', 'info']));
    }
  }

  /** Jepsen's final polls. */
  readAll(client: Client): void {
    this.crash(client);
    this.assign(client, 'assign', true);
    while (keys.some((key) => client.positions.get(key)! < this.logs[key]!.length))
      Array.from(this.transact(client, [['poll']], 'ok'));
  }

  private crash(client: Client): void {
    this.record(client, 'invoke', 'crash', null);
    this.record(client, 'info', 'crash', null);
  }

  private assign(client: Client, f: string, seek: boolean): void {
    this.record(client, 'invoke', f, keys);
    client.isSubscribed = f === 'subscribe';
    const seeks = seek && !client.isSubscribed;
    client.positions = new Map(keys.map((key) => [key, 0]));
    if (!seeks) this.move(client);
    this.record(client, 'ok', f, keys, seeks ? 'seek-to-beginning' : undefined);
  }

  private move({ positions }: Client): void {
    for (const key of positions.keys()) positions.set(key, this.random.below(this.logs[key]!.length + 1));
  }

  private *transact(client: Client, steps: Step[], type: 'ok' | 'fail' | 'info'): Generator<void> {
    const f = steps.every(([kind]) => kind === steps[0]![0]) ? steps[0]![0] : 'txn';
    const transaction: Slot['transaction'] = { state: 'open' };
    const results: Value[] = [];
    this.record(client, 'invoke', f, steps);
    if (type === 'info') this.record(client, type, f, steps);
    for (const step of steps) {
      yield;
      if (step[0] === 'poll') results.push(['poll', this.poll(client)]);
      else {
        const [, key, element] = step;
        const slot = { element, transaction };
        const offset = this.logs[key]!.push(slot) - 1;
        results.push(['send', key, [this.random.chance(0.05) ? null : offset, element]]);
        if (type === 'ok') this.acknowledged.push({ key, slot });
      }
    }
    transaction.state = type === 'ok' || (type === 'info' && this.random.chance(0.5)) ? 'committed' : 'aborted';
    if (f !== 'poll') this.logs[this.random.pick(keys)]!.push({ transaction });
    yield;
    if (type === 'fail') this.move(client);
    if (type !== 'info') this.record(client, type, f, type === 'ok' ? results : steps);
  }

  private poll(client: Client): Value {
    if (client.isSubscribed && this.random.chance(0.3)) this.move(client);
    const result: Record<string, Value> = {};
    for (const [key, from] of client.positions) {
      const log = this.logs[key]!;
      const end = Math.min(log.length, from + this.random.below(8));
      const records: [number, number][] = [];
      let at = from;
      for (; at < end && log[at]!.transaction.state !== 'open'; at++) {
        const { element, transaction } = log[at]!;
        if (element !== undefined && transaction.state === 'committed') records.push([at, element]);
      }
      if (this.defect !== undefined && records.length > 1) {
        // Either this poll omits its first record, or the next one repeats the last.
        if (this.defect === 'skips') records.shift();
        else at = records.at(-1)![0];
        this.defect = undefined;
      }
      client.positions.set(key, at);
      if (records.length > 0) result[key] = records;
    }
    return result;
  }

  private record(client: Client, type: HistoryEvent['type'], f: string, value: Value, result?: Value): void {
    const index = this.events.length;
    const { process } = client;
    this.events.push({ index, time: index, process, type, f, value, ...(result === undefined ? {} : { result }) });
    if (type !== 'info') return;
    client.process += 10;
    client.positions = new Map();
  }
}

/** Damages the broker once the clients are idle. Returns whether the final polls must show it. */
function damage(broker: Broker, defect: string, random: Random, reader: Client): boolean {
  if (broker.acknowledged.length === 0) return false;
  const { key, slot } = random.pick(broker.acknowledged);
  const log = broker.logs[key]!;
  const at = log.indexOf(slot);
  const isVisible = ({ element, transaction }: Slot) => element !== undefined && transaction.state === 'committed';
  const later = log.findLastIndex(isVisible);
  // After this, clients have seen the offset of every committed record.
  broker.readAll(reader);
  switch (defect) {
    case 'loses a record':
      log[at] = { transaction: slot.transaction };
      return later > at;
    case 'swaps two records':
      [log[at], log[later]] = [log[later]!, slot];
      return later > at;
    case 'appends a record twice':
      log.push(slot);
      return true;
    case 'invents a record':
      log.push({ ...slot, element: -1 });
      return true;
    case 'exposes aborted records': {
      const failed = broker.events.filter(({ type }) => type === 'fail').flatMap(({ value }) => value as Step[]);
      for (const { transaction } of broker.logs.flat()) transaction.state = 'committed';
      return failed.some(([kind]) => kind === 'send');
    }
    default:
      broker.defect = defect === 'skips a record' ? 'skips' : 'rewinds';
      return true;
  }
}

export const kafkaSimulator: Simulator = {
  name: 'kafka',
  checker: kafka,
  keys: 'in-values',
  defects: [
    'loses a record',
    'swaps two records',
    'appends a record twice',
    'invents a record',
    'exposes aborted records',
    'skips a record',
    'rewinds a consumer',
  ],
  run(random, { defect, complete }) {
    const broker = new Broker(random);
    const clients = Array.from(
      { length: 1 + random.below(3) },
      (_, process): Client => ({ process, isSubscribed: false, positions: new Map() }),
    );
    const running = clients.map((client) => broker.work(client));
    while (running.length > 0) {
      const at = random.below(running.length);
      if (running[at]!.next().done) running.splice(at, 1);
    }
    const isShown = defect === undefined || damage(broker, defect, random, clients[0]!);
    if (complete) broker.readAll(clients[0]!);
    return {
      events: broker.events,
      conclusive: isShown && broker.acknowledged.length > 0 && broker.defect === undefined,
    };
  },
};

export const maelstromKafkaSimulator: Simulator = {
  ...kafkaSimulator,
  name: 'maelstrom-kafka',
  checker: maelstromKafka,
};
