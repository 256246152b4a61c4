import type { HistoryEvent, Value } from '../../../../checkers/history/operation.ts';
import type { Random } from '../../linearizability/random.ts';

export type Step = ['send', number, number] | ['poll'];

/** A slot of a log. Markers have no element, and the records of a transaction share its state. */
export interface Slot {
  readonly element?: number;
  readonly transaction: { state: 'open' | 'committed' | 'aborted' };
}

export interface Client {
  process: number;
  isSubscribed: boolean;
  positions: Map<number, number>;
}

/** How a transaction ends. `silent`: the client gives up at once. `info`: it gives up while it commits. */
type Ending = 'ok' | 'fail' | 'info' | 'silent';

export const keys = [0, 1];

export const isVisible = ({ element, transaction }: Slot) => element !== undefined && transaction.state === 'committed';

/** A transactional broker with one group of read_committed consumers. Each `yield` lets the other clients run. */
export class Broker {
  readonly events: HistoryEvent[] = [];
  readonly acknowledged: { readonly key: number; readonly slot: Slot }[] = [];
  readonly logs: Slot[][] = keys.map(() => []);
  /** The group's committed offset for each key. */
  readonly committed = keys.map(() => 0);
  /** A defect of polling, until it has occurred. */
  defect: 'skips' | 'rewinds' | undefined;
  showsOpenTransactions = false;
  /** Without chance: a poll returns one record per key, nothing is rebalanced, and an indeterminate transaction commits. */
  isScripted = false;
  /** The share of sends whose reply has no offset. */
  withoutOffset: number;
  private readonly random: Random;
  /** False for Maelstrom, whose consumers never depend on the offsets that an indeterminate poll committed. */
  private readonly resumes: boolean;
  /** The phase of all further events. */
  phase: string | undefined;
  private elements = 0;
  private clients = 0;

  constructor(random: Random, resumes: boolean) {
    this.random = random;
    this.resumes = resumes;
    this.withoutOffset = random.pick([0, 0.05, 0.5]);
  }

  connect = (): Client => ({ process: this.clients++, isSubscribed: false, positions: new Map() });

  send = (key: number): Step => ['send', key, this.elements++];

  *work(client: Client, maySubscribe: boolean): Generator<void> {
    const { random } = this;
    for (let count = 4 + random.below(8); count > 0; count--) {
      if (random.chance(0.05)) this.crash(client);
      if (client.positions.size === 0 || random.chance(0.2)) {
        const f = maySubscribe && random.chance(0.4) ? 'subscribe' : 'assign';
        const some = random.chance(0.6) ? keys : [random.pick(keys)];
        if (random.chance(0.1)) for (const type of ['invoke', 'fail'] as const) this.record(client, type, f, some);
        else this.assign(client, f, some, f === 'assign' && random.chance(0.2));
      }
      const steps = Array.from(
        { length: 1 + random.below(4) },
        (): Step => (random.chance(0.5) ? ['poll'] : this.send(random.pick(keys))),
      );
      yield* this.transact(client, steps, random.chance(0.7) ? 'ok' : random.pick(['fail', 'fail', 'info', 'silent']));
    }
  }

  /** Jepsen's final polls. */
  readAll(client: Client): void {
    this.crash(client);
    this.assign(client, 'assign', keys, true);
    while (keys.some((key) => client.positions.get(key)! < this.logs[key]!.length)) this.run(client, [['poll']]);
  }

  run(client: Client, steps: Step[], ending: Ending = 'ok'): void {
    Array.from(this.transact(client, steps, ending));
  }

  assign(client: Client, f: 'assign' | 'subscribe', assigned: number[], seeks = false): void {
    this.record(client, 'invoke', f, assigned);
    const kept = client.isSubscribed || f === 'subscribe' ? new Map<number, number>() : client.positions;
    client.isSubscribed = f === 'subscribe';
    client.positions = new Map(assigned.map((key) => [key, seeks ? 0 : (kept.get(key) ?? this.resume(key))]));
    this.record(client, 'ok', f, assigned, seeks ? 'seek-to-beginning' : undefined);
  }

