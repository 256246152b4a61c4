import type Docker from 'dockerode';
import { anyRunFilter, isOwnerAlive, runFilter, runOf } from './labels.ts';

/** Removes this run's containers and network. */
export const removeRunResources = (engine: Docker, cluster: string): Promise<void> =>
  remove(engine, runFilter(cluster), () => true);

/** Removes the containers and networks of harnesses that have died. Resolves to their run ids. */
export async function cleanDocker(engine: Docker): Promise<readonly string[]> {
  const runs = new Set<string>();
  await remove(engine, anyRunFilter, (labels) => {
    if (isOwnerAlive(labels)) return false;
    runs.add(runOf(labels));
    return true;
  });
  return [...runs];
}

async function remove(
  engine: Docker,
  filters: { label: string[] },
  shouldRemove: (labels: Readonly<Record<string, string>>) => boolean,
): Promise<void> {
  const containers = await engine.listContainers({ all: true, filters });
  await Promise.all(
    containers
      .filter(({ Labels }) => shouldRemove(Labels))
      .map(({ Id }) => engine.getContainer(Id).remove({ force: true, v: true }).catch(ignoreIfRemoved)),
  );
  const networks = await engine.listNetworks({ filters });
  await Promise.all(
    networks
      .filter(({ Labels }) => shouldRemove(Labels ?? {}))
      .map(({ Id }) => engine.getNetwork(Id).remove().catch(ignoreIfRemoved)),
  );
}

/** Containers also remove themselves, so ignore one that is already removed or being removed. */
function ignoreIfRemoved(error: { readonly statusCode?: number }): void {
  if (error.statusCode !== 404 && error.statusCode !== 409) throw error;
}
