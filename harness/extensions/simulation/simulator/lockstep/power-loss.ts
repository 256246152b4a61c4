/** Undoes a server's unsynced writes, with the logs of `native/preload/disk.c`. */
import fs from 'node:fs';
import { join } from 'node:path';
import type { Remains } from '../../../../../nemesis/cluster.ts';
import { writeBackMs } from '../../../../environments/cluster/durability.ts';
import type { Random } from '../../../../support/random.ts';
import { nsPerMs } from '../../../../support/time.ts';
import { entriesBelow } from './directory-snapshot.ts';
import { undoRecordLayout } from './layouts.ts';

interface UndoRecord {
  readonly atNs: number;
  readonly offset: number;
  readonly oldSize: number;
  readonly old: Buffer;
}

/** Removes the log, since whatever survives is durable. */
function takeRecords(home: string, ino: number): UndoRecord[] {
  const path = join(home, 'undo', `${ino}.log`);
  if (!fs.existsSync(path)) return [];
  const { bytes: headerBytes, offsets } = undoRecordLayout;
  const records: UndoRecord[] = [];
  for (let rest = fs.readFileSync(path); rest.length > 0; ) {
    const field = (offset: number): number => Number(rest.readBigInt64LE(offset));
    const end = headerBytes + field(offsets.length);
    records.push({
      atNs: field(offsets.simulationNs),
      offset: field(offsets.offset),
      oldSize: field(offsets.oldSize),
      old: rest.subarray(headerBytes, end),
    });
    rest = rest.subarray(end);
  }
  fs.rmSync(path);
  return records;
}

function undo(path: string, records: readonly UndoRecord[]): void {
  if (records.length === 0) return;
  const fd = fs.openSync(path, fs.constants.O_WRONLY | fs.constants.O_NOFOLLOW);
  for (const { offset, old } of records.toReversed()) fs.writeSync(fd, old, 0, old.length, offset);
  fs.ftruncateSync(fd, records[0]!.oldSize);
  fs.closeSync(fd);
}

/** Each file loses all its recent unsynced writes, or those after a random one. The server must have been killed. */
export function losePower(home: string, nowNs: number, random: Random): Remains {
  for (const [path, { ino }] of entriesBelow(join(home, 'data'))) {
    const recent = takeRecords(home, ino).filter(({ atNs }) => nowNs - atNs < writeBackMs * nsPerMs);
    if (recent.length > 0) undo(path, recent.slice(random() < 0.5 ? 0 : Math.floor(random() * (recent.length + 1))));
  }
  const marker = join(home, 'undo/marker');
  undo(marker, takeRecords(home, fs.statSync(marker).ino));
  const words = fs.readFileSync(marker, 'utf8').split(' ');
  return { synced: words.includes('synced'), unsynced: words.includes('unsynced') };
}
