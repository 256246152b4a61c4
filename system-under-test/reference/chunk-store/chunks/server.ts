import { defined } from '../../../contract/defined.ts';
import type { Clock, Disk, Network, NodeId } from '../../../contract/world.ts';
import { GroupedSync } from '../../../kit/node/grouped-sync.ts';
import type { Reached } from '../milestones.ts';
import type { ChunkRules } from '../rules.ts';
import type { Chunk, ChunkId, PlacedChunk } from './chunk.ts';
import { Volume } from './volume.ts';
import { logNames, volumesOf } from './volumes.ts';

/** Messages between chunk servers. */
type Message =
  /** Heartbeat. `hears` lists the nodes that the sender has recently received messages from. */
  | { readonly kind: 'alive'; readonly hears: readonly NodeId[] }
  /** Requests copies of missing chunks. */
  | { readonly kind: 'lacking'; readonly chunks: readonly PlacedId[] }
  | { readonly kind: 'copies'; readonly chunks: readonly PlacedChunk[] };

export interface PlacedId extends ChunkId {
  readonly volume: string;
}

export interface ChunkServerParts {
  readonly id: NodeId;
  readonly members: readonly NodeId[];
  readonly clock: Clock;
  readonly network: Network;
  readonly disk: Disk;
  readonly rules: ChunkRules;
  /** Stops the node before it sends anything else. */
  readonly fatal: (error: Error) => void;
  readonly reached: Reached;
}

const heartbeatIntervalMs = 200;
/** A node is considered alive for this long after its last message. */
const livenessTimeoutMs = 1000;

/** Stores one node's chunks and copies them to nodes that have lost theirs. */
export class ChunkServer {
  readonly #parts: ChunkServerParts;
  readonly #volumes: ReadonlyMap<string, Volume>;
  readonly #lastContactMs = new Map<NodeId, number>();
  /** Nodes whose last heartbeat reported that they receive this node's messages. */
  readonly #reachablePeers = new Set<NodeId>();
  readonly #syncs: GroupedSync;
  #stopped = false;

  private constructor(parts: ChunkServerParts) {
    this.#parts = parts;
    this.#syncs = new GroupedSync(parts.disk, parts.fatal);
    const names = volumesOf(parts.id);
    this.#volumes = new Map(names.map((name, at) => [name, new Volume(name, parts.disk, logNames[at]!)]));
  }

  /** Rejects if the corruption on disk goes beyond individual chunks. */
  static async start(parts: ChunkServerParts): Promise<ChunkServer> {
    const server = new ChunkServer(parts);
    for (const volume of server.#volumes.values()) await volume.recover();
    parts.network.receive((from, message) => server.#receive(from, message as Message));
    server.#sendHeartbeat();
    return server;
  }

  stop(): void {
    this.#stopped = true;
  }

  get volumes(): readonly Volume[] {
    return [...this.#volumes.values()];
  }

  /** Requires connectivity in both directions: a node that can only send looks healthy but would store no chunks. */
  isAlive(node: NodeId): boolean {
    return node === this.#parts.id || (this.#hasRecentContact(node) && this.#reachablePeers.has(node));
  }

  /**
   * Resolves once the chunks are on disk. Never settles if the sync fails, so callers cannot proceed. The volumes must
   * be local.
   */
  store(chunks: readonly PlacedChunk[]): Promise<void> {
    for (const chunk of chunks)
      defined(this.#volumes.get(chunk.volume), 'a chunk is placed on a volume of its node').add(chunk);
    return this.#syncs.sync();
  }

  /** Removes obsolete records from the logs. */
  async compact(): Promise<void> {
    for (const volume of this.volumes) await volume.compact().catch(this.#parts.fatal);
  }

  /** Returns each chunk's data, or null for chunks that this node does not have. */
  read(chunks: readonly ChunkId[]): readonly (string | null)[] {
    const { mayServe } = this.#parts.rules;
    return chunks.map((chunk) => this.#find(chunk, this.volumes, mayServe)?.data ?? null);
  }

  has(chunk: PlacedId): boolean {
    const volume = defined(this.#volumes.get(chunk.volume), 'a chunk is placed on a volume of its node');
    return this.#find(chunk, [volume], (stored, requested) => stored.version === requested.version) !== undefined;
  }

  /** Requests chunks from all other nodes. The copies arrive asynchronously. */
  requestChunks(chunks: readonly PlacedId[]): void {
    this.#broadcast({ kind: 'lacking', chunks });
  }

  /** A corrupt chunk is treated as lost: it is removed, and later restored as a missing chunk. */
  #find(
    requested: ChunkId,
    volumes: readonly Volume[],
    matches: (stored: ChunkId, requested: ChunkId) => boolean,
  ): Chunk | undefined {
    for (const volume of volumes) {
      const stored = volume.versionsOf(requested).findLast((chunk) => matches(chunk, requested));
      if (stored === undefined) continue;
      if (this.#parts.rules.isIntact(stored)) return stored;
      this.#parts.reached('damage-found');
      volume.remove(stored);
    }
    return undefined;
  }

  #hasRecentContact(node: NodeId): boolean {
    return (
      this.#parts.clock.monotonicMs() - (this.#lastContactMs.get(node) ?? Number.NEGATIVE_INFINITY) < livenessTimeoutMs
    );
  }

  #sendHeartbeat(): void {
    if (this.#stopped) return;
    this.#broadcast({ kind: 'alive', hears: this.#parts.members.filter((member) => this.#hasRecentContact(member)) });
    this.#parts.clock.after(heartbeatIntervalMs, () => this.#sendHeartbeat());
  }

  #broadcast(message: Message): void {
    const { id, members, network } = this.#parts;
    for (const member of members) if (member !== id) network.send(member, message);
  }

  #receive(from: NodeId, message: Message): void {
    if (this.#stopped) return;
    this.#lastContactMs.set(from, this.#parts.clock.monotonicMs());
    if (message.kind === 'lacking') this.#sendCopies(from, message.chunks);
    else if (message.kind === 'copies') this.#restore(message.chunks);
    else if (message.hears.includes(this.#parts.id)) this.#reachablePeers.add(from);
    else this.#reachablePeers.delete(from);
  }

  #sendCopies(node: NodeId, lacking: readonly PlacedId[]): void {
    const { network, rules } = this.#parts;
    const chunks = lacking.flatMap((requested) => {
      const stored = this.#find(requested, this.volumes, rules.mayCopy);
      return stored === undefined ? [] : [{ ...requested, data: stored.data, checksum: stored.checksum }];
    });
    if (chunks.length > 0) network.send(node, { kind: 'copies', chunks } satisfies Message);
  }

  #restore(copies: readonly PlacedChunk[]): void {
    const { rules, reached } = this.#parts;
    const lacking = copies.filter((chunk) => !this.has(chunk) && rules.isIntact(chunk));
    if (lacking.length === 0) return;
    reached('chunk-restored');
    void this.store(lacking);
  }
}
