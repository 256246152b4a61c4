import type { Call } from '../../../checkers/properties/simulated/execution.ts';
import type { StoreFactory } from '../load.ts';
import { SharedObjects } from './shared-objects.ts';

/** Five registers. Values are unique, unless their number is given. */
export const registers =
  (names: readonly ('read' | 'write' | 'cas' | 'delete')[], values?: number): StoreFactory =>
  (load) => {
    const cells = new SharedObjects(load, 'kv');
    const nextValue = () => (values === undefined ? load.unique() : load.random.below(values));
    return {
      step() {
        const call = { f: load.random.pick(names), key: load.key(5) };
        if (call.f === 'write') cells.call({ ...call, value: nextValue() });
        else if (call.f === 'cas') cells.call({ ...call, value: [cells.states.get(call.key), nextValue()] });
        else cells.call(call);
      },
      violate() {
        const key = load.key(5);
        const overwritten = -1;
        for (const value of [overwritten, -2]) cells.callAndWait({ f: 'write', key, value });
        load.callAndWait({ f: 'read', key }, () => ({ value: overwritten }));
      },
    };
  };

export const writeOnce: StoreFactory = (load) => {
  const cells = new SharedObjects(load, 'write-once');
  const propose = (key: string): Call => ({ f: 'propose', key, value: load.unique() });
  return {
    step: () => cells.call(load.random.chance(0.5) ? propose(load.key(5)) : { f: 'get', key: load.key(5) }),
    violate() {
      const key = load.key(5);
      cells.callAndWait(propose(key));
      load.callAndWait({ f: 'get', key }, () => ({ value: null }));
    },
  };
};

/** Each key is written once, and most are deleted soon. */
export const deletedKeys: StoreFactory = (load) => {
  const cells = new SharedObjects(load, 'kv');
  const keys: string[] = [];
  const write = (): Call => {
    const value = load.unique();
    keys.push(`k${value}`);
    return { f: 'write', key: `k${value}`, value };
  };
  return {
    step() {
      if (keys.length === 0 || load.random.chance(0.3)) cells.call(write());
      else cells.call({ f: load.random.chance(0.7) ? 'read' : 'delete', key: load.recent(keys) });
    },
    violate() {
      const key = 'lost';
      cells.callAndWait({ f: 'write', key, value: load.unique() });
      cells.states.delete(key);
      keys.unshift(key);
    },
    finish() {
      for (const key of keys) cells.callAndWait({ f: 'read', key });
    },
  };
};

/** A single copy, which also satisfies the properties of stores that resolve conflicts. */
export const convergentRegisters: StoreFactory = (load) => {
  const cells = new SharedObjects(load, 'kv');
  return {
    step() {
      const key = load.key(5);
      cells.call(load.random.chance(0.5) ? { f: 'write', key, value: load.unique() } : { f: 'read', key });
    },
    violate() {
      const key = 'lost';
      cells.callAndWait({ f: 'write', key, value: load.unique() });
      cells.states.delete(key);
      load.keys.add(key);
    },
    finish() {
      for (const key of load.keys) cells.callAndWait({ f: 'read', key });
    },
  };
};

/** A pass needs siblings, so one more key keeps both of its writes. */
export const siblingRegisters: StoreFactory = (load) => {
  const store = convergentRegisters(load);
  const key = 'siblings';
  const values = [load.unique(), load.unique()];
  for (const value of values) load.callAndWait({ f: 'write', key, value }, () => ({}));
  return {
    ...store,
    finish() {
      store.finish?.();
      load.callAndWait({ f: 'read', key }, () => ({ value: values }));
    },
  };
};
