/** Applications that route a request to a node. */
import { type Load, type StoreFactory, Table } from '../load.ts';

const epochOf = (load: Load): number => Math.floor(load.operations / 1000);

export const echo: StoreFactory = (load) => ({
  step() {
    const value = `text ${load.unique()}`;
    // Without faults in the history, a pass needs a response to every request.
    load.call({ f: 'echo', value }, () => ({ result: value }), { reliable: true });
  },
  violate: () => void load.callAndWait({ f: 'echo', value: 'one' }, () => ({ result: 'another' })),
});

export const placement: StoreFactory = (load) => {
  const lookup = (secondReplica: string) => {
    const key = load.key(200);
    const owner = `m${Number(key.slice(1)) % 2}`;
    const nodes = [`${owner}-a`, `${owner}-${secondReplica}`];
    const effect = () => ({ value: { epoch: epochOf(load), weights: { m0: 1, m1: 1 }, tokens: 128, owner, nodes } });
    return [{ f: 'lookup', key }, effect] as const;
  };
  return {
    step: () => load.call(...lookup('b')),
    violate: () => void load.callAndWait(...lookup('a')),
  };
};

/** A round-robin balancer. */
export const calls: StoreFactory = (load) => {
  const backends = ['b0', 'b1'];
  const served = new Table((): string[] => []);
  let turns = 0;
  const call = (key: string) => {
    const effect = () => {
      const turn = turns++;
      const backend = backends[turn % backends.length]!;
      served.get(backend).push(key);
      return { value: { call: key, backend, node: 'n0', epoch: epochOf(load), turn } };
    };
    return [{ f: 'call', key }, effect] as const;
  };
  return {
    step() {
      if (load.random.chance(0.9)) load.call(...call(`c${load.unique()}`));
      else load.call({ f: 'get-plan' }, () => ({ value: { node: 'n0', epoch: epochOf(load), backends } }));
    },
    violate: () => void load.callAndWait({ f: 'call', key: 'mine' }, call('yours')[1]),
    finish() {
      for (const [node, calls] of served) load.callAndWait({ f: 'served' }, () => ({ value: { node, calls } }));
    },
  };
};
