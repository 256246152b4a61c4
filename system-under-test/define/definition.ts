import type { ComposeProject, SshHosts } from '../contract/existing-cluster.ts';
import type { Tls } from '../contract/http.ts';
import type { JobGuarantees } from '../contract/jobs.ts';
import type { Json } from '../contract/json.ts';
import type { Leases } from '../contract/leases.ts';
import type { ListingGuarantees } from '../contract/listings.ts';
import type { OptionDeclaration } from '../contract/options.ts';
import type { RequestIds } from '../contract/request-ids.ts';
import type { allowableDoubts } from '../contract/system.ts';
import type { StartedNode } from '../contract/topology.ts';
import type { WatchGuarantees } from '../contract/watch.ts';
import type { ActionTarget, AdminDefinition, MembersDefinition, StartStep } from './actions/definition.ts';
import type { Awaitable } from './awaitable.ts';
import type { MockRouteDefinition } from './mock/definition.ts';
import type { DefinedOperations, OwnOperation } from './operations.ts';
import type { InvariantDefinition, RaceDefinition, RequestDefinition, SetupRequest } from './setup/definition.ts';

/** The argument of `start`, which describes the node to start. */
export interface Launch {
  /** The node's name: `n1`, `n2` and so on. */
  readonly node: string;
  /** The host to listen on. */
  readonly host: string;
  /** The client port. Also used for peer traffic, unless the system has `ports: 2`. */
  readonly port: number;
  /** The port for peer traffic: the same as `port`, or a second one with `ports: 2`. */
  readonly peerPort: number;
  /** The node's data directory. It is initially empty and is kept across restarts. */
  readonly directory: string;
  /** The address at which the other nodes reach this one, as `host:port`. */
  readonly address: string;
  /** The addresses of the other nodes. */
  readonly peers: readonly string[];
  /** All nodes, this one included, in the same order on every node. */
  readonly nodes: readonly [NodeAddress, ...NodeAddress[]];
  /** True if the node was removed and added again through `members`. It must then join the existing cluster. */
  readonly joins?: boolean;
  /** A name that is unique to the run and the same on all nodes. */
  readonly cluster: string;
  /** The values of the system's options. */
  readonly options: Readonly<Record<string, string>>;
}

/**
 * More fields of the argument of `start`.
 *
 * @example
 * import type { LaunchResources } from 'faultline';
 *
 * export const flags = ({ configDirectory, tls }: LaunchResources) => ['--config', `${configDirectory}/app.conf`, '--key', tls.key];
 */
export interface LaunchResources {
  /** The directory of the `files` that `start` returns. */
  readonly configDirectory: string;
  /** With `tls.generate`: the paths of the run's authority, and of this node's certificate and key. */
  readonly tls: { readonly ca: string; readonly certificate: string; readonly key: string };
  /** The additional ports to listen on, if `ports` is a list of names. */
  readonly ports: Readonly<Record<string, number>>;
}

/** The argument of a role's `start`. `nodes`, `peers` and `address` concern the nodes of the same role. */
export interface RoleLaunch<Role extends string = string> extends Launch {
  /**
   * For each role in `dependsOn`, the addresses of its nodes, as `host:port`. They lead through this node's own proxies,
   * where faults are injected.
   */
  readonly addresses: { readonly [Name in Role]: readonly [string, ...string[]] };
  /** For each role in `dependsOn`, the connection URL of a `service`, or else `http://HOST:PORT` of its first node. */
  readonly urls: { readonly [Name in Role]: string };
  /** For each `service` in `dependsOn`, the parts of its URL. */
  readonly services: { readonly [Name in Role]: ServiceAddress };
}

/**
 * Where and how an application logs in to a `service`.
 *
 * @example
 * import type { ServiceAddress } from 'faultline';
 *
 * export const jdbcUrl = ({ host, port, database }: ServiceAddress) => `jdbc:postgresql://${host}:${port}/${database}`;
 */
export interface ServiceAddress {
  /** The host of this node's proxy. */
  readonly host: string;
  /** The port of this node's proxy. */
  readonly port: number;
  /** The database user. */
  readonly user: string;
  /** The user's password. */
  readonly password: string;
  /** The name of the database. For Redis and Valkey, its number. */
  readonly database: string;
}

/**
 * Forms a cluster, for example by initiating a replica set. It is called after the nodes have started and before their
 * readiness is checked, and again until it succeeds.
 */
