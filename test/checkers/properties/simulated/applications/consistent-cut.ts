import { consistentCut } from '../../../../../checkers/properties/applications/consistent-cut.ts';
import { Execution } from '../execution.ts';
import type { Simulator } from '../simulator.ts';
import { endWith, type FinalRead, names } from './common.ts';

type Counts = Record<string, number>;
type State = { balance: number; sent: Counts; received: Counts };
type Part = State & { inTransit: Record<string, [number: number, amount: number][]> };

interface Snapshot {
  readonly parts: Record<string, Part>;
  /** The channels whose marker has arrived. */
  readonly closed: Set<string>;
}

/** The algorithm of Chandy and Lamport on slow FIFO channels, with several snapshots at once. */
export const consistentCutSimulator: Simulator = {
  name: 'consistent-cut',
  checker: consistentCut,
  keys: 'shared',
  defects: ['drops-in-transit', 'credits-twice', 'reuses-snapshot'],
  run(random, scenario) {
    const { defect } = scenario;
    const execution = new Execution(random);
    const nodes = names('n', 2 + random.below(2));
    const peers = (node: string) => nodes.filter((other) => other !== node);
    const states = new Map<string, State>(nodes.map((node) => [node, { balance: 100, sent: {}, received: {} }]));
    const channels = new Map<string, (() => void)[]>();
    const snapshots = new Map<string, Snapshot>();
    let occurred = false;
    let acknowledged = false;

    const send = (from: string, to: string, receive: () => void): void => {
      const queue = channels.get(`${from} ${to}`) ?? [];
      channels.set(`${from} ${to}`, queue);
      queue.push(receive);
      const arrive = (): void => (random.chance(0.8) ? execution.later(arrive) : queue.shift()!());
      execution.later(arrive);
    };
    const record = (snapshot: Snapshot, node: string): void => {
      if (node in snapshot.parts) return;
      snapshot.parts[node] = { ...structuredClone(states.get(node)!), inTransit: {} };
      for (const to of peers(node)) {
        send(node, to, () => {
          record(snapshot, to);
          snapshot.closed.add(`${node} ${to}`);
        });
      }
    };
    const receive = (from: string, to: string, number: number, amount: number): void => {
      occurred ||= defect === 'credits-twice';
      states.get(to)!.balance += defect === 'credits-twice' ? 2 * amount : amount;
      states.get(to)!.received[from] = number;
      for (const { parts, closed } of snapshots.values()) {
        const inTransit = parts[to]?.inTransit;
        if (inTransit === undefined || closed.has(`${from} ${to}`)) continue;
        if (defect === 'drops-in-transit') occurred = true;
        else inTransit[from] = [...(inTransit[from] ?? []), [number, amount]];
      }
    };
    const transfer = (from: string): void => {
      const value = { from, to: random.pick(peers(from)), amount: 1 + random.below(9) };
      const { to, amount } = value;
      const isNumbered = random.chance(0.8);
      const effect = () => {
        const state = states.get(from)!;
        const number = (state.sent[to] ?? 0) + 1;
        state.sent[to] = number;
        state.balance -= amount;
        send(from, to, () => receive(from, to, number, amount));
        return isNumbered ? { value: { ...value, number } } : {};
      };
      execution.call({ f: 'transfer', value }, effect, {
        onDone: ({ type }) => (acknowledged ||= isNumbered && type === 'ok'),
      });
    };
    const start = (key: string): FinalRead => [
      { f: 'start-snapshot', key },
      () => {
        const reused = defect === 'reuses-snapshot' ? snapshots.get('first') : undefined;
        if (!snapshots.has(key)) snapshots.set(key, reused ?? { parts: {}, closed: new Set() });
        record(snapshots.get(key)!, random.pick(nodes));
        return undefined;
      },
    ];
    const get = (key: string): FinalRead => [
      { f: 'get-snapshot', key },
      () => {
        const snapshot = snapshots.get(key);
        if (snapshot === undefined) return { value: null };
        return { value: snapshot.closed.size < nodes.length * (nodes.length - 1) ? 'running' : snapshot.parts };
      },
    ];

    execution.callAndWait(...start('first'));
    const keys = names('s', 1 + random.below(3));
    for (let left = random.below(25); left > 0; left--) {
      if (random.chance(0.7)) transfer(random.pick(nodes));
      else execution.call(...random.pick([start, get])(random.pick(keys)));
    }
    endWith(execution, scenario, [start('last'), ...['first', ...keys, 'last'].map(get)]);
    const isShown = defect === 'reuses-snapshot' ? acknowledged : occurred;
    return { events: execution.events, conclusive: defect === undefined || isShown };
  },
};
