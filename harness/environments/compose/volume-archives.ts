import type Docker from 'dockerode';
import type { DataArchive } from '../cluster/environment.ts';
import { bytesIn, volumeArchive } from '../engine/data-archives.ts';
import { stateDirectory } from '../engine/inside/toolbox-paths.ts';
import { ignoreStatus } from './release.ts';

/** Kills the containers, so that their writable volumes do not change while they are read. */
export async function volumeArchives(
  engine: Docker,
  inspections: ReadonlyMap<string, Docker.ContainerInspectInfo>,
  signal: AbortSignal,
): Promise<DataArchive[]> {
  const mounts = [...inspections].flatMap(([node, { Id, Mounts }]) =>
    (Mounts ?? [])
      .filter(({ Type, RW, Destination }) => Type === 'volume' && RW && Destination !== stateDirectory)
      .map(({ Name, Destination }) => ({ node, container: engine.getContainer(Id), volume: Name, path: Destination })),
  );
  const distinct = mounts.filter(({ volume }, at) => mounts.findIndex((other) => other.volume === volume) === at);
  const archives = await Promise.all(
    distinct.map(async ({ node, container, path }) => ({
      node,
      path,
      bytes: await bytesIn(container, path, signal),
      read: () => volumeArchive(container, path, signal),
    })),
  );
  const writers = new Set(mounts.map(({ container }) => container.id));
  await Promise.all([...writers].map((id) => engine.getContainer(id).kill().catch(ignoreStatus(409))));
  return archives;
}
