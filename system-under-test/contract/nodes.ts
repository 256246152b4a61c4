import type { ServiceLogin } from './service.ts';

/** Parameters for starting one node process. All addresses are loopback or container addresses, as `host:port`. */
export interface NodeLaunch {
  readonly id: string;
  /** How many times the node has started without data, from 1. A node that lost its data is a new member. */
  readonly generation: number;
  /** The cluster's members when this node starts. A node that is not among them waits to be added. */
  readonly members: readonly string[];
  /**
   * The address at which this node reaches each peer: the link's proxy, or the peer itself. With
   * `NodeProcesses.fixedPorts`, the shared address of every node, including this one.
   */
  readonly peers: Readonly<Record<string, string>>;
  readonly host: string;
  /** 0 lets the operating system choose; the node then announces the port. */
  readonly clientPort: number;
  readonly peerPort: number;
  /** Additional ports to listen on, keyed by the names in `NodeProcesses.furtherPorts`. */
  readonly ports: Readonly<Record<string, number>>;
  /** The shared addresses of the additional ports, including this node's: by node, then by name. */
  readonly addresses: Readonly<Record<string, Readonly<Record<string, string>>>>;
  /** By role that this node depends on: the addresses at which it reaches the role's nodes. */
  readonly dependencies?: Readonly<Record<string, readonly string[]>>;
  /** By role that has a `service`. */
  readonly logins?: Readonly<Record<string, ServiceLogin>>;
  readonly dataDirectory: string;
  /** The directory in which `NodeProcesses.npmPackage` is installed. */
  readonly packageFolder?: string;
  /** Unique to the run. A node rejects peers and clients of another cluster. */
  readonly cluster: string;
  readonly seed: number;
  readonly options: Readonly<Record<string, string>>;
  readonly bugs: readonly string[];
  /** Enables the clock and disk test hooks, on the loopback interface only. */
  readonly testHooks: boolean;
}

/**
 * The command that starts a node. `program` defaults to the running Node.js executable, in which case the process
 * writes an `Announcement` as its first line of standard output.
 */
export interface Command {
  readonly program?: string;
  readonly arguments: readonly string[];
  /** Added to the default environment variables. */
  readonly environment?: Readonly<Record<string, string>>;
  /** Text to write before the start, by absolute path. */
  readonly files?: Readonly<Record<string, string>>;
}

/** A command as the operating system receives it. */
export interface ProgramCommand {
  /** The program and its arguments. */
  readonly words: readonly string[];
  /** Default: the working directory of the harness. */
  readonly directory?: string | undefined;
  readonly environment?: Command['environment'] | undefined;
}

export interface Announcement {
  readonly event: 'listening';
  readonly clientPort: number;
  readonly peerPort: number;
}

/** The image that has a system's program. */
export interface NodeImage {
  /** Its name, or the directory to build it from, relative to `NodeProcesses.folder`. */
  source(): Promise<string>;
  readonly isBuilt: boolean;
  /** Whether a `Command` starts with its own entrypoint. One without `program` stands for the image's own command. */
  readonly replacesEntrypoint: boolean;
  /** Where the image expects its data and its ports, if it does. */
  readonly directory?: string | undefined;
  readonly clientPort?: number | undefined;
  readonly peerPort?: number | undefined;
}

/** How to run a system's nodes as processes, locally or in containers. */
export interface NodeProcesses {
  command(launch: NodeLaunch): Command | Promise<Command>;
  /**
   * The harness assigns the ports (one shared by clients and peers, or two), nodes announce nothing, and each node has
   * a single address for all peers. If absent, nodes announce their ports and each link has its own address.
   */
  readonly fixedPorts?: 'one' | 'two';
  /** With `fixedPorts`: names of additional TCP ports for traffic between nodes. Link faults affect all of them. */
  readonly furtherPorts?: readonly string[];
  /**
   * With `fixedPorts`: nodes advertise their own addresses, so they are not given those of proxies. Link faults then
   * require namespaces, the tracer or containers.
   */
  readonly direct?: true;
  /** With `fixedPorts`, and without an image: the ports that every node uses, each at an address of its own. */
  readonly stockPorts?: Pick<NodeImage, 'clientPort' | 'peerPort'>;
  /** The operating-system user of local processes, if the harness runs as root. A role has its own. */
  readonly user?: string;
  /** Absolute path of the working directory. Containers get a read-only copy, unless there is an `image`. */
  readonly folder?: string;
  /** The nodes then run only in containers. */
  readonly image?: NodeImage;
  /** The npm package that provides the system, with its exact version. */
  npmPackage?(): Promise<string>;
  /** Memory that a node may use in a container. */
  readonly memoryBytes?: number;
  /** Shell command that installs the system in a Debian container. */
  readonly install?: string;
  /** For a built-in system: the node's entry point, which images precompile. */
  readonly main?: string;
  /** How long a cluster may take to become ready. Default: 15 s. */
  readonly readyWithinMs?: number;
  /** Caps the cluster size regardless of the requested size: 1 for standalone servers. */
  readonly maxNodes?: number;
  /** The only cluster sizes that work. */
  readonly sizes?: readonly number[];
}

/** Of any cluster but one with `System.stdio`. */
export const maxClusterSize = 9;

type Sized = Pick<NodeProcesses, 'maxNodes' | 'sizes'> | undefined;

/** The sizes that are known to work, or undefined for all. A cluster may need every node of its maximum. */
export function clusterSizes({ maxNodes = Infinity, sizes }: Sized = {}): readonly number[] | undefined {
  return sizes ?? (maxNodes <= maxClusterSize ? [maxNodes] : undefined);
}

/** The size of a cluster when faultline would prefer `wanted` nodes. */
export const chosenSize = (processes: Sized, wanted: number): number =>
  nearestSize(clusterSizes(processes) ?? [wanted], wanted);

/** The size of a cluster when a request asks for `wanted` nodes. */
export const requestedSize = (processes: Sized, wanted: number): number =>
  nearestSize(processes?.sizes ?? [Math.min(wanted, processes?.maxNodes ?? wanted)], wanted);

/** The largest size up to `wanted`, or else the smallest one. */
const nearestSize = (sizes: readonly number[], wanted: number): number =>
  Math.max(Math.min(...sizes), ...sizes.filter((size) => size <= wanted));