  *transact(client: Client, steps: Step[], ending: Ending): Generator<void> {
    const { random } = this;
    const f = steps.every(([kind]) => kind === steps[0]![0]) ? steps[0]![0] : 'txn';
    const transaction: Slot['transaction'] = { state: 'open' };
    const { positions } = client;
    const mayRebalance = client.isSubscribed && !this.isScripted;
    // A rebalance between transactions is not logged.
    if (mayRebalance && random.chance(0.3)) for (const key of positions.keys()) positions.set(key, this.resume(key));
    const before = new Map(positions);
    const results: Value[] = [...steps];
    const rebalanced: number[] = [];
    this.record(client, 'invoke', f, steps);
    if (ending === 'silent') this.record(client, 'info', f, steps);
    const executed = ending === 'fail' && !this.isScripted ? random.below(steps.length + 1) : steps.length;
    for (const [at, step] of steps.slice(0, executed).entries()) {
      yield;
      if (step[0] === 'send') {
        const [, key, element] = step;
        const slot = { element, transaction };
        const offset = this.logs[key]!.push(slot) - 1;
        results[at] = ['send', key, [random.chance(this.withoutOffset) ? null : offset, element]];
        if (ending === 'ok') this.acknowledged.push({ key, slot });
        continue;
      }
      if (mayRebalance && random.chance(0.2)) {
        const key = random.pick([...positions.keys()]);
        positions.set(key, this.resume(key));
        rebalanced.push(key);
      }
      results[at] = ['poll', this.poll(positions)];
    }
    const commits = ending === 'ok' || (ending !== 'fail' && (this.isScripted || random.chance(0.5)));
    transaction.state = commits ? 'committed' : 'aborted';
    if (f !== 'poll') this.logs[random.pick(keys)]!.push({ transaction });
    if (commits && (ending === 'ok' || this.resumes))
      for (const [key, position] of positions) if (position !== before.get(key)) this.committed[key] = position;
    yield;
    if (ending === 'fail') client.positions = before;
    if (ending === 'silent') return;
    const isRecorded = ending === 'ok' || this.isScripted || random.chance(0.7);
    this.record(client, ending, f, isRecorded ? results : steps, rebalanced.length > 0 ? { rebalanced } : undefined);
  }

  private crash(client: Client): void {
    this.record(client, 'invoke', 'crash', null);
    this.record(client, 'info', 'crash', null);
  }

  /** A committed offset may be stale. */
  private resume(key: number): number {
    const offset = this.committed[key]!;
    return this.isScripted || this.random.chance(0.7) ? offset : this.random.below(offset + 1);
  }

  private poll(positions: Map<number, number>): Value {
    const result: Record<string, Value> = {};
    for (const [key, from] of positions) {
      const log = this.logs[key]!;
      const limit = this.isScripted ? 1 : this.random.below(6);
      const records: [number, number][] = [];
      let at = from;
      for (; at < log.length && records.length < limit; at++) {
        const isOpen = log[at]!.transaction.state === 'open';
        if (isOpen && !this.showsOpenTransactions) break;
        if (isOpen || isVisible(log[at]!)) records.push([at, log[at]!.element!]);
      }
      if (this.defect !== undefined && records.length > 1) {
        // Either this poll omits its first record, or the next one repeats the last.
        if (this.defect === 'skips') records.shift();
        else at = records.at(-1)![0];
        this.defect = undefined;
      }
      positions.set(key, at);
      if (records.length > 0) result[key] = records;
    }
    return result;
  }

  private record(client: Client, type: HistoryEvent['type'], f: string, value: Value, result?: Value): void {
    const { phase } = this;
    const index = this.events.length;
    const { process } = client;
    const optional = { ...(result === undefined ? {} : { result }), ...(phase === undefined ? {} : { phase }) };
    this.events.push({ index, time: index, process, type, f, value, ...optional });
    if (type === 'info') Object.assign(client, this.connect());
  }
}
