/** The state of `simulate --for`, in `store/soaks/<id>.json`. Its size does not depend on the number of seeds. */
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import { readRecord, writeRecord } from '../../../campaign/record/record-file.ts';
import { doubtSchema } from '../../../store/doubt-schema.ts';
import { soaksDirectoryName } from '../../../store/names.ts';
import { noTotals, totalsSchema } from '../seeds/totals.ts';

const command = z.array(z.string());
const size = z.object({ actions: z.number(), operations: z.number() });
const listedSeed = z.object({
  seed: z.number(),
  why: z.string(),
  doubts: z.array(doubtSchema).exactOptional(),
  command: command.exactOptional(),
});

const example = z.object({
  seed: z.number(),
  headline: z.string(),
  sentence: z.string(),
  /** Absent if two runs of the seed differ. */
  command: command.exactOptional(),
  shrunk: z
    .object({
      /** The stored run's directory, relative to the store. It is deleted when a smaller one is found. */
      run: z.string().regex(/^[^./\\][^/\\]*\/\d{8}T[\w.-]+$/),
      size,
      story: z.array(z.string()),
      /** See `EarlyStop`. */
      stoppedEarly: z.enum(['run-limit', 'interrupted']).exactOptional(),
    })
    .exactOptional(),
});

const group = z.object({
  workload: z.string(),
  checker: z.string(),
  /** See `Diagnosis.kind`. */
  kind: z.string(),
  count: z.number(),
  firstSeeds: z.array(z.number()),
  example,
  /** The failure to shrink next: the first, or else the shortest since the last attempt. */
  candidate: z.object({ seed: z.number(), events: z.number() }).exactOptional(),
  shrinkAttempts: z.number(),
  /** Why the example is not shrunk, after an attempt. */
  shrinkProblem: z.string().exactOptional(),
});

const soakRecordSchema = z.object({
  version: z.literal(2),
  /** Unique across machines, and sorted by time. */
  id: z.string().regex(/^\w[\w.-]*$/),
  system: z.string(),
  /** `swarm register partition`. */
  title: z.string(),
  /** The settings that determine the request of each seed. */
  question: z.string(),
  /** See `codeVersion`. */
  code: z.string(),
  /** The process that wrote the record last. */
  submitter: z.object({ host: z.string(), pid: z.number() }),
  /** While `finishing`, no seed is started any more. */
  state: z.enum(['running', 'finishing', 'interrupted', 'ended']),
  startedAt: z.iso.datetime(),
  updatedAt: z.iso.datetime(),
  durationMs: z.number(),
  /** The part of the duration that has been used. */
  elapsedMs: z.number(),
  shrinkingMs: z.number(),
  firstSeed: z.number(),
  /** Every seed from `firstSeed` up to this one, exclusive, is either counted or in `pending`. */
  nextSeed: z.number(),
  pending: z.array(z.number()),
  /** Seeds whose violations were counted from `Leftovers`, which a resumed soak receives again. */
  lateSeeds: z.array(z.number()).exactOptional(),
  totals: totalsSchema,
  /** Over the last minute. */
  seedsPerMinute: z.number(),
  groups: z.array(group),
  /** The first few. `totals` has their numbers. */
  undecided: z.array(listedSeed),
  nondeterministic: z.array(listedSeed),
  /** The first seed that missed each coverage requirement. */
  firstMisses: z.record(z.string(), listedSeed),
  /** Seeds whose simulation threw. */
  errors: z.object({ count: z.number(), first: z.array(listedSeed) }),
  /** Seeds that no machine could simulate. */
  givenUp: z.number(),
  machineFailures: z.object({
    count: z.number(),
    latest: z.array(z.object({ unit: z.string(), worker: z.string(), why: z.string(), isFinal: z.boolean() })),
  }),
  workers: z.array(
    z.object({
      name: z.string(),
      slots: z.number(),
      busy: z.number(),
      finished: z.number(),
      refusal: z.string().exactOptional(),
    }),
  ),
});

export type SoakRecord = z.infer<typeof soakRecordSchema>;
export type SoakGroup = z.infer<typeof group>;
export type SoakExample = z.infer<typeof example>;
export type ListedSeed = z.infer<typeof listedSeed>;

type Head = 'id' | 'system' | 'title' | 'question' | 'code' | 'submitter' | 'startedAt' | 'durationMs' | 'firstSeed';

export const newSoakRecord = (head: Pick<SoakRecord, Head>): SoakRecord => ({
  version: 2,
  ...head,
  state: 'running',
  updatedAt: head.startedAt,
  elapsedMs: 0,
  shrinkingMs: 0,
  nextSeed: head.firstSeed,
  pending: [],
  totals: noTotals(),
  seedsPerMinute: 0,
  groups: [],
  undecided: [],
  nondeterministic: [],
  firstMisses: {},
  errors: { count: 0, first: [] },
  givenUp: 0,
  machineFailures: { count: 0, latest: [] },
  workers: [],
});

export const soakPath = (store: string, id: string): string => join(store, soaksDirectoryName, `${id}.json`);

export const writeSoakRecord = (store: string, record: SoakRecord): Promise<void> =>
  writeRecord(soakPath(store, record.id), record);

export const readSoakRecord = (store: string, id: string): Promise<SoakRecord | undefined> =>
  readRecord(soakPath(store, id), 'soak', soakRecordSchema);

/** Newest first. */
export async function soakIds(store: string): Promise<string[]> {
  const names = await readdir(join(store, soaksDirectoryName)).catch(() => []);
  return names
    .flatMap((name) => /^([^.].*)\.json$/.exec(name)?.[1] ?? [])
    .sort()
    .reverse();
}

/** A record is written every few seconds, so its submitter is probably gone after this much silence. */
const silentAfterMs = 30_000;

export const isActive = ({ state }: Pick<SoakRecord, 'state'>): boolean => state === 'running' || state === 'finishing';

export const isSilent = (record: SoakRecord, now: Date): boolean =>
  isActive(record) && now.getTime() - Date.parse(record.updatedAt) > silentAfterMs;
