/** The race as a kind of job. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import { text } from '../../../cli/command.ts';
import { type JobKind, type Outcome, outcomeOfUnfinished } from '../../../run/jobs/job.ts';
import { requireNoPaths } from '../../../run/jobs/untrusted.ts';
import { clusterOf } from '../../../run/plan.ts';
import { acceptedFinding, raceRecordSchema } from '../../../store/race-record.ts';
import { UsageError } from '../../../support/errors.ts';
import { mostSevere } from '../../../support/exit-codes.ts';
import { digestOfSource } from '../race/derive/record/source.ts';
import { createRaceDirectory, storeRaces } from '../race/run-races.ts';
import { type RaceResult, type RaceUnit, whyOneCopy } from './race-unit.ts';
import { raceInChildProcess } from './sessions.ts';

const patterns = z.array(z.string().max(1000)).max(1000);

const requestSchema = (request: z.ZodObject, name: z.ZodType<string>) =>
  request
    .omit({
      at: true,
      concurrency: true,
      rate: true,
      bugs: true,
      isolation: true,
      hasDrawnFaults: true,
      progressWithin: true,
      speed: true,
      failover: true,
      readyWithin: true,
    })
    .extend({
      workload: z.literal('races'),
      preemptions: z.int(),
      reduces: z.boolean(),
      strict: z.boolean(),
      race: name.optional(),
      part: z.strictObject({ index: z.int().positive(), of: z.int().positive(), finished: z.array(name) }).optional(),
      derived: z
        .strictObject({
          source: name,
          origin: z.string().optional(),
          ignore: patterns,
          accept: patterns,
          accepted: z.array(acceptedFinding),
          acceptAll: z.literal(true).optional(),
          disable: patterns,
        })
        .optional(),
    })
    .refine(({ race, derived }) => (race === undefined) !== (derived === undefined), 'expected a race or a recording');

export const raceKind: JobKind<RaceUnit, RaceResult> = {
  name: 'race',
  describe: ({ request }) => `${request.system} race ${request.race ?? `part ${request.part?.index}`}`,
  open({ workerFlags = {} }) {
    const recording = { record: text(workerFlags, 'record'), har: text(workerFlags, 'har') };
    // Reports an unreadable file before the first job.
    digestOfSource(recording);
    return { run: (unit, store, signal) => raceInChildProcess(unit, store, signal, recording) };
  },
  outcomeOf,
  toCheckpoint: (done, wasAborted) => (done.result.kind === 'races' && !wasAborted ? done : undefined),
  remote: {
    unitFields: (request, name) => ({ request: requestSchema(request, name), place: z.int().nonnegative() }),
    resultSchema: z.object({ result: z.object({ kind: z.literal('races'), record: raceRecordSchema }) }),
    prefersOneAtATime: true,
    workerFlags: {
      record: 'also take the jobs of race --record with this shell command',
      har: 'also take the jobs of race --har with this file',
    },
    clusterOf(request) {
      const cluster = clusterOf(request);
      const conflict = whyOneCopy({ environment: request.environment, system: cluster.system });
      if (conflict) throw new UsageError(conflict);
      return cluster;
    },
    toSend(done) {
      const { result } = done;
      // The logs of a recording may have its credentials.
      const isDerived = result.kind === 'races' && result.record.results.some(({ derived }) => derived !== undefined);
      return isDerived ? { ...done, result: { kind: 'races', record: result.record } } : done;
    },
    receive,
  },
};

function outcomeOf({ result, isWorkerFailure }: RaceResult): Outcome {
  if (result.kind !== 'races') return outcomeOfUnfinished(result, isWorkerFailure);
  const { results } = result.record;
  return {
    verdict: results.length === 0 ? 'undecided' : mostSevere(results.map(({ verdict }) => verdict)),
    headline: results.find(({ verdict }) => verdict !== 'pass')?.why ?? '',
    doubts: [],
    directory: result.dir,
  };
}

/** Takes only the logs, and writes the other files again. */
async function receive(done: RaceResult, files: ReadonlyMap<string, Buffer>, store: string): Promise<RaceResult> {
  if (done.result.kind !== 'races') return done;
  const given = done.result.record;
  requireNoPaths({ system: given.settings.system, workload: 'races' });
  const dir = await createRaceDirectory(store, given);
  for (const [name, content] of files) if (name.endsWith('.log')) await writeFile(join(dir, name), content);
  const { record } = await storeRaces(store, dir, given);
  return { ...done, result: { kind: 'races', record, dir } };
}
