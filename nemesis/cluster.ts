/**
 * The capabilities that an environment offers to the nemesis. An unsupported capability is `undefined`, so using it is
 * a compile error or a preflight message, never a silent no-op.
 *
 * Every operation is idempotent. Nodes are named `n1`, `n2`, ... or after their role (`db1`), and client processes `c1`, `c2`, ...
 */
export type NodeName = string;

/** One direction between two nodes: the traffic from `from` to `to`. */
export interface Link {
  readonly from: NodeName;
  readonly to: NodeName;
}

export type LinkState = 'through' | 'cut';

/** The result of a probe: whether bytes sent from `link.from` reached `link.to`, and how that was measured. */
export interface LinkProbe {
  readonly link: Link;
  readonly state: LinkState | 'unmeasurable';
  /** Absent if no reply arrived before the timeout. */
  readonly roundTripMs?: number;
  /** A description, such as "no reply within 300 ms" or "n2 is not running". */
  readonly how: string;
}

/**
 * The delay of a lost chunk on a lossy link: Linux's minimum retransmission timeout (TCP_RTO_MIN in include/net/tcp.h).
 */
export const retransmissionMs = 200;

/** How a link behaves while it is not cut. An absent field has no effect. */
export interface LinkQuality {
  readonly delayMs?: number;
  readonly jitterMs?: number;
  /** The fraction of chunks, from 0 to 1, that are lost. They arrive late, as after a TCP retransmission. */
  readonly loss?: number;
  readonly bytesPerSecond?: number;
  /** The fraction of messages, from 0 to 1, that are duplicated up to a second later. Requires `volley`. */
  readonly duplication?: number;
  /** The fraction of messages, from 0 to 1, that are delayed by up to a second and overtaken. Requires `volley`. */
  readonly reordering?: number;
}

export type ProcessState = 'running' | 'stopped' | 'gone';

/** One reading of a node's clocks against the harness's. */
export interface ClockReading {
  /** Harness monotonic time of the sample's midpoint, milliseconds. */
  readonly atMs: number;
  /** Node wall clock minus harness wall clock, milliseconds. */
  readonly wallOffsetMs: number;
  /** The node's monotonic clock, from an arbitrary origin. Absent if the node does not report it. */
  readonly monotonicMs?: number;
  /** Half the sample's round trip, which bounds the error of the offset. */
  readonly uncertaintyMs: number;
}

export interface Partitioning {
  /** Cuts exactly these links, each in one direction, and heals all others. */
  cut(links: readonly Link[]): Promise<void>;
  /** Measures whether links let data through. */
  probe(links: readonly Link[]): Promise<readonly LinkProbe[]>;
}

export interface Processes {
  /** Kills the process with SIGKILL. */
  kill(node: NodeName): Promise<void>;
  /**
   * Sends SIGTERM, and SIGKILL after `graceMs`. Resolves to whether the program shut down by itself.
   *
   * @internal
   */
  stop?(node: NodeName, graceMs: number): Promise<boolean>;
  /** Whether the node's status shows that it is ready. Present if `stop` is. @internal */
  isReady?(node: NodeName): Promise<boolean>;
  /** Restarts the node with its existing data. Resolves once the process is running, with or without a leader. */
  start(node: NodeName): Promise<void>;
  /** Suspends the process. */
  pause(node: NodeName): Promise<void>;
  /** Resumes a paused process. */
  resume(node: NodeName): Promise<void>;
  /** Returns the process state as the operating system reports it. */
  state(node: NodeName): Promise<ProcessState>;
}

export interface Clocks {
  /** Absent if the clocks of all nodes can be set. */
  canSet?(node: NodeName): boolean;
  /** Moves the wall clock forward or back by `byMs`. */
  jump(node: NodeName, byMs: number): Promise<void>;
  /**
   * Sets the clock's rate; 1 is real time.
   *
   * This includes the monotonic clock if the node reports one.
   */
  setRate(node: NodeName, rate: number): Promise<void>;
  /** Resets the clock to real time. */
  reset(node: NodeName): Promise<void>;
  /** Compares the node's clock with the harness's. */
  read(node: NodeName): Promise<ClockReading>;
}

