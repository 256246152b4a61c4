import { placement } from '../../../../../checkers/properties/applications/placement.ts';
import { Execution } from '../execution.ts';
import type { Simulator } from '../simulator.ts';
import { endWith, type FinalRead, names } from './common.ts';

type Weights = Readonly<Record<string, number>>;

/** Weighted rendezvous hashing on nodes that lag by any number of epochs. A member may be drained to weight 0. */
export const placementSimulator: Simulator = {
  name: 'placement',
  checker: placement,
  keys: 'shared',
  defects: ['modulo-hashing', 'replicas-on-one-node', 'node-local-hash', 'ignores-weights'],
  run(random, scenario) {
    const { defect } = scenario;
    const execution = new Execution(random);
    // With a single key, nothing would contradict a lookup that reports wrong weights.
    const keys = names('k', defect === 'ignores-weights' ? 60 : 2 + random.below(11));
    const epochs: Weights[] = [{ m0: 1, m1: 1 + random.below(8) }];
    const hashes = new Map<string, number>();
    const hash = (text: string): number => hashes.get(text) ?? hashes.set(text, random.fraction()).get(text)!;

    const ownerOf = (key: string, epoch: number, node: string): string => {
      const members = Object.entries(epochs[epoch]!).filter(([, weight]) => weight > 0);
      if (defect === 'ignores-weights') return 'm0';
      if (defect === 'modulo-hashing') return members[Math.floor(hash(key) * 1000) % members.length]![0];
      const salt = defect === 'node-local-hash' ? node : '';
      const score = ([member, weight]: [string, number]) => -Math.log(1 - hash(`${salt} ${key} ${member}`)) / weight;
      return members.reduce((best, member) => (score(member) < score(best) ? member : best))[0];
    };
    const lookup = (key: string, epoch: number, node: string): FinalRead => [
      { f: 'lookup', key },
      () => {
        const owner = ownerOf(key, epoch, node);
        const nodes = [`${owner}-a`, `${owner}-${defect === 'replicas-on-one-node' ? 'a' : 'b'}`];
        return { value: { epoch, weights: epochs[epoch]!, tokens: 128, owner, nodes } };
      },
    ];

    for (let left = random.below(20); left > 0; left--) {
      if (random.chance(0.2)) epochs.push({ ...epochs.at(-1), [`m${1 + random.below(5)}`]: random.below(4) });
      execution.call(...lookup(random.pick(keys), random.below(epochs.length), random.pick(['n1', 'n2'])));
    }
    const last = epochs.push({ ...epochs.at(-1), joined: 3 }) - 1;
    endWith(
      execution,
      scenario,
      keys.flatMap((key) => [lookup(key, last - 1, 'n1'), lookup(key, last, 'n1'), lookup(key, last, 'n2')]),
    );
    const isShown = (key: string): boolean => {
      const owner = ownerOf(key, last, 'n1');
      if (defect === 'modulo-hashing') return owner !== 'joined' && owner !== ownerOf(key, last - 1, 'n1');
      return defect !== 'node-local-hash' || owner !== ownerOf(key, last, 'n2');
    };
    return { events: execution.events, conclusive: keys.some(isShown) };
  },
};
