import type { StoreFactory } from '../load.ts';

const activeKeys = 30;

/** A directory that scans list in one page. With turnover, old keys are deleted, as in an inbox. */
export const listings: StoreFactory = (load) => {
  const values = new Map<string, number>();
  const write = (key: string) => {
    const value = load.unique();
    return [{ f: 'write', key, value }, () => void values.set(key, value)] as const;
  };
  const scan = (hidden?: string) => {
    const effect = () => {
      const keys = [...values.keys()].filter((key) => key !== hidden).sort();
      return { value: keys.map((key) => [key, values.get(key)!]), result: { cursor: null } };
    };
    return [{ f: 'scan-prefix', value: { scan: load.unique(), prefix: 'k', cursor: null } }, effect] as const;
  };
  return {
    step() {
      if (load.random.chance(0.1)) return load.call(...scan());
      if (load.random.chance(0.7)) return load.call(...write(load.key(activeKeys)));
      const key = values.size > activeKeys ? load.random.pick([...values.keys()]) : load.key(activeKeys);
      load.call({ f: 'delete', key }, () => void values.delete(key));
    },
    violate() {
      load.callAndWait(...write('kept'));
      load.callAndWait(...scan('kept'));
    },
  };
};
