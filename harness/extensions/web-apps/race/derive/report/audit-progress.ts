/**
 * When each derived race was last explored, in `store/.audits/SYSTEM-NEMESIS.json`. It only orders the races of the next
 * audit, so a missing or damaged file changes no verdict.
 */
import { mkdir, readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { z } from 'zod';
import { writeFileAtomic } from '../../../../../store/atomic-file.ts';
import { fileName } from '../../../../../store/names.ts';
import type { RaceRecord } from '../../../../../store/race-record.ts';
import { parseRecord } from '../../../../../store/run-record.ts';

/** By the key of a race: the start of the latest audit that explored it, in milliseconds, or `neverExplored`. */
export type AuditProgress = ReadonlyMap<string, number>;

export const neverExplored = 0;

/** Keys change with the application's statements, so old ones accumulate. */
const maxRaces = 50_000;

const schema = z.object({ version: z.literal(1), explored: z.record(z.string(), z.number()) });

type Audit = Pick<RaceRecord, 'name' | 'settings'>;

const pathOf = (store: string, { name, settings }: Audit): string =>
  join(store, '.audits', `${fileName(name)}-${settings.faults.join(',') || 'none'}.json`);

export async function readAuditProgress(store: string, audit: Audit): Promise<AuditProgress> {
  const read = parseRecord(schema, await readFile(pathOf(store, audit), 'utf8').catch(() => ''));
  return new Map(read.ok ? Object.entries(read.record.explored) : []);
}

/** A race with a violation is forgotten, so that the next audit starts with it, and fails again within its time limit. */
export async function saveAuditProgress(store: string, record: RaceRecord): Promise<void> {
  const races = record.results.flatMap(({ derived }) => derived?.races ?? []);
  if (races.length === 0) return;
  const progress = new Map(await readAuditProgress(store, record));
  for (const { key, state, isLeft, isViolated } of races) {
    if (state === 'open') continue;
    const earlierMs = progress.get(key) ?? neverExplored;
    progress.delete(key);
    if (!isViolated) progress.set(key, isLeft ? earlierMs : Date.parse(record.startedAt));
  }
  const path = pathOf(store, record);
  const explored = Object.fromEntries([...progress].slice(-maxRaces));
  await mkdir(dirname(path), { recursive: true });
  await writeFileAtomic(path, `${JSON.stringify({ version: 1, explored })}\n`);
}