export interface LinkQualities {
  /** Makes links slow or lossy. */
  shape(links: readonly Link[], quality: LinkQuality): Promise<void>;
  /** Undoes `shape` on every link. */
  unshape(): Promise<void>;
  /** `unshape` cannot fail on simulated links, so one round of probes confirms it. */
  isSimulated?(): boolean;
  /**
   * Measures the round-trip time of links.
   *
   * The measurement is end to end, for use as evidence. A bandwidth limit shows only with enough `payloadBytes`.
   */
  probe(links: readonly Link[], payloadBytes?: number): Promise<readonly LinkProbe[]>;
  /**
   * Sends `probes` numbered messages over each link, and returns the numbers in arrival order.
   *
   * Provides evidence of duplication and reordering. Absent if links are byte streams, which allow neither.
   */
  volley?(links: readonly Link[], probes: number): Promise<readonly (readonly number[])[]>;
}

/** Stands for all clients as the `from` of a link. */
export const clientsEnd = 'clients';

export interface ReplyLoss {
  /** The fraction of replies that are dropped, from 0 to 1. */
  readonly share: number;
  /** Whether the connection is then reset, or stays open and silent. */
  readonly outcome: 'reset' | 'hang';
}

export type Disruption = ({ readonly kind: 'lost-reply' } & ReplyLoss) | { readonly kind: 'reset' };

/** A reply that was dropped, or a connection that was reset. `from` had opened the connection. */
export interface ConnectionEvent extends Link {
  readonly agoMs: number;
}

export interface Connections {
  /** The pairs in which `from` opens connections to `to`. `from` may be `clients`. */
  routes(): readonly Link[];
  /** Drops replies on, or keeps resetting, the connections of these routes. */
  disrupt(routes: readonly Link[], disruption: Disruption): Promise<void>;
  /** Undoes `disrupt` on every route. */
  restore(kind: Disruption['kind']): Promise<void>;
  /** The drops or resets since the last `disrupt` of this kind, up to 200 per route. */
  events(kind: Disruption['kind']): Promise<readonly ConnectionEvent[]>;
}

export interface Disks {
  /** Makes each of the node's syncs take at least `delayMs`; 0 removes the delay. */
  slowSync(node: NodeName, delayMs: number): Promise<void>;
  /** The median duration of its recent syncs, in milliseconds. */
  syncMs(node: NodeName): Promise<number>;
}

export interface Stalls {
  /** Blocks the node's syncs until `release` or until the node exits. */
  stall(node: NodeName): Promise<void>;
  /** Undoes `stall`. */
  release(node: NodeName): Promise<void>;
  /** How long a sync of the node has been blocked, in milliseconds; 0 if none is. */
  waitingMs(node: NodeName): Promise<number>;
}

/**
 * The result of a restart: `away` if the node is down or paused, `silent` if it is running but not ready in time, and
 * `started` if the caller must wait for it, because it may need the system's `repair` first.
 */
export type Restart = 'serves' | 'silent' | 'away' | 'unchanged' | 'started';

/** For runs with two sets of options. A node that is down switches options when it is next started. */
export interface Upgrades {
  /** Stops the node gracefully, starts it with the new options, and waits until it is ready, unless it has a `repair`. */
  upgrade(node: NodeName): Promise<Restart>;
  /** Restarts an upgraded node with the old options. */
  downgrade(node: NodeName): Promise<Restart>;
}

export interface DiskSpace {
  /** Fills the node's disk until `free` or until the node restarts. */
  fill(node: NodeName): Promise<void>;
  /** Undoes `fill`. */
  free(node: NodeName): Promise<void>;
  /** The free space available to the node, if known. */
  leftBytes?(node: NodeName): Promise<number>;
  /** Describes the node's calls that have failed since `fill`, if they are traced. */
  failedCalls?(node: NodeName): Promise<readonly string[]>;
}

export const diskCalls = ['syncs', 'writes', 'reads'] as const;
export type DiskCalls = (typeof diskCalls)[number];

