/** The disk faults of traced nodes, and the checks that they hit the nodes' data. */

import type {
  ActivityCounter,
  Cluster,
  DiskUse,
  HitCheck,
  HitObserver,
  Miss,
  NodeName,
  TracedRemains,
} from '../../../nemesis/cluster.ts';
import type { Loss } from '../../config/losses.ts';
import { defined } from '../../support/defined.ts';
import { type Random, randomFrom } from '../../support/random.ts';
import { dataOutside, noDataWritten, notModeled, outsideFileNote, sharedUnsynced } from '../cluster/misses.ts';
import type { NodeProcess } from '../processes/node-process.ts';
import type { PageCache, Surroundings } from './disk/page-cache.ts';
import { TracedDisk } from './disk/traced-disk.ts';
import type { FileUses } from './file-uses.ts';
import { type FileView, isOnNoDisk } from './file-view.ts';
import { NewBoot } from './new-boot.ts';

const cutWithinPageNote = 'a full disk cut an append short, as ext4 does when such a record crosses the end of a page';

const powerModel = 'power loss was modeled on ext4 and XFS, and kept everything that was written before the load began';
const noLoss = 'no node had unsynced changes when it lost power';

/** For the notes of several `TracedDisks`, each of which knows only its own losses. */
export function mergeDiskNotes(notes: readonly string[]): string[] {
  const ofPower = notes.filter((note) => note.startsWith(powerModel));
  const kept = ofPower.find((note) => !note.endsWith(noLoss)) ?? ofPower[0];
  return [...new Set(notes)].filter((note) => note === kept || !ofPower.includes(note));
}

/** Draws the first fate of the model for every change. */
const loseEverything: Random = () => 0;

/**
 * This many power losses of all nodes discard everything, since one node that happens to keep its data would restore it
 * to the others. For a single node, the first is only the proof of the fault, before much was written.
 */
const totalBlackouts = 2;

/** What disk faults need of a node's process. */
export type DiskUser = Pick<NodeProcess, 'state' | 'kill' | 'killAnd' | 'exclusively' | 'diskFault'>;

export interface TracedDisksOptions {
  /** The nodes whose disks get faults. */
  readonly nodes: readonly NodeName[];
  readonly seed: number;
  readonly tracesReads: boolean;
  /** The starts of the paths that the harness has made the nodes write. */
  readonly ownPaths: readonly string[];
  /** Without it, only their directories are the nodes' disks. */
  readonly elsewhere?: { readonly view: FileView; readonly uses: Pick<FileUses, 'otherUserOf'> } | undefined;
  /** Whether a fault is void if it cannot reach this file. */
  mayHoldData(path: string, isSynced: boolean): boolean | Promise<boolean>;
  directoryOf(node: NodeName): string;
  processOf(node: NodeName): DiskUser;
}

export class TracedDisks {
  /** A power loss that was applied only in part leaves a state that no machine would. */
  failure: string | undefined;
  readonly #tracesReads: boolean;
  readonly #disks: ReadonlyMap<NodeName, TracedDisk>;
  readonly #processOf: (node: NodeName) => DiskUser;
  readonly #random: ReadonlyMap<NodeName, Random>;
  readonly #options: TracedDisksOptions;
  readonly #boots = new Map<NodeName, NewBoot>();
  /** The nodes whose power is being cut. */
  readonly #cutting = new Set<NodeName>();
  readonly #mustLoseAll = new Set<NodeName>();
  #blackouts = 0;
  #hasLostPower = false;
  #hasKilledAfterError = false;
  /** The largest change that each node lost, the last time that it lost any. */
  readonly #losses = new Map<NodeName, string>();
  /** For the nodes whose power loss has met changes that it cannot discard. */
  readonly #unmodeled = new Map<NodeName, Miss>();

