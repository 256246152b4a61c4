/** The directories of the system and of its npm packages, which all containers of a run share. */
import { resolve } from 'node:path';
import type Docker from 'dockerode';
import type { Notify } from '../../cluster/descriptor.ts';
import type { ClusterPlan } from '../../cluster/environment.ts';
import { labelsOf } from '../../engine/labels.ts';
import { copyInto, copyLimit, listDirectory } from '../copied-directory.ts';
import { packageHome, systemDirectory, upgradeHome } from '../host.ts';

export interface SharedDirectory {
  readonly mount: Docker.MountSettings;
  /** Call this for one container that has the mount. */
  fill?(container: Docker.Container): Promise<void>;
}

export function sharedDirectories(
  engine: Docker,
  plan: ClusterPlan,
  clusterId: string,
  notify: Notify,
): Promise<SharedDirectory[]> {
  const { folder, image } = plan.system.processes ?? {};
  const sources = {
    [systemDirectory]: image === undefined ? folder : undefined,
    [packageHome]: plan.npmPackage?.home,
    [upgradeHome]: plan.upgraded?.npmPackage?.home,
  };

  async function share(source: string, Target: string): Promise<SharedDirectory> {
    const listing = listDirectory(source, resolve(plan.storeDirectory));
    if (listing === undefined) {
      notify(
        `${source} has over ${copyLimit}, so it is mounted instead of copied; if the nodes cannot read it, use start.build`,
      );
      return { mount: { Type: 'bind', Source: source, Target, ReadOnly: true } };
    }
    const Name = `faultline-${clusterId}-${Target.slice(1)}`;
    await engine.createVolume({ Name, Labels: labelsOf(clusterId) });
    return {
      mount: { Type: 'volume', Source: Name, Target },
      fill: (container) => copyInto(container, Target, source, listing),
    };
  }

  return Promise.all(
    Object.entries(sources).flatMap(([target, source]) => (source ? [share(resolve(source), target)] : [])),
  );
}
