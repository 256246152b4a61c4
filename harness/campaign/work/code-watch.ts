/** Remembers the user's code as it was when the work started, and notices when it changes. */

import { relative, resolve, sep } from 'node:path';
import { z } from 'zod';
import { digestOfFile } from '../../config/programs/files.ts';
import { differingPrograms, type Fingerprint, fingerprintOf, type Program } from '../../config/programs/fingerprint.ts';
import { isCode } from '../../config/programs/sources.ts';
import { withKnownSecrets, withoutSecretOptions } from '../../config/secret-options.ts';
import { environmentNamed } from '../../environments/catalogue.ts';
import type { Notify } from '../../environments/cluster/descriptor.ts';
import { monotonicMs } from '../../support/host.ts';
import { attempt, isWithin, statsOf } from '../../support/paths.ts';
import { oneLine } from '../../support/terminal.ts';
import { type CodeInputs, imageIdOf, localInputs } from './code-inputs.ts';
import { builtInCode, type Project } from './code-version.ts';
import { isReference, plannedImages, plannedPrograms, type Setup, setupOf } from './planned-programs.ts';
import type { UnitRequest } from '../../run/jobs/job.ts';

/** What a later process needs to decide whether it has the same code. Names are relative to the project. */
export const codeState = z.object({
  faultline: z.string(),
  files: z.record(z.string(), z.string()),
  inputs: z.record(z.string(), z.string()).optional(),
  /** The ids of the images that were already on this machine, by name. */
  images: z.record(z.string(), z.string()).optional(),
  /** The files and directories that runs write. */
  outputs: z.array(z.string()),
  setups: z.array(
    z.object({
      setup: z.object({
        system: z.string(),
        environment: z.string(),
        nodes: z.number(),
        options: z.record(z.string(), z.string()),
      }),
      programs: z.array(z.object({ name: z.string(), digest: z.string() })),
    }),
  ),
});

export type CodeState = z.infer<typeof codeState>;

/** `server.mjs, lib.mjs and 3 more files`. */
export const describeFiles = (names: readonly string[]): string =>
  names.length <= 3 ? names.join(', ') : `${names.slice(0, 2).join(', ')} and ${names.length - 2} more files`;

interface Watched {
  readonly setup: Setup;
  readonly programs: readonly Program[];
  /** The names of the programs that differ now. */
  changes(): string[];
}

/** Also notices an edit that is undone before the job ends. */
const pollEveryMs = 500;
/** In a large project, checking the files that no start command leads to takes at most this share of the time. */
const maxShareOfTime = 0.05;

export class CodeWatch {
  /** Increases whenever `state` changes. */
  revision = 0;
  readonly #project: Project;
  readonly #notify: Notify;
  readonly #files = new Map<string, string>();
  readonly #inputs: CodeInputs;
  readonly #images = new Map<string, string>();
  readonly #outputs = new Set<string>();
  readonly #setups = new Map<string, Promise<Watched>>();
  readonly #watched: Watched[] = [];
  readonly #changed = new Set<string>();
  readonly #kindsOfJob = new Set<string>();
  readonly #warnings = new Set<string>();
  #firstJobs = 0;
  #jobs = 0;
  #timer: NodeJS.Timeout | undefined;
  #nextCheckMs = 0;

  constructor(project: Project, notify: Notify) {
    this.#project = project;
    this.#notify = notify;
    this.#inputs = project.definitions.length === 0 ? {} : localInputs(project.base, project.definitions);
    for (const path of project.files()) this.#files.set(path, digestOfFile(path));
  }

