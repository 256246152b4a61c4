/** Draws one of the outcomes of a power loss. */

import { defined } from '../../../support/defined.ts';
import { integer, pick, type Random } from '../../../support/random.ts';
import { dataFates, entryFates, sectorBytes } from '../../cluster/durability.ts';
import { type FileChange, isWrite, roundDown, type Survival, upTo } from './file-changes.ts';
import type { Outcome, UnsyncedChanges } from './unsynced-changes.ts';

export function randomOutcome({ journal, files }: UnsyncedChanges, random: Random): Outcome {
  const fate = journal.length === 0 ? 'lost' : pick(random, entryFates);
  return {
    journal: fate === 'lost' ? 0 : fate === 'kept' ? Infinity : pick(random, journal),
    survivalOf: (file) =>
      randomSurvival(defined(files.get(file), 'a loss concerns only files with unsynced changes'), random),
  };
}

function randomSurvival(changes: readonly FileChange[], random: Random): Survival {
  const fate = pick(random, dataFates);
  const writes = changes.filter(isWrite);
  if (fate === 'lost' || writes.length === 0) return upTo(0);
  if (fate === 'kept') return upTo(Infinity);
  if (fate === 'prefix') {
    const { order, start, end } = pick(random, writes);
    return tornAt(order, roundDown(integer(random, start, end + 1), sectorBytes));
  }
  const size = writes.reduce((largest, { end }) => Math.max(largest, end), 0);
  const drawn = new Map<number, number>();
  const draw = (): number => pick(random, [0, 0, pick(random, changes).order, Infinity, Infinity]);
  return {
    latestAt: (sector) => drawn.get(sector) ?? drawn.set(sector, draw()).get(sector)!,
    maxSize: random() < 0.5 ? Infinity : integer(random, 0, size + 1),
    zeroTail: random() < 0.5 ? 'allocated' : undefined,
  };
}

/** Keeps the changes before a write, and the part of it that lies before `boundary`. */
export const tornAt = (order: number, boundary: number): Survival => ({
  latestAt: (sector) => (sector < boundary ? order : order - 1),
});
