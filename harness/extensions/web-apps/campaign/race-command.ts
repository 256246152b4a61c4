/** Executes the races of one command as jobs, and stores their results in one directory. */

import { mkdirSync, mkdtempSync } from 'node:fs';
import { readdir, rename, rm } from 'node:fs/promises';
import { join, relative } from 'node:path';
import { dispatchJobs } from '../../../campaign/execution/dispatch.ts';
import type { FinishedRun } from '../../../campaign/execution/finished-run.ts';
import type { JobPlan } from '../../../campaign/planning/job-plan.ts';
import { itemsOfShard, type Shard } from '../../../campaign/planning/shard.ts';
import { readRecord } from '../../../campaign/record/record-file.ts';
import type { Checkpoint } from '../../../campaign/resume/checkpoint.ts';
import type { Executor, JobKind } from '../../../run/jobs/job.ts';
import { files } from '../../../store/names.ts';
import { type RaceVerdict, raceRecordSchema } from '../../../store/race-record.ts';
import { markRunning } from '../../../store/running.ts';
import { defined } from '../../../support/defined.ts';
import { EnvironmentError } from '../../../support/errors.ts';
import { finishedOf, joinParts, whole } from '../race/derive/choose/parts.ts';
import { Findings } from '../race/derive/report/findings.ts';
import type { RacePlan, RaceRequest } from '../race/plan.ts';
import {
  createRaceDirectory,
  type RaceRun,
  recordOf,
  type StoredRaces,
  storeRaces,
  undecidedRace,
} from '../race/run-races.ts';
import { RaceSession } from '../race/session.ts';
import { shardingOf } from './merge-races.ts';
import { jobOf, type RaceJob } from './race-job.ts';
import { raceKind } from './race-kind.ts';
import type { RaceResult, RaceUnit } from './race-unit.ts';
import { SessionProcess } from './session-process.ts';
import { Sessions } from './sessions.ts';

export interface RaceCommandOptions extends Required<RaceRun> {
  readonly request: RaceRequest;
  readonly shard: Shard | undefined;
  /** The number of local sessions, and of the parts of a recording. */
  readonly jobs: number;
  readonly checkpoint: Checkpoint;
}

/** The checkpoint's entry for the results of a recording whose jobs were cut short. */
const interruptedRecording = 'recording';

