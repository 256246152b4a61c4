import type Docker from 'dockerode';
import type { NodeStart } from '../../store/violation-record.ts';

/** How the engine starts a container. The environment includes that of the image. */
export function startOfContainer(node: string, { Path, Args, Config, Mounts }: Docker.ContainerInspectInfo): NodeStart {
  const variables = (Config.Env ?? []).map((variable) => {
    const [name = '', ...value] = variable.split('=');
    return [name, value.join('=')];
  });
  return {
    node,
    words: [Path, ...(Args ?? [])],
    environment: Object.fromEntries(variables),
    files: {},
    image: Config.Image,
    mounts: (Mounts ?? []).map(({ Destination }) => Destination).sort(),
  };
}
