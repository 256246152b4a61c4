import type Docker from 'dockerode';
import { anyRunFilter, isOwnerAlive, runFilter, runOf } from './labels.ts';

/** Removes this run's containers, network and volumes. */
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
    containers.filter(({ Labels }) => shouldRemove(Labels)).map(({ Id }) => removeContainer(engine.getContainer(Id))),
  );
  const networks = await engine.listNetworks({ filters });
  await Promise.all(
    networks
      .filter(({ Labels }) => shouldRemove(Labels ?? {}))
      .map(({ Id }) => engine.getNetwork(Id).remove().catch(ignoreIfRemoved)),
  );
  const { Volumes } = await engine.listVolumes({ filters });
  await Promise.all(
    (Volumes ?? [])
      .filter(({ Labels }) => shouldRemove(Labels))
      .map(({ Name }) => engine.getVolume(Name).remove().catch(ignoreIfRemoved)),
  );
}

const removalTimeoutMs = 15_000;

/** Waits for a container that is removing itself, because its volumes are in use until then. */
export async function removeContainer(container: Docker.Container): Promise<void> {
  try {
    await container.remove({ force: true, v: true });
  } catch (error) {
    ignoreIfRemoved(error as { readonly statusCode?: number });
    await container
      .wait({ condition: 'removed', abortSignal: AbortSignal.timeout(removalTimeoutMs) })
      .catch(() => undefined);
  }
}

/** Containers also remove themselves, so ignore one that is already removed or being removed. */
function ignoreIfRemoved(error: { readonly statusCode?: number }): void {
  if (error.statusCode !== 404 && error.statusCode !== 409) throw error;
}
