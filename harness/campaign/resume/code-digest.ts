/** Digests of the user's files and programs. They are taken at the start, and compared at the end and on `--resume`. */
import { relative, sep } from 'node:path';
import { z } from 'zod';
import { isReference } from '../../../system-under-test/load-one.ts';
import { imageIdOf, localInputs } from '../../config/code/code-inputs.ts';
import { builtInCode, type Project } from '../../config/code/code-version.ts';
import { digestOfFile } from '../../config/programs/files.ts';
import { differingPrograms, fingerprintOf, type Program } from '../../config/programs/fingerprint.ts';
import { isCode } from '../../config/programs/sources.ts';
import { withKnownSecrets, withoutSecretOptions } from '../../config/secret-options.ts';
import type { Notify } from '../../environments/cluster/descriptor.ts';
import { attempt, isWithin } from '../../support/paths.ts';
import { oneLine } from '../../support/terminal.ts';
import { plannedPrograms, type Setup, setupOf } from './planned-programs.ts';

const part = z.object({ name: z.string(), digest: z.string() });
const options = z.record(z.string(), z.string());

/** What a later process needs to decide whether it has the same code. */
export const codeState = z.object({
  faultline: z.string(),
  setups: z.array(z.object({ system: z.string(), environment: z.string(), nodes: z.number(), options })),
  parts: z.array(part),
});

export type CodeState = z.infer<typeof codeState>;
type Part = z.infer<typeof part>;

/** `server.mjs, lib.mjs and 3 more files`. */
export const describeFiles = (names: readonly string[]): string =>
  names.length <= 3 ? names.join(', ') : `${names.slice(0, 2).join(', ')} and ${names.length - 2} more files`;

export class CodeDigest {
  /** The setups whose programs are covered. */
  readonly setups: Setup[] = [];
  readonly #project: Project;
  readonly #notify: Notify;
  readonly #inputs: Part[];
  readonly #files = new Map<string, string>();
  readonly #images = new Map<string, string>();
  /** The files and directories that the commands write. */
  readonly #outputs: string[] = [];
  readonly #included = new Map<string, Promise<readonly Program[]>>();
  readonly #programs: { readonly atStart: readonly Program[]; now(): readonly Program[] }[] = [];
  readonly #changed = new Set<string>();
  #warning: string | undefined;

  constructor(project: Project, notify: Notify) {
    this.#project = project;
    this.#notify = notify;
    const inputs = project.definitions.length === 0 ? {} : localInputs(project.base, project.definitions);
    this.#inputs = Object.entries(inputs).map(([name, digest]) => ({ name, digest }));
    for (const path of project.files()) this.#files.set(path, digestOfFile(path));
  }

  /** The names of all that a comparison has found changed, even if it was changed back since. */
  get changed(): string[] {
    return [...this.#changed];
  }

  get state(): CodeState {
    const parts = [
      ...this.#inputs,
      ...this.#sources().map(([path, digest]) => ({ name: this.#nameOf(path), digest })),
      ...[...this.#images].map(([name, digest]) => ({ name: `image ${name}`, digest })),
      ...this.#programs.flatMap(({ atStart }) => atStart).map(({ name, digest }) => ({ name, digest })),
    ];
    return { faultline: builtInCode(), setups: this.setups.map(withoutSecretOptions), parts };
  }

  /** Covers the setup's programs from now on. Resolves to them as they were at the first call. */
  async include(given: Setup): Promise<readonly Program[]> {
    if (isReference(given.system)) return [];
    const setup = setupOf(given);
    const key = JSON.stringify(setup);
    const programs = this.#included.get(key) ?? this.#programsOf(setup);
    this.#included.set(key, programs);
    return programs;
  }

  /** Adds to `changed` the files and programs that differ from the start. */
  compare(): void {
    this.comparePrograms();
    for (const [path, digest] of this.#sources())
      if (digestOfFile(path) !== digest) this.#changed.add(this.#nameOf(path));
  }

  /** The part of `compare` that is cheap in a large project. */
  comparePrograms(): void {
    for (const { atStart, now } of this.#programs)
      for (const name of differingPrograms(atStart, now())) this.#changed.add(name);
  }

  /** The names of what differs from an earlier state. New settings files and images do not count: runs create them. */
  async differencesFrom({ setups, parts }: CodeState): Promise<string[]> {
    for (const setup of setups) await this.include(withKnownSecrets(setup));
    const mayBeNew = new Set([
      ...[...this.#files.keys()].filter((path) => !isCode(path)).map((path) => this.#nameOf(path)),
      ...[...this.#images.keys()].map((name) => `image ${name}`),
    ]);
    for (const { name } of parts) mayBeNew.delete(name);
    return differingPrograms(parts, this.state.parts).filter((name) => !mayBeNew.has(name));
  }

  async #programsOf(setup: Setup): Promise<readonly Program[]> {
    try {
      const { commands, images } = await plannedPrograms(setup);
      const { programs, settings, outputs } = fingerprintOf(commands);
      this.#programs.push({ atStart: programs, now: () => attempt(() => fingerprintOf(commands).programs) ?? [] });
      this.#outputs.push(...outputs);
      for (const path of settings) if (!this.#files.has(path)) this.#files.set(path, digestOfFile(path));
      for (const name of images) {
        const id = this.#images.get(name) ?? imageIdOf(name);
        if (id !== undefined) this.#images.set(name, id);
      }
      return programs;
    } catch (error) {
      const warning = `warning: cannot identify the programs of system '${setup.system}': ${(error as Error)?.message}`;
      if (warning !== this.#warning) this.#notify(oneLine(warning));
      this.#warning = warning;
      return [];
    } finally {
      this.setups.push(setup);
    }
  }

  #sources(): [path: string, digest: string][] {
    return [...this.#files].filter(([path]) => !this.#outputs.some((output) => isWithin(path, output)));
  }

  #nameOf(path: string): string {
    return relative(this.#project.base, path).replaceAll(sep, '/');
  }
}
