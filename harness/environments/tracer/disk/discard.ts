/** Gives real files the state of an outcome, and describes what they have lost. No process of the node may be running. */
import type { Discarded } from '../../../../nemesis/cluster.ts';
import { type FileChange, isResize, isWrite, type Range, rebuild, type Survival } from './file-changes.ts';
import { currentPathOf, type Inode, type Inodes } from './inodes.ts';
import type { KeptAttributes } from './kept-attributes.ts';
import { OpenFile, undoEntries } from './undo.ts';
import type { Outcome, UnsyncedChanges } from './unsynced-changes.ts';

/** The largest loss is the first. */
export function discard(
  inodes: Inodes,
  unsynced: UnsyncedChanges,
  outcome: Outcome,
  kept: KeptAttributes,
  whyExt4Keeps: (file: Inode, journal: number) => string | undefined,
): Discarded[] {
  const journal = Math.max(unsynced.committed, outcome.journal);
  const data = [...unsynced.files].flatMap(([file, changes]) => {
    const weakerThanExt4 = whyExt4Keeps(file, journal);
    const lost = discardData(inodes, file, changes, journal, outcome.survivalOf(file));
    return lost === undefined ? [] : { ...lost, ...(weakerThanExt4 !== undefined && { weakerThanExt4 }) };
  });
  const entries = unsynced.entries.filter(({ order }) => order > journal);
  const undone = undoEntries(inodes, entries, kept);
  const resizes = [...unsynced.files.values()].flat().filter(isResize);
  const lost = [...entries, ...resizes.filter(({ order }) => order > journal)].sort((a, b) => b.order - a.order);
  for (const { previousAttributes = [] } of lost) for (const previous of previousAttributes) kept.rewind(previous);
  return [...data, ...undone.map(({ what }) => ({ what, bytes: 0 }))].sort((a, b) => b.bytes - a.bytes);
}

export function discardData(
  inodes: Inodes,
  file: Inode,
  changes: readonly FileChange[],
  journal: number,
  survival: Survival,
): Discarded | undefined {
  const name = inodes.nameOf(currentPathOf(file));
  const open = new OpenFile(file);
  try {
    const { size } = open;
    const cached = writtenRanges(changes).map(({ start, end }) => ({ start, bytes: open.slice(start, end) }));
    rebuild(open, changes, journal, survival);
    let count = 0;
    let first = Infinity;
    for (const { start, bytes } of cached) {
      const left = open.slice(start, start + bytes.length);
      for (let at = 0; at < bytes.length; at++) {
        if (left[at] === bytes[at]) continue;
        count++;
        first = Math.min(first, start + at);
      }
    }
    if (count > 0) return { what: `${count} bytes of ${name} from offset ${first}`, bytes: count };
    return open.size === size ? undefined : { what: `truncate ${name} to ${size} bytes`, bytes: 0 };
  } finally {
    open.close();
  }
}

/** Disjoint and ascending. */
function writtenRanges(changes: readonly FileChange[]): Range[] {
  const ranges: { start: number; end: number }[] = [];
  for (const { start, end } of changes.filter(isWrite).sort((a, b) => a.start - b.start)) {
    const last = ranges.at(-1);
    if (last !== undefined && start <= last.end) last.end = Math.max(last.end, end);
    else ranges.push({ start, end });
  }
  return ranges;
}
