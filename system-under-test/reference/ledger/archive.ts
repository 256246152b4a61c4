import type { Clock, Disk, Network, NodeId } from '../../contract/world.ts';
import { GroupedSync } from '../../kit/node/grouped-sync.ts';
import type { Block, CertifiedBlock, Vote } from './chain/block.ts';
import { hashOf, rootOf } from './chain/build.ts';
import { voteOf } from './chain/hashing.ts';
import type { Reached } from './milestones.ts';
import type { LedgerRules } from './rules.ts';

export const logName = 'blocks';

/** A log record: a block or, later, the votes that certify it. */
export type Entry = { readonly block: Block } | { readonly height: number; readonly votes: readonly Vote[] };

/** Messages between archives. */
type Message =
  | { readonly vote: Vote; readonly isLate: boolean }
  /** Requests the blocks at these heights. */
  | { readonly lacking: readonly number[] }
  | { readonly blocks: readonly CertifiedBlock[] }
  | { readonly uncertified: readonly Block[] };

export interface ArchiveParts {
  readonly id: NodeId;
  readonly cluster: string;
  readonly members: readonly NodeId[];
  readonly clock: Clock;
  readonly network: Network;
  readonly disk: Disk;
  readonly rules: LedgerRules;
  readonly first: Block;
  /** Stops the node before it sends anything else. */
  readonly fatal: (error: Error) => void;
  readonly reached: Reached;
}

const upkeepMs = 200;
/** Per message. */
const maxBlocks = 50;

/**
 * One node's durable copy of the chain. A node votes for a block once it is on disk, and a block is certified by a
 * majority of votes. The votes prove that it is the block at its height, whichever node supplies it.
 */
export class Archive {
  readonly #parts: ArchiveParts;
  readonly #syncs: GroupedSync;
  readonly #blocks = new Map<number, Block>();
  readonly #certificates = new Map<number, readonly Vote[]>();
  /** Heights whose certificates are being written to disk. */
  readonly #certifying = new Set<number>();
  /** Votes for blocks that are not certified yet. */
  readonly #votes = new Map<number, Map<NodeId, Vote>>();
  readonly #waiting = new Map<number, (() => void)[]>();
  /** Every block up to this height is present and certified. */
  #height = 0;
  /** The certified height of an earlier incarnation. The node must not expose a shorter chain. */
  #heightBefore = 0;
  #lateBefore = 0;
  #stopped = false;

  private constructor(parts: ArchiveParts) {
    this.#parts = parts;
    this.#syncs = new GroupedSync(parts.disk, parts.fatal);
    this.#blocks.set(0, parts.first);
  }