export interface DiskErrors {
  /** Fails these calls with EIO until the node exits. The data of a failed sync is then lost. */
  fail(node: NodeName, calls: DiskCalls): Promise<void>;
  /** Kills the node if its disk is failing. */
  repair(node: NodeName): Promise<void>;
  /** Describes the node's calls that have failed since `fail`. */
  failedCalls(node: NodeName): Promise<readonly string[]>;
}

/** Which of two marker files, written before a power loss, survived it. */
export interface Remains {
  readonly synced: boolean;
  readonly unsynced: boolean;
}

/** An unsynced change that a power loss has undone. */
export type Discarded = {
  readonly what: string;
  readonly bytes: number;
  /** Why the defaults of ext4 would have kept it. */
  readonly weakerThanExt4?: string;
};

/** A traced disk has no marker files, because it reports the node's own changes. */
export interface TracedRemains extends Partial<Remains> {
  /** The numbers of the node's calls since the load began. */
  readonly changes: number;
  readonly syncs: number;
  /** The largest first. */
  readonly discarded: readonly Discarded[];
}

export interface Power {
  /** Kills the process and discards unsynced writes. The node stays down, as after a kill. */
  cut(node: NodeName): Promise<Remains | TracedRemains>;
}

export interface Processors {
  /** Limits the node to this share of one CPU; `undefined` removes the limit. */
  limit(node: NodeName, share: number | undefined): Promise<void>;
  /** The total time for which the operating system has throttled the node, in milliseconds. */
  withheldMs(node: NodeName): Promise<number>;
}

/** Corrupts a node's files. Rejects while the node is running. */
export interface DiskDamage {
  /**
   * Leaves a partial record after the synced ones, as a power loss may. `share` is the fraction written, from 0 to 1.
   */
  tear(node: NodeName, share: number): Promise<void>;
  /** Flips one bit of synced data, at the relative position `share` (0 to 1). The node cannot start until `restore`. */
  flip(node: NodeName, share: number): Promise<void>;
  /**
   * Flips the bit back.
   *
   * Changes nothing else: the node itself must truncate a torn tail.
   */
  restore(node: NodeName): Promise<void>;
  /** Permanently flips one bit of data that the node can recover from its peers. The node can still start. */
  rot?(node: NodeName, share: number): Promise<void>;
  /** Like `rot`, but also recomputes the checksums, as an attacker who knows the format would. */
  forge?(node: NodeName, share: number): Promise<void>;
  /** Whether the node has a log on its disk. */
  hasLog(node: NodeName): Promise<boolean>;
}

/** For systems whose nodes can recover their data from their peers. */
export interface DataLoss {
  /**
   * Kills the node and destroys its data.
   *
   * Rejects without touching the node if fewer than a majority would still have their data.
   */
  destroy(node: NodeName): Promise<void>;
  /** The nodes that have not yet recovered their destroyed data, and those removed from the cluster. */
  missing(): Promise<readonly NodeName[]>;
}

export const damageKinds = ['flip', 'truncate', 'wipe'] as const;
export type DamageKind = (typeof damageKinds)[number];
/** `bits` limits the flips per file, and `seed` selects the bytes. */
export type Damage = { readonly how: DamageKind; readonly bits: number; readonly seed: number };
/** `offsets` are those of the flipped bytes, or of the first removed byte. `bytes` counts the affected bytes. */
export type DamagedFile = { readonly path: string; readonly offsets: readonly number[]; readonly bytes: number };
/** Before it was ready, the node exited (`refused`), timed out (`silent`) or met another fault (`killed`). */
export type DamageReaction = 'serves' | 'refused' | 'silent' | 'killed';
export type DamageResult = { readonly files: readonly DamagedFile[]; readonly reaction: DamageReaction };

export interface FileDamage {
  /** The nodes that can be damaged in addition to `chosen` without exceeding a minority. */
  candidates(how: DamageKind, chosen: readonly NodeName[]): readonly NodeName[];
  /** Waits until the node has written data during the load, and more after that. False on a timeout. */
  findLiveData(node: NodeName): Promise<boolean>;
  /** Kills the node, damages its live data and starts it. `undefined` if it has none, or is not a candidate. */
  damage(node: NodeName, damage: Damage): Promise<DamageResult | undefined>;
  /** Restarts a damaged node that does not serve, after undoing as much damage as is safe. */
  repair(node: NodeName): Promise<void>;
}