export class RaceCommand {
  /** Its local jobs share the sessions of this command. */
  readonly kind: JobKind<RaceUnit, RaceResult> = { ...raceKind, open: () => this.#sessions };
  readonly #sessions: Sessions;
  readonly #plan: RacePlan;
  readonly #options: RaceCommandOptions;
  readonly #earlier: ReturnType<typeof finishedOf>;
  /** One job explores a whole recording, so its findings are final. */
  readonly #isUndivided: boolean;
  readonly #ended = new Map<JobPlan, RaceResult['result']>();
  /** By the name of the race, for the findings of a recording. */
  readonly #reported = new Set<RaceVerdict | string>();
  /** Joining the parts begins with these, in this order, so that they keep the names that were printed. */
  readonly #streamed: RaceVerdict[] = [];
  readonly #findings = new Findings((result) => this.#report(result), new Set());
  readonly #jobDirectories: string[] = [];
  #directory = '';

  constructor(plan: RacePlan, options: RaceCommandOptions) {
    this.#plan = plan;
    this.#options = options;
    this.#earlier = finishedOf((options.checkpoint.earlier.get(interruptedRecording) ?? []) as RaceVerdict[]);
    this.#isUndivided = options.jobs === 1 && options.shard === undefined && this.#earlier.results.length === 0;
    this.#sessions = new Sessions(plan, () => this.#openSession());
  }

  /** Must precede the first write of the checkpoint. A resumed command keeps its directory. */
  async openDirectory(): Promise<void> {
    const { store, checkpoint } = this.#options;
    const head = recordOf(this.#plan, checkpoint.startedAt);
    checkpoint.choices.directory ??= relative(store, await createRaceDirectory(store, head));
    this.#directory = join(store, String(checkpoint.choices.directory));
    mkdirSync(this.#directory, { recursive: true });
  }

  /** @throws the error of a job, if no job has a result */
  async run(executor: Executor): Promise<StoredRaces> {
    const { store, signal, checkpoint, shard, request } = this.#options;
    const head = recordOf(this.#plan, checkpoint.startedAt);
    using _ = markRunning(this.#directory);
    const interrupted = await readRecord(join(this.#directory, files.races), 'races', raceRecordSchema);
    const notes = [...(interrupted?.notes ?? [])];
    const jobs = this.#jobs();
    const doubts: RaceVerdict[] = [];
    await dispatchJobs(jobs, {
      executor,
      signal,
      onStart: () => undefined,
      onEnd: (run) => this.#onEnd(run, jobs),
      onDoubt: (why) => doubts.push(undecidedRace('fleet', why)),
    }).finally(async () => notes.push(...(await this.#sessions.stop())));
    const ended = [...this.#ended.values()];
    const errors = ended.flatMap((result) => (result.kind === 'error' ? [result.why] : []));
    if (errors.length > 0 && errors.length === jobs.length)
      throw this.#sessions.failure ?? new EnvironmentError(errors[0]);
    // An error names the directory with its logs.
    if (this.#sessions.failure === undefined) await this.#gatherLogs();
    const results = this.#joined([...jobs.flatMap((job) => this.#resultsOf(job)), ...doubts]);
    for (const result of results) this.#report(result);
    notes.push(...ended.flatMap((result) => (result.kind === 'races' ? result.record.notes : [])));
    if (this.#sessions.opened.length > 1)
      notes.push('several copies of the application ran at once; if they share files, repeat this without --jobs');
    const sharding = shard && shardingOf(this.#plan, request, shard);
    const stored = await storeRaces(store, this.#directory, { ...head, notes: [...new Set(notes)], results, sharding });
    return { ...stored, error: errors[0] };
  }

  #jobs(): RaceJob[] {
    const { shard = whole, jobs, request } = this.#options;
    if (this.#plan.audit === undefined)
      return itemsOfShard(this.#plan.tasks, shard, () => 1).map(({ race }) => jobOf(this.#plan, { race: race.name }));
    return Array.from({ length: jobs }, (_, at) => {
      const part = { index: shard.index + at * shard.of, of: jobs * shard.of, finished: this.#earlier.keys };
      return jobOf(this.#plan, { part }, request.recording);
    });
  }

  #openSession(): RaceSession | SessionProcess {
    const { jobs, request } = this.#options;
    const onFinding = (result: RaceVerdict): void => (this.#isUndivided ? this.#report(result) : this.#adopt(result));
    if (jobs === 1) return new RaceSession(this.#plan, { ...this.#options, directory: this.#directory, onFinding });
    const directory = mkdtempSync(join(this.#directory, 'job-'));
    this.#jobDirectories.push(directory);
    const names = this.#plan.tasks.map(({ race }) => race.name);
    return new SessionProcess(request, names, { ...this.#options, directory, onFinding });
  }

  #adopt(result: RaceVerdict): void {
    this.#streamed.push(result);
    this.#findings.adopt(result, defined(result.raced, 'a finding of a derived race names its routes'));
  }

  /** Reports listed races in the order of the plan. */
  #onEnd({ plan, result: given }: FinishedRun, jobs: readonly RaceJob[]): void {
    const result = given as RaceResult['result'];
    this.#ended.set(plan, result);
    if (result.kind === 'races' && result.dir !== undefined) this.#jobDirectories.push(result.dir);
    for (const job of jobs) {
      if (this.#plan.audit !== undefined || this.#ended.get(job)?.kind !== 'races') return;
      for (const one of this.#resultsOf(job)) this.#report(one);
    }
  }

  #report(result: RaceVerdict): void {
    const key = result.raced === undefined ? result : result.race;
    if (!this.#reported.has(key)) this.#options.onResult(result, this.#directory);
    this.#reported.add(key);
  }

  #resultsOf(job: RaceJob): RaceVerdict[] {
    const result = this.#ended.get(job);
    if (result?.kind === 'races') return result.record.results;
    const why = result?.kind === 'error' ? result.why : String(this.#options.signal.reason);
    return [undecidedRace(job.label, why)];
  }

  #joined(results: RaceVerdict[]): RaceVerdict[] {
    const { signal, checkpoint, shard } = this.#options;
    if (this.#plan.audit === undefined) return results;
    const all = [...this.#earlier.results, ...results];
    // The jobs of a queue must keep their ids, by which `--resume` finds their results.
    if (signal.aborted && this.#sessions.opened.length > 0) checkpoint.add(interruptedRecording, all);
    return this.#isUndivided ? all : joinParts([...this.#streamed, ...all], this.#plan.settings, shard);
  }

  /** Replaces the directory of each job with files such as `job2-app1.log`. */
  async #gatherLogs(): Promise<void> {
    const taken = await readdir(this.#directory);
    let number = Math.max(0, ...taken.map((name) => Number(/^job(\d+)-/.exec(name)?.[1] ?? 0)));
    for (const directory of this.#jobDirectories) {
      number++;
      // It is gone if the job ended before an interruption.
      for (const name of await readdir(directory).catch(() => []))
        if (name.endsWith('.log')) await rename(join(directory, name), join(this.#directory, `job${number}-${name}`));
      await rm(directory, { recursive: true, force: true });
    }
  }
}
