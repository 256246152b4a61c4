import type Docker from 'dockerode';
import type { NodeName } from '../../../nemesis/cluster.ts';
import { EnvironmentError } from '../../support/errors.ts';
import { hostProgram } from '../engine/image-files.ts';
import { labelsOf } from '../engine/labels.ts';
import { clientPort } from './host.ts';

const loopControl = '/dev/loop-control';
/** The limit applies to tasks, so threads count too (Linux, admin-guide/cgroup-v1/pids.rst). */
const maxPids = 4096;

/** Creates a network for this run's containers only, and returns its name. */
export async function createNetwork(engine: Docker, cluster: string): Promise<string> {
  const name = `faultline-${cluster}`;
  // Partitions use IPv4 rules, and an engine may be configured to enable IPv6 by default.
  const network = await engine.createNetwork({
    Name: name,
    Driver: 'bridge',
    EnableIPv6: false,
    Labels: labelsOf(cluster),
  });
  const { EnableIPv6 } = (await network.inspect()) as { readonly EnableIPv6?: boolean };
  if (EnableIPv6)
    throw new EnvironmentError('the engine creates IPv6 networks, where links cannot be cut: turn IPv6 off');
  return name;
}

export interface ContainerSpec {
  readonly cluster: string;
  readonly node: NodeName;
  readonly image: string;
  readonly network: string;
  /** Host directories to mount read-only, keyed by their path in the container. */
  readonly mounts: Readonly<Record<string, string | undefined>>;
  /** The client port to publish, on the loopback interface only. Defaults to any free port. */
  readonly port: number | undefined;
  readonly memoryBytes: number;
  /** Whether the Docker host has loop devices, which power loss requires. */
  readonly hasLoopDevices: boolean;
}

/** Creates the container without starting it. It exits when its stdin closes, and is then removed with its data. */
export function createHost(
  engine: Docker,
  { cluster, node, image, network, mounts, port, memoryBytes, hasLoopDevices }: ContainerSpec,
): Promise<Docker.Container> {
  const clients = `${clientPort}/tcp`;
  return engine.createContainer({
    name: `faultline-${cluster}-${node}`,
    Hostname: node,
    Image: image,
    User: 'root',
    Cmd: [hostProgram],
    Labels: labelsOf(cluster),
    OpenStdin: true,
    StdinOnce: true,
    ExposedPorts: { [clients]: {} },
    HostConfig: {
      AutoRemove: true,
      NetworkMode: network,
      Binds: Object.entries(mounts).flatMap(([inside, outside]) => (outside ? [`${outside}:${inside}:ro`] : [])),
      PortBindings: { [clients]: [{ HostIp: '127.0.0.1', HostPort: port === undefined ? '' : String(port) }] },
      // Reaps what start scripts leave behind.
      Init: true,
      // Needed for the firewall, slow syncs, and the file system that simulates power loss (loop devices, major number
      // 7). Only the container's first process has these privileges: the node runs as an unprivileged user.
      CapAdd: ['NET_ADMIN', 'SYS_ADMIN', 'SYS_PTRACE'],
      SecurityOpt: ['apparmor=unconfined'],
      DeviceCgroupRules: ['b 7:* rwm'],
      Devices: hasLoopDevices
        ? [{ PathOnHost: loopControl, PathInContainer: loopControl, CgroupPermissions: 'rwm' }]
        : [],
      Memory: memoryBytes,
      // The usual size on a server (tmpfs(5), size). Docker's default of 64 MB is too small for PostgreSQL.
      ShmSize: memoryBytes / 2,
      PidsLimit: maxPids,
    },
  });
}

/** Whether the container failed to start because the Docker host has no loop devices. */
export const isMissingLoopDevices = (error: unknown): boolean => String((error as Error).message).includes(loopControl);

const periodUs = 100_000;

/** Limits the container to `share` of one CPU. Undefined removes the limit. */
export async function limitCpu(container: Docker.Container, share: number | undefined): Promise<void> {
  const quota = share === undefined ? -1 : Math.max(1000, Math.round(share * periodUs));
  await container.update({ CpuPeriod: periodUs, CpuQuota: quota });
}

/** Total time for which the kernel has throttled the container for exceeding its CPU quota. */
export async function throttledMs(container: Docker.Container): Promise<number> {
  const { cpu_stats } = await container.stats({ stream: false, 'one-shot': true });
  return cpu_stats.throttling_data.throttled_time / 1e6;
}
