/** Undoes what a run did to a Compose project: for its normal stop, its watchdog and `faultline clean`. */

import { rmSync } from 'node:fs';
import { setTimeout as wait } from 'node:timers/promises';
import type Docker from 'dockerode';
import { composeLabels } from '../../config/compose-services.ts';
import { EnvironmentError } from '../../support/errors.ts';
import { isAlive, send } from '../../support/process-table.ts';
import { isOwnerAlive, runOf } from '../engine/labels.ts';
import { removeRunResources } from '../engine/remove-resources.ts';
import { removeLeftoverRules } from './network-helper.ts';
import { currentEngine, type ProjectState, projectStateFiles, readState } from './project-state.ts';

const retryMs = 250;
const limitMs = 40_000;
/** The engine completes the requests of a killed `compose up`, so resources can still appear. */
const settleMs = 1000;

/**
 * Removes a project that the run started, or restarts and resumes the containers that it stopped in a project that it
 * joined. Then deletes the state file. Several processes may do this at once. @throws EnvironmentError
 */
export async function release(engine: Docker, path: string, state: ProjectState): Promise<void> {
  const { up, isOurs, stopped, project } = state;
  if (up !== undefined && isAlive(up)) send(-up.pid, 'SIGKILL');
  const endMs = performance.now() + limitMs;
  for (let isSettled = up === undefined; ; ) {
    try {
      if (isOurs) await removeProject(engine, state);
      else await settleAll(stopped.map((id) => revive(engine.getContainer(id)).catch(ignoreStatus(304, 404))));
      if (isSettled) break;
      isSettled = true;
      await wait(settleMs);
    } catch (error) {
      if (performance.now() > endMs)
        throw new EnvironmentError(
          `cannot ${isOurs ? 'remove' : 'restore'} the Compose project '${project}': ${(error as Error).message.trim()}; 'faultline clean' tries again`,
          { cause: error },
        );
      await wait(retryMs);
    }
  }
  for (const file of [`${path}.tmp`, path]) rmSync(file, { force: true });
}

async function revive(container: Docker.Container): Promise<void> {
  const { State } = await container.inspect();
  if (State.Paused) await container.unpause();
  else if (!State.Running) await container.start();
}

/** Compose labels only what it creates, so a volume or network that existed before never has the unique name's label. */
async function removeProject(engine: Docker, state: ProjectState): Promise<void> {
  const { project, owner, layers = [], buildContainers = [] } = state;
  const filters = { label: [`${composeLabels.project}=${project}`] };
  const removeAll = (removals: readonly Promise<unknown>[]) =>
    settleAll(removals.map((removal) => removal.catch(ignoreStatus(404))));
  await removeRunResources(engine, runOf(owner));
  const containers = await engine.listContainers({ all: true, filters });
  await removeAll(containers.map(({ Id }) => engine.getContainer(Id).remove({ force: true, v: true })));
  await removeAll((await engine.listNetworks({ filters })).map(({ Id }) => engine.getNetwork(Id).remove()));
  const { Volumes } = await engine.listVolumes({ filters });
  await removeAll((Volumes ?? []).map(({ Name }) => engine.getVolume(Name).remove()));
  await removeAll(buildContainers.map((id) => engine.getContainer(id).remove({ force: true })));
  await restoreTags(engine, state);
  // By tag: the build cache may have returned an image that also has a tag of the user's.
  const images = await engine.listImages({ filters: { reference: [`${project}*`] } });
  const tags = images.flatMap(({ RepoTags }) => RepoTags ?? []).filter((tag) => tag.startsWith(project));
  // 409: a container of the user's runs the same image, or another image is built on it.
  for (const tag of tags) await engine.getImage(tag).remove().catch(ignoreStatus(404, 409));
  for (const id of layers.toReversed()) {
    const layer = await engine.getImage(id).inspect().catch(ignoreStatus(404));
    if (layer !== undefined && !layer.RepoTags?.length)
      await engine.getImage(id).remove().catch(ignoreStatus(404, 409));
  }
}

export async function restoreTags(engine: Docker, { borrowedTags = [] }: ProjectState): Promise<void> {
  for (const { name, previous } of borrowedTags)
    await (previous === undefined
      ? engine.getImage(name).remove()
      : engine.getImage(previous).tag({ repo: name })
    ).catch(ignoreStatus(404));
}

async function settleAll(work: readonly Promise<unknown>[]): Promise<void> {
  for (const result of await Promise.allSettled(work)) if (result.status === 'rejected') throw result.reason;
}

export const ignoreStatus =
  (...codes: readonly number[]) =>
  (error: { readonly statusCode?: number }): undefined => {
    if (!codes.includes(error.statusCode ?? 0)) throw error;
  };

/** A helper removes its own rules, unless it was killed too. */
async function removeRules(engine: Docker, { project, owner }: ProjectState): Promise<void> {
  const cluster = runOf(owner);
  await removeRunResources(engine, cluster);
  const containers = await engine.listContainers({ filters: { label: [`${composeLabels.project}=${project}`] } });
  await removeLeftoverRules(
    { engine, cluster },
    containers.map(({ Id }) => Id),
  );
}

/** Releases the projects of harnesses that have died. Returns what was done, and what could not be. */
export async function cleanCompose(engine: Docker | undefined): Promise<{ lines: string[]; errors: string[] }> {
  const lines: string[] = [];
  const errors: string[] = [];
  for (const path of projectStateFiles()) {
    try {
      const state = readState(path);
      if (state === undefined || isOwnerAlive(state.owner)) continue;
      const project = `the Compose project '${state.project}'`;
      if (engine === undefined || state.engine !== currentEngine())
        throw new Error(`cleaning ${project} needs the Docker engine at ${state.engine || 'the default socket'}`);
      if (!state.isOurs) await removeRules(engine, state);
      await release(engine, path, state);
      lines.push(`run ${runOf(state.owner)}: ${state.isOurs ? 'removed' : 'restored'} ${project}`);
    } catch (error) {
      errors.push((error as Error).message);
    }
  }
  return { lines, errors };
}
