/** What a run must undo in a Compose project. Each change is written to disk before it is made. */
import { randomBytes } from 'node:crypto';
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { z } from 'zod';
import { requirePrivate, stateFiles, writableDirectory } from '../control/private-state.ts';
import { configuredDockerHost } from '../engine/context.ts';
import { labelsOf } from '../engine/labels.ts';

export const uniqueProjectName = (): string => `faultline-${randomBytes(8).toString('hex')}`;

const stateSchema = z
  .object({
    version: z.literal(1),
    /** The labels of the run, which identify its harness. */
    owner: z.record(z.string(), z.string()),
    /** Empty for the default engine. */
    engine: z.string(),
    project: z.string(),
    /** Whether the run started the project, rather than joined it. */
    isOurs: z.boolean(),
    /** The process of `compose up`. */
    up: z.object({ pid: z.int().min(2), started: z.string() }).optional(),
    /** The short ids of the images that the builds have created. */
    layers: z.array(z.string().regex(/^[\da-f]{12}$/)).optional(),
    /** Those of their containers. A current Compose leaves that of a failed step. */
    buildContainers: z.array(z.string().regex(/^[\da-f]{12}$/)).optional(),
    /** The user's image names that refer to the copy's images during its builds, with the ids that they had before. */
    borrowedTags: z.array(z.object({ name: z.string(), previous: z.string().optional() })).optional(),
    /** The ids of the containers that the run has killed or paused. */
    stopped: z.array(z.string().regex(/^[\da-f]{64}$/)),
  })
  .refine(({ project, isOurs }) => !isOurs || /^faultline-[\da-f]{16}$/.test(project));

export type ProjectState = z.infer<typeof stateSchema>;

export const currentEngine = (): string => configuredDockerHost() ?? '';

export class StateFile {
  readonly path: string;
  #state: ProjectState;

  constructor(cluster: string, project: string, isOurs: boolean) {
    this.path = join(writableDirectory('compose'), `${cluster}.json`);
    this.#state = { version: 1, owner: labelsOf(cluster), engine: currentEngine(), project, isOurs, stopped: [] };
    this.update({});
  }

  get state(): ProjectState {
    return this.#state;
  }

  update(change: Partial<ProjectState>): void {
    this.#state = { ...this.#state, ...change };
    writeFileSync(`${this.path}.tmp`, `${JSON.stringify(this.#state)}\n`, { mode: 0o600 });
    renameSync(`${this.path}.tmp`, this.path);
  }

  setStopped(container: string, isStopped: boolean): void {
    const others = this.#state.stopped.filter((id) => id !== container);
    try {
      this.update({ stopped: isStopped ? [...others, container] : others });
    } catch (error) {
      // A full disk must prevent a fault, but not fail a heal.
      if (isStopped) throw error;
    }
  }
}

export const projectStateFiles = (): string[] => stateFiles('compose');

/** Undefined if the file has been removed. @throws Error if it is damaged or not private */
export function readState(path: string): ProjectState | undefined {
  try {
    requirePrivate(dirname(path));
    requirePrivate(path);
    return stateSchema.parse(JSON.parse(readFileSync(path, 'utf8')));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error instanceof SyntaxError || error instanceof z.ZodError ? new Error(`${path} is damaged`) : error;
  }
}