export type Bootstrap = (cluster: {
  readonly nodes: readonly [StartedNode, ...StartedNode[]];
  readonly options: Readonly<Record<string, string>>;
  /** With the field `tls`: the client's certificates, as PEM text. */
  readonly tls?: Tls;
  /** Passes values such as a token to `connect` and `afterStart`, and redacts them from the run's records. */
  readonly saveSecrets: (secrets: Readonly<Record<string, Json>>) => void;
}) => unknown;

type Files = Readonly<Record<string, unknown>>;
type StepsForNode<Client> =
  | readonly (StartStep & { readonly for?: never })[]
  | ((target: ActionTarget<Client>, cluster: { readonly nodes: readonly StartedNode[] }) => unknown);

/** The field `start` of a system file. */
interface StartTemplates {
  /** Needed without an image. */
  readonly command?: readonly string[];
  readonly image?: string;
  readonly build?: string;
  readonly entrypoint?: readonly string[];
  readonly directory?: string;
  readonly clientPort?: number;
  readonly peerPort?: number;
  readonly environment?: Readonly<Record<string, string>>;
  readonly files?: Files;
  readonly nodes?: number;
  readonly sizes?: readonly number[];
  readonly ports?: readonly string[];
  readonly direct?: boolean;
  readonly readyWithin?: string;
  readonly npm?: string;
  readonly memory?: string;
  readonly install?: string;
  readonly user?: string;
}

/**
 * One kind of node in a system, such as its database. It has one of `start`, `command`, `service`, `mock` and `address`.
 *
 * @example
 * import type { RoleDefinition } from 'faultline';
 *
 * export const worker: RoleDefinition<'redis'> = {
 *   count: 2,
 *   ports: 0,
 *   dependsOn: ['redis'],
 *   start: ({ addresses }) => ['node', 'worker.js', addresses.redis[0]],
 * };
 */
export interface RoleDefinition<Role extends string = string> {
  /** Returns the command that starts one node of this role. */
  readonly start?: (launch: RoleLaunch<Role> & LaunchResources) => Awaitable<StartCommand>;
  /** In place of `start`: the program and its arguments, with `{{templates}}` as in a system file. */
  readonly command?: readonly string[];
  /** With `command`: environment variables, with `{{templates}}`. */
  readonly environment?: Readonly<Record<string, string>>;
  /** With `command`: configuration files in `{{configDirectory}}`, by name, with `{{templates}}`. */
  readonly files?: Files;
  /**
   * `host:port` of a service that is already running, or a function that returns it. faultline injects faults into the
   * links to it, and never starts, stops or changes it.
   */
  readonly address?: string | (() => Awaitable<string>);
  /** In place of `start`: a disposable database, which other roles reach at `urls.ROLE`. `mysql` also runs MariaDB. */
  readonly service?: 'postgres' | 'mysql' | 'redis' | 'valkey';
  /** With `service`: the server's settings, with `{{templates}}`. */
  readonly config?: Readonly<Record<string, string | number | boolean>>;
  /** With `service`: the URL of an existing server, in which faultline creates a database and drops it afterwards. */
  readonly url?: string;
  /** With the `service` `postgres` or `mysql`: the name of the database. Default: `faultline`. */
  readonly database?: string;
  /** With `service`: runs the server in a container of this image. */
  readonly image?: string;
  /** With `service`, for races: the tables or Redis lists that are job queues. `false` leaves all jobs unraced. */
  readonly queues?: readonly string[] | false;
  /** The number of nodes, which are named after the role: `app1`, `app2`. Default: 1. */
  readonly count?: number;
  /** The roles that these nodes connect to. They are started first, and must be ready. A cycle starts together. */
  readonly dependsOn?: readonly Role[];
  /** In place of `start`: the routes of a mock of an outside HTTP API, by name. The mock records its calls. */
  readonly mock?: Readonly<Record<string, MockRouteDefinition<Role>>>;
  /** With `mock`, in a simulation only: the outside host names whose HTTP and HTTPS requests go to the mock. */
  readonly hosts?: readonly string[];
  /** True for a migration or a seed script: it must exit with 0 before its dependents start, and gets no faults. */
  readonly once?: boolean;
  /** `0` for workers that do not listen, `2` for a second port for peer traffic. Default: 1. */
  readonly ports?: 0 | 1 | 2;
  /** The port that the program always listens on. Each local process gets its own instead. Needs Linux. */
  readonly fixedPort?: number;
  /** True if these nodes connect to each other. Those links then get faults too. */
  readonly peers?: boolean;
  /** The operating-system user of local processes if faultline runs as root. In containers, nodes never run as root. */
  readonly user?: string;
  /** Returns whether a node is ready; throwing counts as false. By default, it is once its port accepts connections. */
  readonly ready?: (node: ClientTarget) => Awaitable<boolean>;
  /** For a role that clients do not use: returns a node's status, such as whether it leads. Throwing counts as not ready. */
  readonly status?: (node: ClientTarget) => Awaitable<Status>;
  /** Forms a cluster of this role's nodes. */
  readonly bootstrap?: Bootstrap | readonly StartStep[];
  /** Runs after every start of one of this role's nodes. */
  readonly afterStart?: StepsForNode<unknown>;
  /** Runs for each of this role's nodes once the faults are healed. */
  readonly repair?: StepsForNode<unknown>;
}

