import type Docker from 'dockerode';
import { EnvironmentError } from '../../support/errors.ts';
import { imageExists } from './base-image.ts';
import { toolboxDirectory } from './inside/toolbox-paths.ts';
import { labelsOf } from './labels.ts';
import { removeContainer } from './remove-resources.ts';

/** Its value is the node image that filled the volume. */
const label = 'faultline.toolbox';

/** Resolves to the name of the volume. Several processes may call this at once. @throws EnvironmentError */
export async function ensureToolbox(engine: Docker, image: string): Promise<string> {
  const name = image.replace('node:', 'toolbox-');
  await removeOutdated(engine);
  await engine.createVolume({ Name: name, Labels: { [label]: image } });
  const container = await engine.createContainer({
    Image: image,
    User: 'root',
    Entrypoint: ['sh', 'docker/toolbox.sh'],
    Labels: labelsOf('toolbox'),
    Tty: true,
    HostConfig: { NetworkMode: 'none', Binds: [`${name}:${toolboxDirectory}`] },
  });
  try {
    await container.start();
    if ((await container.wait()).StatusCode === 0) return name;
    const output = await container.logs({ stdout: true, stderr: true, tail: 3 });
    throw new EnvironmentError(`cannot fill the volume ${name}: ${String(output).trim()}`);
  } finally {
    await removeContainer(container);
  }
}

async function removeOutdated(engine: Docker): Promise<void> {
  const { Volumes } = await engine.listVolumes({ filters: { label: [label] } });
  for (const { Name, Labels } of Volumes ?? []) {
    if (await imageExists(engine, String(Labels[label]))) continue;
    // Another run may be using or removing it.
    await engine
      .getVolume(Name)
      .remove()
      .catch(() => undefined);
  }
}