  /** The names of everything that has changed so far, even if it was changed back: threads keep the code they loaded. */
  get changed(): string[] {
    return [...this.#changed];
  }

  get state(): CodeState {
    return {
      faultline: builtInCode(),
      files: Object.fromEntries([...this.#files].map(([path, digest]) => [this.#nameOf(path), digest])),
      inputs: this.#inputs,
      images: Object.fromEntries(this.#images),
      outputs: [...this.#outputs].map((path) => this.#nameOf(path)),
      setups: this.#watched.map(({ setup, programs }) => ({
        setup: withoutSecretOptions(setup),
        programs: programs.map(({ name, digest }) => ({ name, digest })),
      })),
    };
  }

  /** The programs as they were when they were first asked for. They are watched from then on. */
  async programsOf(setup: Setup): Promise<readonly Program[]> {
    return (await this.#watch(setup))?.programs ?? [];
  }

  /** The names of what differs from an earlier state. If nothing does, this watch continues that state. */
  async differencesFrom({ files, inputs = this.#inputs, images = {}, outputs, setups }: CodeState): Promise<string[]> {
    const pathOf = (name: string): string => resolve(this.#project.base, name);
    const names = [
      ...Object.keys({ ...inputs, ...this.#inputs }).filter((name) => inputs[name] !== this.#inputs[name]),
      ...Object.entries(images).flatMap(([name, id]) => (imageIdOf(name) === id ? [] : `image ${name}`)),
    ];
    for (const { setup, programs } of setups)
      names.push(...differingPrograms(programs, await this.programsOf(withKnownSecrets(setup))));
    const written = [...outputs.map(pathOf), ...this.#outputs];
    const edited = Object.keys(files).filter((name) => digestOfFile(pathOf(name)) !== files[name]);
    const added = [...this.#files.keys()].filter(isCode).map((path) => this.#nameOf(path));
    for (const name of [...edited, ...added.filter((one) => !Object.hasOwn(files, one))])
      if (!written.some((output) => isWithin(pathOf(name), output))) names.push(name);
    if (names.length === 0) for (const path of written) this.#addOutput(path);
    return [...new Set(names)];
  }

  /** Checks the code before, while and after a job executes on this machine. See `changed` for the result. */
  async during<Result>(request: UnitRequest, work: () => Promise<Result>): Promise<Result> {
    const own = await this.#watch(request);
    if (own === undefined && this.#files.size === 0) return work();
    const check = (): void => {
      for (const name of own?.changes() ?? []) this.#changed.add(name);
      this.check();
    };
    check();
    const endFirstJob = this.#beginFirstJob(request);
    if (this.#jobs++ === 0) this.#timer = setInterval(() => this.check(), pollEveryMs).unref();
    try {
      return await work();
    } finally {
      if (--this.#jobs === 0) clearInterval(this.#timer);
      endFirstJob?.();
      check();
    }
  }

  /** Without `force`, does nothing if the previous check was expensive and recent. */
  check(force = false): void {
    const startMs = monotonicMs();
    if (startMs < this.#nextCheckMs && !force) return;
    for (const name of this.#watched.flatMap((watched) => watched.changes())) this.#changed.add(name);
    for (const [path, digest] of this.#files) {
      if (digestOfFile(path) === digest || this.#isOutput(path) || (this.#firstJobs > 0 && this.#isSettings(path)))
        continue;
      this.#changed.add(this.#nameOf(path));
    }
    this.#nextCheckMs = startMs + (monotonicMs() - startMs) / maxShareOfTime;
  }

  /**
   * A node may write files into its project, such as its own settings. New files, and settings that are written during
   * the first job of a kind, are taken for such output. Code that exists never is.
   */
  #beginFirstJob({ system, environment, options, nemesis }: UnitRequest): (() => void) | undefined {
    const kind = JSON.stringify([system, environment, options, nemesis]);
    // A simulated node cannot write real files.
    if (environmentNamed(environment).nodes === 'virtual' || this.#kindsOfJob.has(kind)) return undefined;
    this.#kindsOfJob.add(kind);
    this.check(true);
    this.#firstJobs++;
    const existing = new Set(this.#project.files());
    const settings = [...this.#files.keys()].filter((path) => this.#isSettings(path));
    const times = settings.map((path) => statsOf(path)?.mtimeMs);
    return () => {
      this.#firstJobs--;
      for (const path of this.#project.files()) if (!existing.has(path)) this.#addOutput(path);
      const written = settings.filter((path, at) => statsOf(path)?.mtimeMs !== times[at] && !this.#isOutput(path));
      for (const path of written) this.#addOutput(path);
      if (written.length === 0) return;
      const names = describeFiles(written.map((path) => this.#nameOf(path)));
      this.#notify(`${names}: written during a run, so regarded as its output and not as part of the code`);
    };
  }

  #watch(given: Setup): Promise<Watched> | undefined {
    if (isReference(given.system)) return undefined;
    const setup = setupOf(given);
    const key = JSON.stringify(setup);
    if (!this.#setups.has(key)) this.#setups.set(key, this.#startWatching(setup));
    return this.#setups.get(key);
  }

  async #startWatching(setup: Setup): Promise<Watched> {
    let watched: Watched = { setup, programs: [], changes: () => [] };
    try {
      const commands = await plannedPrograms(setup);
      let latest: Fingerprint = fingerprintOf(commands);
      const { programs, settings, outputs } = latest;
      const changes = (): string[] => {
        if (latest.mayBeOutdated()) latest = attempt(() => fingerprintOf(commands)) ?? latest;
        return differingPrograms(programs, latest.programs);
      };
      watched = { setup, programs, changes };
      for (const path of settings) if (!this.#files.has(path)) this.#files.set(path, digestOfFile(path));
      for (const path of outputs) this.#addOutput(path);
      for (const name of await plannedImages(setup)) {
        const id = this.#images.get(name) ?? imageIdOf(name);
        if (id !== undefined) this.#images.set(name, id);
      }
    } catch (error) {
      const line = `warning: cannot identify the programs of system '${setup.system}': ${(error as Error)?.message}`;
      if (!this.#warnings.has(line)) this.#notify(oneLine(line));
      this.#warnings.add(line);
    }
    this.#watched.push(watched);
    this.revision++;
    return watched;
  }

  #addOutput(path: string): void {
    if (!this.#outputs.has(path)) this.revision++;
    this.#outputs.add(path);
  }

  #isOutput(path: string): boolean {
    return [...this.#outputs].some((output) => isWithin(path, output));
  }

  #isSettings(path: string): boolean {
    return !isCode(path) && !this.#project.definitions.includes(path);
  }

  #nameOf(path: string): string {
    return relative(this.#project.base, path).replaceAll(sep, '/');
  }
}
