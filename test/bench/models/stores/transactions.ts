import { type StoreFactory, Table } from '../load.ts';

type Step = readonly [f: string, key: string, value: number | null];

/** Serial transactions of one to four steps. Lists are always replaced in time, because each read returns all of one. */
export const transactions =
  (type: 'lists' | 'registers'): StoreFactory =>
  (load) => {
    const { random } = load;
    const written = new Table((): number[] => []);
    const nextKey = () => (type === 'lists' ? load.key(8, 100) : load.key(8));
    const write = (key: string): Step => [type === 'lists' ? 'append' : 'w', key, load.unique()];
    const show = (values: readonly number[]) => (type === 'lists' ? [...values] : (values.at(-1) ?? null));
    const apply = ([f, key, value]: Step) => {
      if (value === null) return [f, key, show(written.get(key))];
      written.get(key).push(value);
      return [f, key, value];
    };
    const transaction = (steps: readonly Step[]) =>
      [{ f: 'txn', value: steps }, () => ({ value: steps.map(apply) })] as const;
    const randomStep = (): Step => (random.chance(0.5) ? ['r', nextKey(), null] : write(nextKey()));
    return {
      step: () => load.call(...transaction(Array.from({ length: 1 + random.below(4) }, randomStep))),
      violate() {
        // As after restoring a snapshot from the start of the key's life.
        const key = nextKey();
        load.callAndWait(...transaction([write(key)]));
        load.callAndWait(...transaction([['r', key, null]]));
        load.callAndWait({ f: 'txn', value: [['r', key, null]] }, () => ({ value: [['r', key, show([])]] }));
      },
    };
  };
