/** The random values of one request. They depend only on its seed and its group. */
import type { RequestChoice } from '../../contract/application.ts';
import { seededRandom } from '../../kit/world/random.ts';
import type { RequestTools } from './definition.ts';

export type RandomValues = Pick<RequestTools, 'randomInt' | 'pick' | 'uuid' | 'random'>;

/** A number from a wider range may be meant as a unique id, so a group does not share it. */
const maxSharedRange = 1000;
/** Not 1, because a group must also be able to differ in one value: the same seat, but another buyer. */
const sharedChance = 0.8;

export function randomValues({ seed, group }: RequestChoice, scope: string): RandomValues {
  const { next } = seededRandom(`${scope}${seed}`);
  const drawsByRange = new Map<string, number>();

  function randomInt(min: number, max: number): number {
    if (!Number.isSafeInteger(min) || !Number.isSafeInteger(max) || min > max)
      throw new TypeError(`randomInt: expected two whole numbers, the smaller one first, found ${min} and ${max}`);
    const range = `${min}..${max}`;
    drawsByRange.set(range, (drawsByRange.get(range) ?? 0) + 1);
    const isShared = group !== undefined && max - min < maxSharedRange && next() < sharedChance;
    const share = isShared ? seededRandom(`${group} ${range} ${drawsByRange.get(range)}`).next() : next();
    return min + Math.floor(share * (max - min + 1));
  }

  const hexDigit = (mask: string): string => Math.floor(mask === 'y' ? 8 + next() * 4 : next() * 16).toString(16);

  return {
    randomInt,
    random: next,
    uuid: () => 'xxxxxxxx-xxxx-4xxx-yxxx-xxxxxxxxxxxx'.replaceAll(/[xy]/g, hexDigit),
    pick(items) {
      // JSONata passes a list of one as its only item.
      const list = Array.isArray(items) ? items : items === undefined ? [] : [items];
      if (list.length === 0) throw new TypeError('pick: expected a list with at least one item');
      return list[randomInt(0, list.length - 1)];
    },
  };
}
