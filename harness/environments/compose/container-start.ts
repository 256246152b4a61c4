import type Docker from 'dockerode';
import type { NodeStart } from '../../store/violation-record.ts';
import { variablesIn } from '../engine/variables.ts';

/** How the engine starts a container. The environment includes that of the image. */
export function startOfContainer(node: string, { Path, Args, Config, Mounts }: Docker.ContainerInspectInfo): NodeStart {
  return {
    node,
    words: [Path, ...(Args ?? [])],
    environment: variablesIn(Config.Env),
    files: {},
    image: Config.Image,
    mounts: (Mounts ?? []).map(({ Destination }) => Destination).sort(),
  };
}