  constructor(options: TracedDisksOptions) {
    const { nodes, seed, tracesReads, directoryOf, processOf } = options;
    this.#options = options;
    this.#tracesReads = tracesReads;
    this.#processOf = processOf;
    this.#disks = new Map(
      nodes.map((node) => [node, new TracedDisk(directoryOf(node), tracesReads, this.#surroundingsOf(node))]),
    );
    this.#random = new Map(nodes.map((node) => [node, randomFrom(seed, `power ${node}`)]));
  }

  #surroundingsOf(node: NodeName): Surroundings | undefined {
    if (this.#options.elsewhere === undefined) return undefined;
    const { view, uses } = this.#options.elsewhere;
    return {
      reach: (path) => view.reach(path),
      isPrivate: (path) => !isOnNoDisk(path) && !this.#isOwn(path) && view.isPrivate(path),
      isShared: (path) => uses.otherUserOf(path, node) !== undefined,
    };
  }

  of(node: NodeName): TracedDisk | undefined {
    return this.#disks.get(node);
  }

  /** Undefined until the node has lost power, so that its reading of files is not traced before. */
  bootOf(node: NodeName): NewBoot | undefined {
    return this.#boots.get(node);
  }

  async beginLoad(): Promise<void> {
    await Promise.all(Array.from(this.#disks.values(), (disk) => disk.beginLoad()));
  }

  close(): void {
    for (const { cache } of this.#disks.values()) cache.clear();
  }

  get capabilities(): Pick<Cluster, 'power' | 'disks' | 'stalls' | 'space' | 'diskErrors'> {
    const failedCalls = async (node: NodeName): Promise<string[]> => [...(this.of(node)?.failures.failedCalls ?? [])];
    const diskErrors: Cluster['diskErrors'] = {
      fail: (node, calls) => this.#fail(node, { calls, code: 'EIO' }),
      repair: async (node) => {
        if (this.of(node)?.failures.current?.code !== 'EIO') return;
        this.#hasKilledAfterError ||= this.#processOf(node).state !== 'gone';
        await this.#processOf(node).kill();
      },
      failedCalls,
    };
    return {
      power: { cut: (node) => this.#cutPower(node) },
      disks: {
        slowSync: async (node, delayMs) => this.of(node)?.slowSyncs(delayMs),
        syncMs: async (node) => this.of(node)?.gate.medianMs ?? 0,
      },
      stalls: {
        stall: async (node) => this.of(node)?.setStalled(true),
        release: async (node) => this.of(node)?.setStalled(false),
        waitingMs: async (node) => this.of(node)?.gate.waitingMs ?? 0,
      },
      space: {
        // Overwrites fail too, as on btrfs and ZFS.
        fill: (node) => this.#fail(node, { calls: 'writes', code: 'ENOSPC' }),
        free: (node) => this.#free(node),
        failedCalls,
      },
      ...(this.#tracesReads && { diskErrors }),
    };
  }

  get syncCounters(): ActivityCounter[] {
    return Array.from(this.#disks, ([node, { syncs }]) => ({ kind: 'syncs', from: node, to: node, count: syncs }));
  }

  get hits(): HitObserver {
    const observe =
      async (nodes: readonly NodeName[]): Promise<HitCheck> =>
      async () => {
        // A node may read a file only when it restarts, after the checks of its own fault.
        for (const node of this.#options.elsewhere === undefined ? nodes : this.#disks.keys())
          for (const [path, isSynced] of this.#outsideFilesOf(node))
            if (await this.#options.mayHoldData(path, isSynced)) return dataOutside(node, path);
        return nodes.some((node) => this.of(node)?.isUsed) ? undefined : noDataWritten(nodes);
      };
    const observePower = async (nodes: readonly NodeName[]): Promise<HitCheck> => {
      const check = await observe(nodes);
      return async () =>
        nodes.map((node) => this.#unmodeled.get(node)).find(Boolean) ?? (await this.#sparedData()) ?? check();
    };
    const diskUse = async (node: NodeName): Promise<DiskUse | undefined> => {
      const check = await observe([node]);
      const miss = await check();
      if (miss?.kind === 'bypassed' || this.of(node)?.syncs) return 'syncs';
      return miss === undefined ? 'writes' : undefined;
    };
    return { power: observePower, fullDisk: observe, slowDisk: observe, stuckDisk: observe, diskUse };
  }

  get denied(): string[] {
    return [...new Set([...this.#disks.values()].flatMap(({ refused }) => [...refused]))];
  }

  get inaccuracy(): string | undefined {
    for (const [node, { cache }] of this.#disks)
      if (cache.retriedMapping !== undefined)
        return `${node} synced ${cache.retriedMapping} again after a failure, and the tracer cannot see whether it had rewritten the same bytes in its mapping`;
    return undefined;
  }

  get notes(): string[] {
    const disks = [...this.#disks];
    const outside = disks.flatMap(([node]) => this.#outsideFilesOf(node).map(([path]) => outsideFileNote(node, path)));
    const limits = new Set(disks.flatMap(([, disk]) => [...disk.cache.unmodeled, ...disk.cache.storedEarly]));
    const mapping = disks.find(([, disk]) => disk.hasMappedFile && disk.failures.failedCalls.size > 0);
    const [loss = noLoss] = Array.from(
      this.#losses,
      ([node, what]) => `${node} lost unsynced changes, such as: ${what}`,
    );
    return [
      ...(this.#hasLostPower ? [`${powerModel}; ${loss}`] : []),
      ...(this.#hasKilledAfterError ? ['nodes were killed and restarted at the end of each disk error'] : []),
      ...(disks.some(([, disk]) => disk.failures.shortWrites.hasCutWithinPage) ? [cutWithinPageNote] : []),
      ...this.denied.map(
        (name) => `the nodes were denied ${name}, which cannot be traced, so their use of it was not tested`,
      ),
      ...outside.slice(0, 1),
      ...Array.from(limits, (limit) => `no fault could discard ${limit}`).slice(0, 3),
      ...(mapping ? [`${mapping[0]} maps files into memory, where reads and writes did not fail`] : []),
    ];
  }

  async #fail(node: NodeName, failure: Parameters<TracedDisk['fail']>[0]): Promise<void> {
    const process = this.#processOf(node);
    // A node that is starting would fail its start, which is another fault's heal.
    await process.exclusively(async () => {
      process.diskFault.begin();
      await this.of(node)?.fail(failure);
    });
  }

  async #free(node: NodeName): Promise<void> {
    await this.of(node)?.fail(undefined);
    this.#processOf(node).diskFault.end();
  }

  /** The node must be dead. */
  losePowerAsPlanned(node: NodeName, loss: Loss): ReturnType<PageCache['losePowerAsPlanned']> {
    return this.#applying(node, () =>
      defined(this.of(node), 'a planned power loss hits a traced disk').cache.losePowerAsPlanned(loss),
    );
  }

  async #cutPower(node: NodeName): Promise<TracedRemains> {
    this.#cutting.add(node);
    if ([...this.#disks.keys()].every((one) => this.#cutting.has(one)) && this.#blackouts++ < totalBlackouts)
      for (const one of this.#cutting) this.#mustLoseAll.add(one);
    try {
      return await this.#processOf(node).killAnd(async () => this.#losePower(node));
    } finally {
      this.#cutting.delete(node);
    }
  }

  #losePower(node: NodeName): TracedRemains {
    const { cache, changes = 0, syncs = 0 } = this.of(node) ?? {};
    this.#hasLostPower = true;
    // Otherwise a short run could pass because all its power losses happened to keep the unsynced data.
    const mayKeepSome = !this.#mustLoseAll.delete(node) && this.#losses.has(node);
    const random = mayKeepSome
      ? defined(this.#random.get(node), 'a node that has lost data has a traced disk')
      : loseEverything;
    const discarded = this.#applying(node, () => cache?.losePower(random) ?? []);
    if (discarded[0] !== undefined) this.#losses.set(node, discarded[0].what);
    return { changes, syncs, discarded };
  }

  #applying<Result>(node: NodeName, losePower: () => Result): Result {
    const [change] = this.of(node)?.cache.unmodeled ?? [];
    if (change !== undefined) this.#unmodeled.set(node, notModeled(node, change));
    if (this.#disks.has(node)) this.#boots.set(node, new NewBoot());
    try {
      return losePower();
    } catch (error) {
      this.failure ??= `the power loss of ${node} could not be applied: ${(error as Error).message}`;
      throw error;
    }
  }

  #outsideFilesOf(node: NodeName): [path: string, isSynced: boolean][] {
    return [...(this.of(node)?.outside ?? [])].filter(([path]) => !this.#isOwn(path));
  }

  #isOwn(path: string): boolean {
    return this.#options.ownPaths.some((own) => path.startsWith(own));
  }

  async #sparedData(): Promise<Miss | undefined> {
    for (const [node, { cache }] of this.#disks)
      for (const path of cache.spared)
        if (await this.#options.mayHoldData(path, false)) return sharedUnsynced(node, path);
    return undefined;
  }
}
