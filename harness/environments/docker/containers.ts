import type Docker from 'dockerode';
import type { NodeName } from '../../../nemesis/cluster.ts';
import { EnvironmentError } from '../../support/errors.ts';
import { hostProgram } from '../engine/image-files.ts';
import { helperGid } from '../engine/inside/helper-group.ts';
import { toolboxDirectory, toolboxProgram } from '../engine/inside/toolbox-paths.ts';
import { labelsOf } from '../engine/labels.ts';
import type { Privileges } from './host.ts';
import type { Images } from './images.ts';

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
  readonly images: Images;
  readonly network: string;
  readonly mounts: readonly Docker.MountSettings[];
  /** The client port, and its number on the loopback interface of the engine's host. */
  readonly published: { readonly port: number; readonly as: number } | undefined;
  readonly memoryBytes: number;
  readonly privileges: Privileges;
}

/** Creates the container without starting it. It exits when its stdin closes, and is then removed with its data. */
export function createHost(
  engine: Docker,
  { cluster, node, images, network, mounts, published, memoryBytes, privileges }: ContainerSpec,
): Promise<Docker.Container> {
  const { own } = images;
  const clients = `${published?.port}/tcp`;
  const program = own && {
    Image: own.id,
    Entrypoint: toolboxProgram(hostProgram),
    // The node still gets the image's value.
    Env: ['LD_PRELOAD='],
    Healthcheck: { Test: ['NONE'] },
  };
  return engine.createContainer({
    name: `faultline-${cluster}-${node}`,
    Hostname: node,
    ...(program ?? { Image: images.node, Cmd: [hostProgram] }),
    User: `0:${helperGid}`,
    Labels: labelsOf(cluster),
    OpenStdin: true,
    StdinOnce: true,
    ...(published && { ExposedPorts: { [clients]: {} } }),
    NetworkingConfig: { EndpointsConfig: { [network]: { Aliases: [node] } } },
    HostConfig: {
      AutoRemove: true,
      NetworkMode: network,
      Mounts: own ? [{ Type: 'volume', Source: own.toolbox, Target: toolboxDirectory, ReadOnly: true }] : [...mounts],
      ...(published && { PortBindings: { [clients]: [{ HostIp: '127.0.0.1', HostPort: String(published.as) }] } }),
      // Reaps what start scripts leave behind.
      Init: true,
      // The harness stores the output.
      LogConfig: { Type: 'none', Config: {} },
      ...settingsFor(privileges),
      Memory: memoryBytes,
      // The usual size on a server (tmpfs(5), size). Docker's default of 64 MB is too small for PostgreSQL.
      ShmSize: memoryBytes / 2,
      PidsLimit: maxPids,
    },
  });
}

/** Only the container's first process has these privileges, and not the node. Loop devices have the major number 7. */
function settingsFor({ firewall, ptrace, loopDisk }: Privileges): Docker.HostConfig {
  return {
    CapAdd: [firewall && 'NET_ADMIN', ptrace && 'SYS_PTRACE', loopDisk && 'SYS_ADMIN'].filter((name) => name !== false),
    ...(loopDisk && {
      SecurityOpt: ['apparmor=unconfined'],
      DeviceCgroupRules: ['b 7:* rwm'],
      Devices: [{ PathOnHost: loopControl, PathInContainer: loopControl, CgroupPermissions: 'rwm' }],
    }),
  };
}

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