export type MemberOrder = 'add' | 'remove' | 'hand-over';

/**
 * Changes the membership of a running cluster. A command rejects if no node executed it. Commands that the system does
 * not support are absent.
 */
export interface Membership {
  /** A user wrote the commands, so a run must prove each change that it tries. @internal */
  isUserDefined?(): boolean;
  /** Only in a run that resizes its cluster: the nodes that have not joined yet, or have left. @internal */
  outsiders?(): readonly NodeName[];
  /** The voting members according to the leader; `undefined` if no leader responds. */
  voters(): Promise<readonly NodeName[] | undefined>;
  /**
   * Removes the node from the cluster and deletes its data.
   *
   * The data is deleted only after the removal is committed, since until then a majority may depend on it. The node
   * becomes a new server outside the cluster or, if the system cannot idle that way, stays down until it is added.
   */
  replace(node: NodeName): Promise<void>;
  /**
   * Makes the node a voter, and resolves once it is one.
   *
   * The node is added in its current state. It must be running, unless it was replaced.
   */
  add(node: NodeName): Promise<void>;
  /** Removes the node from the cluster, and leaves its process and data as they are. */
  remove?(node: NodeName): Promise<void>;
  /** Transfers leadership to this node, and resolves once it is the leader. */
  handOver?(node: NodeName): Promise<void>;
  /**
   * Sends a command to one node, which may be a stale leader, and resolves once it has responded.
   *
   * Without `remove`, only `hand-over` is supported.
   */
  order?(to: NodeName, order: MemberOrder, node: NodeName): Promise<void>;
}

/** System-specific admin actions that an operator may run while clients are active. */
export interface Administration {
  /** A user wrote the commands, so a run must prove each of them. @internal */
  isUserDefined?(): boolean;
  /** The names of the commands, such as `add-group`. */
  orders(): readonly string[];
  /**
   * Runs a command, and resolves to a description of what was done.
   *
   * `choice`, from 0 to 1, selects among the currently possible variants. `onEnd` is called for each node that
   * was tried.
   */
  carryOut(order: string, choice: number, onEnd?: (node: NodeName, succeeded: boolean) => void): Promise<string>;
}

/** The system-specific roles of nodes, such as `leader` or `metadata`. */
export interface Roles {
  /** The names of all roles. */
  readonly names: readonly string[];
  /** The nodes that currently have the role. */
  nodesIn(role: string): Promise<readonly NodeName[]>;
  /** The highest term that a node reports, or 0. @internal */
  term?(): Promise<number>;
}

/** Nodes that replicate the same data: a `group` of their statuses, or else their role. @internal */
export interface Group {
  readonly name: string;
  readonly nodes: readonly NodeName[];
  readonly leader: NodeName | undefined;
  /** The highest term that a member has reported, or 0. */
  readonly term: number;
  readonly hasHadLeader: boolean;
}

/** A count that rises while a node works. @internal */
export interface ActivityCounter {
  /** `traffic` is what `from` sends to `to`, in bytes or messages. For `syncs`, both name the same node. */
  readonly kind: 'traffic' | 'syncs';
  readonly from: NodeName;
  readonly to: NodeName;
  readonly count: number;
}

/** Why an injection does not count, although the fault's own measurement may have succeeded. */
export interface Miss {
  /**
   * - `bypassed`: the system worked around the fault. After one such injection, none of the others counts;
   * - `unconfirmed`: nothing of the system was seen to meet the fault, and it may have a way around it;
   * - `inapplicable`: the system had nothing that the fault could act on.
   */
  readonly kind: 'bypassed' | 'unconfirmed' | 'inapplicable';
  readonly what: string;
  readonly remedy: string;
}

/** Resolves to undefined if the fault has hit the system. Called repeatedly while the fault is active. */
export type HitCheck = () => Promise<Miss | undefined>;

/** Whether links are cut or slowed down, or their connections are disrupted. */
export type LinkEffect = 'cut' | 'shape' | 'disrupt';

/** What a node does with its files. A node that syncs also counts as one that writes. */
export type DiskUse = 'writes' | 'syncs';