/** A node and its address. */
export interface NodeAddress {
  readonly name: string;
  /** `host:port` for peers. */
  readonly address: string;
  /** `host:port` of its additional ports, if `ports` is a list of names. */
  readonly addresses?: Readonly<Record<string, string>>;
}

/**
 * A program and its arguments, with `environment` for environment variables. `files` are written to `configDirectory`,
 * by name: text as it is, and other values as JSON.
 */
export type StartCommand =
  | readonly (string | number)[]
  | {
      readonly command: readonly (string | number)[];
      readonly environment?: Readonly<Record<string, string | number>>;
      readonly files?: Files;
    };

/** The argument of `connect`, `status` and `ready`. */
export interface ClientTarget extends ClientAddress {
  /** The node's name. */
  readonly node: string;
}

/** Where a client connects to a node. */
export interface ClientAddress {
  /** The node's host. */
  readonly host: string;
  /** The node's client port. */
  readonly port: number;
  /** The values of the system's options. */
  readonly options: Readonly<Record<string, string>>;
  /** The values that `bootstrap` and `afterStart` have saved. */
  readonly secrets?: Readonly<Record<string, Json>>;
  /** With the field `tls`: the client's certificates, as PEM text. */
  readonly tls?: Tls;
}

/**
 * A node's status: whether it is ready for clients or, in a system with a leader, whether it is the leader. If two
 * nodes claim leadership, the one with the higher `term` wins; two leaders of one term are a violation.
 * In a system with a leader, clients start once one is elected, and faults can target it.
 *
 * `applied` is the index of the last log entry that the node has applied: after the faults, every node must catch up.
 * `digest` is a hash of the state at exactly that index: equal indexes with different digests are a violation.
 * If the cluster has several replication groups, such as shards, `group` names the node's.
 */
export type Status =
  | boolean
  | undefined
  | {
      readonly leads: boolean;
      readonly term?: number;
      readonly applied?: number;
      readonly digest?: string;
      readonly group?: string | number;
    }
  | { readonly applied: number; readonly digest?: string; readonly group?: string | number };

type OnNode = (about: { readonly node: string; readonly host: string }) => Awaitable<string>;
type OnLink = (about: {
  readonly from: string;
  readonly fromHost: string;
  readonly to: string;
  readonly toHost: string;
}) => Awaitable<string>;

/** Nodes that are already running. Each function returns the shell command that injects or heals a fault. */
export interface ExternalNodes {
  /** The addresses of `n1`, `n2` and so on, as `host:port`. */
  readonly addresses: readonly [string, ...string[]];
  /** Kills the node. Define all of `kill`, `start`, `pause` and `resume`, or none. */
  readonly kill?: OnNode;
  /** Restarts the node with its existing data. */
  readonly start?: OnNode;
  /** Suspends the node's process. */
  readonly pause?: OnNode;
  /** Resumes a paused process. */
  readonly resume?: OnNode;
  /** Blocks all traffic from one node to another. */
  readonly cut?: OnLink;
  /** Undoes `cut`. */
  readonly heal?: OnLink;
  /**
   * The command must exit with 0 if `from` can reach `to`, and with 1 otherwise. Without it, partitions cannot be
   * verified.
   */
  readonly probe?: OnLink;
}

/** The argument of `defineSystem`. One of `start`, `roles`, `compose`, `ssh` and `external` is required. */
export type SystemDefinition<Client, Role extends string = string> = SystemParts<Client, Role> & Nodes<Client, Role>;

/** A `SystemDefinition` with `requests` or `races`, which needs no `connect` and `operations`. */
export type ApplicationDefinition<Role extends string = string, Client = never> = Omit<
  SystemParts<Client, Role>,
  ClientField
> &
  Nodes<never, Role> &
  ({ readonly requests: object } | { readonly races: object });

export type ClientField =
  | 'connect'
  | 'close'
  | 'status'
  | 'setUp'
  | 'operations'
  | 'ownOperations'
  | 'hasLeader'
  | 'onlyLeaderServes';

