import { clients, type StoreFactory, Table } from '../load.ts';

/** A store that keeps all session guarantees. Sets are always replaced in time, because each read lists all elements. */
export const sessions =
  (type: 'registers' | 'sets'): StoreFactory =>
  (load) => {
    const written = new Table((): number[] => []);
    const nextKey = () => (type === 'sets' ? load.key(4, 100) : load.key(20));
    const write = (key: string) => {
      const value = load.unique();
      return [{ f: type === 'sets' ? 'add' : 'write', key, value }, () => void written.get(key).push(value)] as const;
    };
    const read = (key: string) => {
      const contents = () => (type === 'sets' ? [...written.get(key)] : (written.get(key).at(-1) ?? null));
      return [{ f: 'read', key }, () => ({ value: contents() })] as const;
    };
    return {
      step() {
        if (load.random.chance(0.5)) load.call(...write(nextKey()));
        else load.call(...read(nextKey()));
      },
      violate() {
        // Calls go to random clients, so it takes many rounds until each has written and read the key.
        const key = nextKey();
        for (let round = 0; round < 8 * clients; round++) {
          load.callAndWait(...write(key));
          load.callAndWait(...read(key));
        }
        load.callAndWait({ f: 'read', key }, () => ({ value: type === 'sets' ? written.get(key).slice(-1) : null }));
      },
    };
  };