/**
 * Observes the system's own traffic, processes and files. Each method is called before an injection, and is absent if
 * such a fault cannot miss in this environment.
 */
export interface HitObserver {
  links?(links: readonly Link[], effect: LinkEffect): Promise<HitCheck>;
  /** For kills and pauses. */
  stop?(nodes: readonly NodeName[]): Promise<HitCheck>;
  clock?(nodes: readonly NodeName[]): Promise<HitCheck>;
  power?(nodes: readonly NodeName[]): Promise<HitCheck>;
  fullDisk?(nodes: readonly NodeName[]): Promise<HitCheck>;
  slowDisk?(nodes: readonly NodeName[]): Promise<HitCheck>;
  stuckDisk?(nodes: readonly NodeName[]): Promise<HitCheck>;
  upgrade?(nodes: readonly NodeName[]): Promise<HitCheck>;
  /**
   * What the node has done during the load; undefined if nothing. Data outside the faulty disk counts too, so that
   * faults keep reaching that node and expose the bypass.
   */
  diskUse?(node: NodeName): Promise<DiskUse | undefined>;
  /** Replacements that do less before the injection, for a fault that must follow a log line at once. */
  readonly urgent?: Pick<HitObserver, 'links' | 'stop'>;
}

/** The operations available on a running cluster. Capabilities that the environment lacks are absent. */
export interface Cluster {
  /** The names of all nodes. */
  readonly nodes: readonly NodeName[];
  /**
   * The links that exist, in both directions; by default, those between all nodes. An end may be a service that
   * faultline does not start, which is not among `nodes`.
   */
  readonly links?: readonly Link[];
  /** Clients that run as processes, if there are any. */
  readonly clients: readonly NodeName[];
  /** The node that claims leadership in the highest term; `undefined` if there is none. */
  leader(): Promise<NodeName | undefined>;
  /** Finds nodes by role. */
  readonly roles?: Roles;
  /** The groups as of the latest statuses, which `leader` requests. They may overlap. @internal */
  groups?(): readonly Group[];
  /** Reads the counters that this environment has. Cheap enough to be polled every few milliseconds. @internal */
  activity?(): Promise<readonly ActivityCounter[]>;
  /** The node's client address. Absent if the nodes are simulated. */
  addressOf?(node: NodeName): { readonly host: string; readonly port: number } | undefined;
  /** Why links cannot get faults, if the environment usually supports that. */
  readonly networkObstacle?: string;
  /** Why nodes must not be killed, although `processes` is present. */
  readonly killObstacle?: string;
  /** Why nodes must not be paused, although `processes` is present. */
  readonly pauseObstacle?: string;
  /** Confirms that faults hit the system. */
  readonly hits?: HitObserver;
  /** Cuts links between nodes. */
  readonly partitioning?: Partitioning;
  /** Kills, pauses and starts nodes. */
  readonly processes?: Processes;
  /** Pauses clients that run as processes. */
  readonly clientProcesses?: Pick<Processes, 'pause' | 'resume' | 'state'>;
  /** Changes clocks. */
  readonly clocks?: Clocks;
  /** Slows links down, or makes them lose data. */
  readonly linkQualities?: LinkQualities;
  /** Drops replies and resets connections. */
  readonly connections?: Connections;
  /** Slows disks down. */
  readonly disks?: Disks;
  /** Blocks disk syncs. */
  readonly stalls?: Stalls;
  /** Restarts nodes with other options. */
  readonly upgrades?: Upgrades;
  /** Fills disks. */
  readonly space?: DiskSpace;
  /** Fails reads, writes and syncs. */
  readonly diskErrors?: DiskErrors;
  /** Throttles CPUs. */
  readonly processors?: Processors;
  /** Simulates power loss. */
  readonly power?: Power;
  /** Changes the cluster's membership. */
  readonly membership?: Membership;
  /** Runs admin actions. */
  readonly administration?: Administration;
  /** Corrupts the files of a node that is down. */
  readonly diskDamage?: DiskDamage;
  /** Destroys the data of nodes that can recover it from their peers. */
  readonly dataLoss?: DataLoss;
  /** Damages the files of any program. Present only if the run names such a fault. */
  readonly fileDamage?: FileDamage;
}
