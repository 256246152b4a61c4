import { movesOf, type Round, withContests } from './generator/contests.ts';
import type { ClientOperation, Generator } from './generator/generator.ts';

const racers = 3;
const roundsPerKey = 8;

/** Clients also add to one set or counter at the same moment, starting with one that does not exist yet. */
export function withAdditionRaces(background: Generator, prefix: string): Generator {
  const roundOf = (number: number): Round => {
    const key = `${prefix}${Math.floor(number / roundsPerKey)}`;
    const at = number % roundsPerKey;
    const add = (racer: number): ClientOperation => ({ f: 'add', key, value: at * racers + racer + 1 });
    const operations = at % 2 === 0 ? Array.from({ length: racers }, (_, racer) => add(racer)) : [{ f: 'read', key }];
    return { moves: movesOf(operations), next: () => roundOf(number + 1) };
  };
  return withContests(background, { scripts: [roundOf(0)], backgroundRatio: 9 });
}
