import { kafka, maelstromKafka } from '../../../../checkers/properties/queues/kafka.ts';
import type { Random } from '../../linearizability/random.ts';
import { Broker, type Client, isVisible, keys, type Step } from './kafka-broker.ts';
import type { Simulator } from './simulator.ts';

const poll: Step = ['poll'];

/** Each damages the log or the polls of an idle broker. It returns whether the final polls must show that. */
const damages: Record<string, (broker: Broker, key: number, at: number) => boolean> = {
  'loses a record'({ logs }, key, at) {
    logs[key]![at] = { transaction: logs[key]![at]!.transaction };
    return logs[key]!.findLastIndex(isVisible) > at;
  },
  'swaps two records'({ logs }, key, at) {
    const log = logs[key]!;
    const later = log.findLastIndex(isVisible);
    [log[at], log[later]] = [log[later]!, log[at]!];
    return later > at;
  },
  'appends a record twice': ({ logs }, key, at) => logs[key]!.push(logs[key]![at]!) > 0,
  'invents a record': ({ logs }, key, at) => logs[key]!.push({ ...logs[key]![at]!, element: -1 }) > 0,
  'exposes aborted records'({ logs, events }) {
    const failed = events.filter(({ type, f }) => type === 'fail' && (f === 'send' || f === 'txn'));
    const sent = failed.flatMap(({ value }) => (value as unknown[][]).map(([, , result]) => [result].flat().at(-1)));
    for (const { transaction } of logs.flat()) transaction.state = 'committed';
    return logs.flat().some(({ element }) => element !== undefined && sent.includes(element));
  },
  'skips a record'(broker) {
    broker.defect = 'skips';
    return true;
  },
  'rewinds a consumer'(broker) {
    broker.defect = 'rewinds';
    return true;
  },
};

interface Script {
  /** The only kind of violation that it causes. */
  readonly kind: string;
  /** `client` has polled every record, and the group has committed that. */
  play(broker: Broker, client: Client): void;
  /** Final polls would show the defect to another rule. */
  readonly isLast?: true;
}

/** Sends each of three records in its own transaction, and returns their offsets in log 0. */
const sendThree = (broker: Broker, client: Client): number[] =>
  [0, 1, 2].map(() => {
    const offset = broker.logs[0]!.length;
    broker.run(client, [broker.send(0)]);
    return offset;
  });

const erase = ({ logs }: Broker, key: number, at: number): void => {
  logs[key]![at] = { transaction: logs[key]![at]!.transaction };
};