type Nodes<Client, Role extends string> =
  | { readonly start: NonNullable<SystemParts<Client, Role>['start']> }
  | { readonly roles: object; readonly clientsUse: string }
  | { readonly compose: ComposeProject }
  | { readonly ssh: SshHosts }
  | { readonly external: ExternalNodes };

interface SystemParts<Client, Role extends string> {
  /** The name for `--system`: lower-case letters, digits and hyphens. */
  readonly name: string;
  /** A one-line description for `faultline list systems`. */
  readonly summary?: string;
  /**
   * Returns the command that starts a node. The process must stay in the foreground; faultline stops it. It may also be
   * the field `start` of a system file, with `{{templates}}`.
   */
  readonly start?: ((launch: Launch & LaunchResources) => Awaitable<StartCommand>) | StartTemplates;
  /** True if nodes advertise their listen addresses to each other. Network faults then need namespaces, the tracer or containers. */
  readonly direct?: boolean;
  /** The operating-system user of local processes if faultline runs as root, for a server that refuses root. */
  readonly user?: string;
  /** In place of `start`, for nodes that run different programs, such as app servers and their database. */
  readonly roles?: { readonly [Name in Role]: RoleDefinition<NoInfer<Role>> };
  /** With `roles`: the role that `connect`, `status`, `setUp` and the operations concern. */
  readonly clientsUse?: NoInfer<Role>;
  /** Without `roles`: forms the cluster before its readiness is checked. */
  readonly bootstrap?: Bootstrap | readonly StartStep[];
  /** Without `roles`: runs after every start of a node, and is repeated until it succeeds. The first time, it follows `bootstrap`. */
  readonly afterStart?: StepsForNode<Client>;
  /** Without `roles`: runs for each node once the faults are healed, and is repeated until it succeeds. It must not harm a healthy node. */
  readonly repair?: StepsForNode<Client>;
  /**
   * `generate` creates an authority and certificates for each run; with `'peers'`, only for the nodes. `names` are more
   * host names for them. Otherwise, the paths of the client's PEM files, relative to `directory`.
   */
  readonly tls?:
    | { readonly generate: true | 'peers'; readonly names?: readonly string[] }
    | { readonly ca?: string; readonly certificate?: string; readonly key?: string };
  /** The working directory of the nodes, such as `import.meta.dirname`. Containers mount it read-only. */
  readonly directory?: string;
  /** A shell command that installs the system's programs in a Debian container. */
  readonly install?: string;
  /**
   * True if `status` reports `leads`. Campaigns then plan the faults and scenarios for a leader. `onlyLeaderServes` and
   * `members` imply it.
   */
  readonly hasLeader?: boolean;
  /** True if only the leader serves clients. They then look for it; `status` must report `leads`. */
  readonly onlyLeaderServes?: boolean;
  /** A Compose project, for `--environment compose`. */
  readonly compose?: ComposeProject;
  /** Hosts on which the nodes are running, for `--environment ssh`. */
  readonly ssh?: SshHosts;
  /** Nodes that are already running, for `--environment external`. */
  readonly external?: ExternalNodes;
  /** The maximum cluster size, which caps `--nodes`. Use 1 for a standalone server. The default campaign uses exactly this size. Default: no limit, and a run starts 5. */
  readonly nodes?: number;
  /** Replaces `nodes`: the cluster sizes with which the system works, such as `[3, 5]`. No run has another. */
  readonly sizes?: readonly number[];
  /** `2` if nodes use a second port for peer traffic, or the names of more ports besides those two. Default: 1. */
  readonly ports?: 1 | 2 | readonly string[];
  /** How long a new cluster may take to become ready, in milliseconds. Default: 15 000. */
  readonly readyWithinMs?: number;
  /** How long a client waits for a response, as in `'5s'`. Default: set by the workload. */
  readonly requestTimeout?: string;
  /** In races, how long work without a hook must send no statement to count as ended. Default: `'1500ms'`. */
  readonly silence?: string;
  /**
   * The isolation level that the system guarantees, such as `'snapshot-isolation'`, or a function that returns it for the
   * options of a run. Default: `'strict-serializable'`.
   */
  readonly isolation?: string | ((options: Readonly<Record<string, string>>) => string);
  /** What reads outside of transactions guarantee. Default: `'linearizable'`. */
  readonly reads?: 'linearizable' | 'sequential' | 'eventual';
  /**
   * `'convergent'`: concurrent writes of a key may conflict, and the replicas later agree on one. `'siblings'`: they keep
   * all, and `read` returns them as a list. Both imply eventual reads. Default: `'linearizable'`.
   */
  readonly writes?: 'linearizable' | 'convergent' | 'siblings';
  /**
   * When the system must be available. `within`, as in `'10s'`, is how soon healthy nodes must serve and a healed node
   * must catch up. `needs` is the nodes that must be healthy and connected; a list has names of nodes or roles.
   */
  readonly progress?: {
    readonly within?: string;
    readonly needs?: 'majority' | 'all' | 'any' | 'leader' | readonly string[];
  };
  /** Regular expressions, as strings. A line of a node's stdout or stderr that matches one is a violation. */
  readonly logErrors?: readonly string[];
  /** Regular expressions by name, such as `installed snapshots`. A campaign counts the matching log lines. */
  readonly logEvents?: Readonly<Record<string, string>>;
  /** The kinds of doubt that are normal for this system, and do not keep a run from passing. */
  readonly allowDoubts?: ReadonlyArray<(typeof allowableDoubts)[number]>;
  /** Faults that the system does not claim to survive, such as `power`. They are injected only by name. */
  readonly excludeFaults?: readonly string[];
  /** Damage to files that the system claims to survive. The default campaign then injects it. */
  readonly includeFaults?: readonly ('disk:flip' | 'disk:truncate' | 'data-loss')[];
  /** False gives local processes your own files, and every server that you can reach. Default: true. */
  readonly guard?: boolean;
  /** Servers outside the run that local processes may reach: `host:port`, `*:port`, or the path of a Unix socket. */
  readonly allowServers?: readonly string[];
  /** Files and directories whose changes stay after a run on local processes, such as a build cache. */
  readonly allowWrites?: readonly string[];
  /** For the lock workloads: the leases that the service grants. */
  readonly leases?: Leases;
  /** For the `listing` workload: what scans guarantee. */
  readonly listings?: ListingGuarantees;
  /** The operations that carry a request id, and how long the system remembers one. */
  readonly requestIds?: RequestIds;
  /** For the `job-queue` workload: what the queue guarantees. */
  readonly jobs?: JobGuarantees;
  /** For the `watch` workload: what the change feed guarantees. */
  readonly watch?: WatchGuarantees;
  /** Returns a client that is connected to one node. `signal` is aborted if the attempt is abandoned. */
  readonly connect: (address: ClientTarget, attempt?: { readonly signal: AbortSignal }) => Awaitable<Client>;
  /** Closes a client. */
  readonly close?: (client: Client) => unknown;
  /** Returns a node's status. By default, a node is ready as soon as it accepts a connection. */
  readonly status?: (client: Client, node: ClientTarget) => Awaitable<Status>;
  /** Initializes a new cluster, for example by creating a table or a topic. Called once, with one client. */
  readonly setUp?: (client: Client) => unknown;
  /** The supported operations. `faultline list workloads` lists the ones that each workload needs. */
  readonly operations: DefinedOperations<Client>;
  /** For `--nemesis membership`, in a system without `roles`. `status` must report `leads`. */
  readonly members?: MembersDefinition<Client>;
  /** For `--nemesis admin`: actions such as a snapshot or a compaction, by name. */
  readonly admin?: Readonly<Record<string, AdminDefinition<Client, NoInfer<Role>>>>;
  /** The load of an application, by name. With them, `defineSystem` needs no `connect` and `operations`. */
  readonly requests?: Readonly<Record<string, RequestDefinition>>;
  /** Concurrent requests for `faultline race`, by name. */
  readonly races?: Readonly<Record<string, RaceDefinition>>;
  /** With `requests` or `races`: what must always be true, by name. */
  readonly invariants?: Readonly<Record<string, InvariantDefinition>>;
  /** HTTP requests that are sent once, in order, before the load. */
  readonly setup?: readonly SetupRequest[];
  /** Headers for `setup`, `requests`, `races` and `invariants`. */
  readonly headers?: Readonly<Record<string, string>>;
  /** Operations for your own workloads, by name. The return value is recorded in the history. */
  readonly ownOperations?: Readonly<Record<string, OwnOperation<Client>>>;
  /**
   * Options that can be set with `--option NAME=VALUE`. Their values are passed to `start`, `connect` and the
   * operations.
   */
  readonly options?: Readonly<Record<string, OptionDeclaration>>;
  /**
   * Bytes to send to a node's peer port, and bytes that its response contains. Rarely needed: by default, link faults
   * are measured through faultline's proxy, whatever the protocol.
   */
  readonly probe?: { readonly send: string | Uint8Array; readonly expect: string | Uint8Array };
}
