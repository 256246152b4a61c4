import { type StoreFactory, Table } from '../load.ts';

/** A growing set. Without turnover, it is read only 20 times, so that the size of the file stays linear. */
export const growingSet =
  (addName = 'add'): StoreFactory =>
  (load) => {
    const sets = new Table((): number[] => []);
    const readEvery = load.shape.turnover ? 10 : load.shape.operations / 20;
    const read = (key: string) => [{ f: 'read', key }, () => ({ value: [...sets.get(key)] })] as const;
    let steps = 0;
    return {
      step() {
        const key = load.key(1);
        if (++steps % readEvery === 0) return load.call(...read(key));
        const value = load.unique();
        load.call({ f: addName, key, value }, () => void sets.get(key).push(value));
      },
      violate() {
        const key = load.key(1);
        load.callAndWait({ f: addName, key, value: load.unique() }, () => ({}));
      },
      finish() {
        for (const key of [...load.keys, ...load.keys]) load.callAndWait(...read(key));
      },
    };
  };
