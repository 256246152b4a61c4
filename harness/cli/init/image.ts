import { tcpPorts } from '../../config/compose-services.ts';
import { inspectOrPull } from '../../environments/docker/user-image.ts';
import { engine } from '../../environments/engine/engine.ts';
import { printable } from '../../support/terminal.ts';

/** The lines inside the field `start`, from the image's metadata. A value that cannot be proposed is commented out. */
export async function draftImage(
  name: string,
  command: readonly string[] | undefined,
  isConfig: boolean,
): Promise<string[]> {
  const { Config } = await inspectOrPull(await engine(), name, (line) => process.stderr.write(`${printable(line)}\n`));
  const [comment, end] = isConfig ? ['//', ','] : ['#', ''];
  const field = (key: string, value: unknown, example?: unknown): string =>
    `${value === undefined ? `${comment} ` : ''}${key}: ${JSON.stringify(value ?? example)}${end}`;
  const ports = tcpPorts(Object.keys(Config.ExposedPorts ?? {})).sort((a, b) => a - b);
  const volumes = Object.keys(Config.Volumes ?? {}).map((path) => path.replace(/\/$/, ''));
  return [
    field('image', name),
    `${comment} Replaces the image's CMD, and follows its ENTRYPOINT, which is ${JSON.stringify(Config.Entrypoint ?? [])}.`,
    `${comment} It can use node, peer, nodes (each with name and peer), host, address, clientPort, peerPort and directory.`,
    field('command', command, Config.Cmd ?? ['--name={{node}}']),
    field('environment', undefined, { PEERS: "{{$join(nodes.peer, ',')}}" }),
    field('files', undefined, { '/etc/server.conf': 'name {{node}}' }),
    `${comment} Check: the ports for clients and for peers. The image exposes ${ports.join(', ') || 'none'}.`,
    field('clientPort', ports[0], 8000),
    field('peerPort', undefined, ports[1] ?? 7000),
    `${comment} Check: the directory of the data, which gets the disk faults. The image's volumes are ${JSON.stringify(volumes)}.`,
    field('directory', volumes.length === 1 ? volumes[0] : undefined, volumes[0] ?? '/data'),
    `${field('nodes', undefined, 1)} ${comment} for a server without replicas`,
  ];
}