/** Defects that need a particular sequence of operations. */
export const scripts: Record<string, Script> = {
  'commits half of an indeterminate transaction': {
    kind: 'torn-transaction',
    play(broker, client) {
      const at = broker.logs[0]!.length;
      broker.run(client, [broker.send(0), broker.send(1)], 'info');
      erase(broker, 0, at);
      sendThree(broker, client);
    },
  },
  'reorders sends without offsets': {
    kind: 'reordered',
    play(broker, client) {
      broker.withoutOffset = 1;
      const [first, second] = sendThree(broker, client);
      const log = broker.logs[0]!;
      [log[first!], log[second!]] = [log[second!]!, log[first!]!];
    },
  },
  'loses a send without an offset': {
    kind: 'lost',
    play(broker, client) {
      broker.withoutOffset = 1;
      erase(broker, 0, sendThree(broker, client)[0]!);
    },
  },
  'starts a consumer beyond a record': {
    kind: 'lost',
    isLast: true,
    play(broker, client) {
      broker.committed[0] = sendThree(broker, client)[1]!;
      const other = broker.connect();
      broker.assign(other, 'assign', [0]);
      broker.run(other, [poll]);
    },
  },
  'shows a transaction its own record': {
    kind: 'precommitted-read',
    play(broker, client) {
      broker.showsOpenTransactions = true;
      broker.run(client, [broker.send(0), poll]);
    },
  },
  'shows two transactions the records of each other': {
    kind: 'read-cycle',
    play(broker) {
      broker.showsOpenTransactions = true;
      const running = keys.map((key) => {
        const client = broker.connect();
        broker.assign(client, 'assign', [1 - key]);
        return broker.transact(client, [broker.send(key), poll], 'ok');
      });
      while (!running.map((one) => one.next().done).every(Boolean));
    },
  },
  'skips a record within a transaction': {
    kind: 'skipped',
    play(broker, client) {
      const [, , third] = sendThree(broker, client);
      broker.assign(client, 'subscribe', [0]);
      const running = broker.transact(client, [poll, poll], 'ok');
      running.next();
      running.next();
      client.positions.set(0, third!);
      Array.from(running);
    },
  },
  'does not rewind after an abort': {
    kind: 'skipped',
    play(broker, client) {
      const [, second] = sendThree(broker, client);
      broker.run(client, [poll], 'fail');
      client.positions.set(0, second!);
      broker.run(client, [poll]);
    },
  },
  'skips a record in an aborted transaction': {
    kind: 'skipped',
    play(broker, client) {
      client.positions.set(0, sendThree(broker, client)[1]!);
      broker.run(client, [poll], 'fail');
    },
  },
  'resets a key that stays assigned': {
    kind: 'backwards',
    play(broker, client) {
      const [first] = sendThree(broker, client);
      broker.run(client, [poll]);
      broker.assign(client, 'assign', [0]);
      client.positions.set(0, first!);
      broker.run(client, [poll]);
    },
  },
};

/** Returns whether the history must show the defect. */
function plant(broker: Broker, defect: string, random: Random, client: Client): boolean {
  // After this, clients have seen the offset of every committed record.
  broker.readAll(client);
  const script = scripts[defect];
  if (script === undefined) {
    if (broker.acknowledged.length === 0) return false;
    const { key, slot } = random.pick(broker.acknowledged);
    return damages[defect]!(broker, key, broker.logs[key]!.indexOf(slot));
  }
  for (const key of keys) broker.committed[key] = broker.logs[key]!.length;
  broker.isScripted = true;
  broker.withoutOffset = 0;
  script.play(broker, client);
  return true;
}

function simulator(name: string, checker: Simulator['checker'], isKafka: boolean): Simulator {
  // Maelstrom's replies always have an offset, and without one it has no order in which a record could be missed.
  const defects = [...Object.keys(damages), ...Object.keys(scripts)].filter(
    (defect) => isKafka || defect !== 'loses a send without an offset',
  );
  return {
    name,
    checker,
    keys: 'in-values',
    defects,
    run(random, { defect, complete }) {
      const broker = new Broker(random, isKafka);
      const clients = Array.from({ length: 1 + random.below(3) }, broker.connect);
      const maySubscribe = random.chance(0.5);
      const running = clients.map((client) => broker.work(client, maySubscribe));
      while (running.length > 0) {
        const at = random.below(running.length);
        if (running[at]!.next().done) running.splice(at, 1);
      }
      const finalPhase = random.pick(['final', undefined]);
      // An indeterminate poll may have committed any offset.
      const isExcused =
        isKafka && broker.events.some(({ type, f }) => type === 'info' && (f === 'poll' || f === 'txn'));
      const isLast = defect !== undefined && scripts[defect]?.isLast === true;
      const isShown = defect === undefined || (plant(broker, defect, random, clients[0]!) && !(isLast && isExcused));
      broker.phase = finalPhase;
      if (complete && !isLast) broker.readAll(clients[0]!);
      return {
        events: broker.events,
        conclusive: isShown && broker.acknowledged.length > 0 && broker.defect === undefined,
      };
    },
  };
}

export const kafkaSimulator = simulator('kafka', kafka, true);
export const maelstromKafkaSimulator = simulator('maelstrom-kafka', maelstromKafka, false);