  /** Drops corrupt blocks, which can be fetched from other nodes. Rejects if the log itself is corrupt. */
  static async start(parts: ArchiveParts): Promise<Archive> {
    const archive = new Archive(parts);
    archive.#load((await parts.disk.readLog(logName)) as readonly Entry[]);
    parts.network.receive((from, message) => archive.#receive(from, message as Message));
    return archive;
  }

  stop(): void {
    this.#stopped = true;
  }

  get height(): number {
    return this.#height;
  }

  /** True if the node has every block that it has ever exposed. */
  get isWhole(): boolean {
    return this.#height >= this.#heightBefore;
  }

  /** Returns up to `count` certified blocks, starting at height `from`. */
  read(from: number, count: number): readonly Block[] {
    const end = Math.min(this.#height + 1, from + count);
    return Array.from({ length: Math.max(0, end - from) }, (_, at) => this.#blocks.get(from + at)!);
  }

  /** Adds a block produced by the replicated log. */
  addBlock(block: Block): void {
    const { height, hash } = block;
    const known = this.#blocks.get(height);
    if (known?.hash === hash) return;
    if (this.#certificates.has(height)) {
      if (this.#parts.rules.mayContradict()) return;
      throw new Error(`the log produced a block at height ${height} that differs from the certified one`);
    }
    this.#blocks.set(height, block);
    void this.#persist({ block }).then(() => this.#vote(height, false));
  }

  /** Calls back as soon as all blocks up to this one are certified. */
  whenCertified(height: number, callback: () => void): void {
    if (height <= this.#height) callback();
    else this.#waiting.set(height, [...(this.#waiting.get(height) ?? []), callback]);
  }

  /**
   * Periodically fetches missing blocks and certificates. `heightOfLog` returns the number of blocks that the log has
   * produced.
   */
  catchUp(heightOfLog: () => number): void {
    if (this.#stopped) return;
    const top = Math.max(heightOfLog(), this.#heightBefore);
    const lacking: number[] = [];
    const late: number[] = [];
    for (let height = this.#height + 1; height <= top && lacking.length < maxBlocks; height++) {
      if (this.#certificates.has(height)) continue;
      if (!this.#blocks.has(height)) lacking.push(height);
      else if (height <= this.#lateBefore) late.push(height);
    }
    if (lacking.length > 0) this.#broadcast({ lacking });
    if (late.length > 0) {
      this.#parts.reached('certificate-late');
      void this.#syncs.sync().then(() => {
        for (const height of late) this.#vote(height, true);
      });
    }
    this.#lateBefore = top;
    this.#parts.clock.after(upkeepMs, () => this.catchUp(heightOfLog));
  }

  #load(entries: readonly Entry[]): void {
    for (const entry of entries) {
      if ('block' in entry) this.#blocks.set(entry.block.height, entry.block);
      else {
        this.#certificates.set(entry.height, entry.votes);
        this.#heightBefore = Math.max(this.#heightBefore, entry.height);
      }
    }
    for (const [height, block] of [...this.#blocks].sort(([a], [b]) => a - b)) {
      if (height === 0 || this.#isSound(block, this.#certificates.get(height))) continue;
      this.#parts.reached('damage-found');
      this.#blocks.delete(height);
      this.#certificates.delete(height);
    }
    for (const height of this.#certificates.keys()) if (!this.#blocks.has(height)) this.#certificates.delete(height);
    this.#advance();
  }

  #isSound(block: Block, votes: readonly Vote[] | undefined): boolean {
    const { rules, members } = this.#parts;
    const { height, hash, previous, root, transactions } = block;
    const before = this.#blocks.get(height - 1);
    return rules.isSound({
      rootMatches: rootOf(transactions, rules) === root,
      hashMatches: hashOf(block, rules) === hash,
      linkMatches: before === undefined || before.hash === previous,
      isCertified: votes === undefined || rules.isMajority(this.#countValidVotes(votes, height, hash), members.length),
    });
  }

  /** Counts the members with a valid vote for this hash at this height. */
  #countValidVotes(votes: Iterable<Vote>, height: number, hash: string): number {
    const { cluster, members } = this.#parts;
    const voters = new Set<NodeId>();
    for (const { node, mac } of votes) {
      if (members.includes(node) && voteOf(cluster, node, height, hash).mac === mac) voters.add(node);
    }
    return voters.size;
  }

  #persist(...entries: readonly Entry[]): Promise<void> {
    for (const entry of entries) this.#parts.disk.append(logName, entry);
    return this.#syncs.sync();
  }

  /** `isLate` means that other nodes may already have the certificate. */
  #vote(height: number, isLate: boolean): void {
    const { cluster, id } = this.#parts;
    const block = this.#blocks.get(height);
    if (block === undefined || this.#stopped) return;
    const vote = voteOf(cluster, id, height, block.hash);
    this.#broadcast({ vote, isLate });
    this.#count(vote);
  }

  #count(vote: Vote): void {
    const { height, node } = vote;
    const votes = this.#votes.get(height) ?? new Map<NodeId, Vote>();
    this.#votes.set(height, votes.set(node, vote));
    const block = this.#blocks.get(height);
    if (block === undefined || this.#certificates.has(height)) return;
    const { rules, members } = this.#parts;
    if (rules.isMajority(this.#countValidVotes(votes.values(), height, block.hash), members.length))
      this.#certify(block, [...votes.values()]);
  }

  #certify(block: Block, votes: readonly Vote[]): void {
    const { height } = block;
    if (this.#certifying.has(height)) return;
    this.#certifying.add(height);
    const isStored = this.#blocks.get(height)?.hash === block.hash;
    void this.#persist(...(isStored ? [] : [{ block }]), { height, votes }).then(() => {
      this.#certifying.delete(height);
      this.#votes.delete(height);
      this.#blocks.set(height, block);
      this.#certificates.set(height, votes);
      this.#advance();
    });
  }

  #advance(): void {
    while (this.#certificates.has(this.#height + 1) && this.#blocks.has(this.#height + 1)) {
      this.#height++;
      const callbacks = this.#waiting.get(this.#height) ?? [];
      this.#waiting.delete(this.#height);
      for (const callback of callbacks) callback();
    }
  }

  #broadcast(message: Message): void {
    const { id, members, network } = this.#parts;
    for (const member of members) if (member !== id) network.send(member, message);
  }

  #receive(from: NodeId, message: Message): void {
    if (this.#stopped) return;
    if ('blocks' in message) this.#restore(message.blocks);
    else if ('uncertified' in message) this.#adopt(message.uncertified);
    else if ('lacking' in message) this.#supply(from, message.lacking);
    else if (!this.#certificates.has(message.vote.height)) this.#count(message.vote);
    else if (message.isLate) this.#sendBlocks(from, [message.vote.height]);
  }

  #supply(node: NodeId, heights: readonly number[]): void {
    this.#sendBlocks(node, heights);
    const uncertified = heights
      .filter((height) => !this.#certificates.has(height))
      .flatMap((height) => this.#blocks.get(height) ?? []);
    if (uncertified.length > 0) this.#parts.network.send(node, { uncertified } satisfies Message);
  }

  /**
   * A node that installs a snapshot skips blocks, and their certificates may need its vote. Its own next block proves
   * which block the log has produced.
   */
  #adopt(blocks: readonly Block[]): void {
    for (const block of blocks.toReversed()) {
      const isLinked = this.#blocks.get(block.height + 1)?.previous === block.hash;
      if (isLinked && !this.#blocks.has(block.height) && this.#isSound(block, undefined)) this.addBlock(block);
    }
  }

  #sendBlocks(node: NodeId, heights: readonly number[]): void {
    const blocks = heights.flatMap((height) => {
      const block = this.#blocks.get(height);
      const votes = this.#certificates.get(height);
      return block === undefined || votes === undefined ? [] : [{ block, votes }];
    });
    if (blocks.length > 0) this.#parts.network.send(node, { blocks } satisfies Message);
  }

  #restore(blocks: readonly CertifiedBlock[]): void {
    for (const { block, votes } of blocks) {
      if (this.#certificates.has(block.height) || !this.#isSound(block, votes)) continue;
      this.#parts.reached('block-restored');
      this.#certify(block, votes);
    }
  }
}
