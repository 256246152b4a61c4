/** The harness's side of the tracers that give a user's program in containers its clock and disk faults. */

import type { ClockReading, Clocks, Cluster, HitCheck, HitObserver, NodeName } from '../../../nemesis/cluster.ts';
import { faultKindNamed } from '../../../nemesis/faults/catalogue.ts';
import { UsageError } from '../../support/errors.ts';
import { givenSetting } from '../../support/settings.ts';
import { nowMs, type Time } from '../../support/time.ts';
import type { ClusterPlan } from '../cluster/environment.ts';
import { noDataWritten, observeClockReads } from '../cluster/misses.ts';
import { notInAll, type SkipReason, type TracerSuspicion, withoutFastClocks } from '../cluster/tracing.ts';
import { settingObstacle } from '../tracer/build.ts';
import { mergeDiskNotes } from '../tracer/traced-disks.ts';
import type { TracerAction, TracerCalls, TracerReport, TracerSettings } from './tracer-calls.ts';

export interface ContainerTracersOptions {
  readonly plan: Pick<ClusterPlan, 'traced' | 'seed' | 'nodes'>;
  readonly time: Time;
  /** The field that names the data directory. Undefined if the containers have disks of their own. */
  readonly directoryField: string | undefined;
  /** Whether libfaketime can take the tracer's place. */
  readonly hasFakedClocks?: boolean;
  /** What to do if the tracer cannot run. */
  readonly remedy: string;
  tracerOf(node: NodeName): TracerCalls;
}

export class ContainerTracers {
  /** Describes the first failure of a tracer. */
  failure: string | undefined;
  inaccuracy: string | undefined;
  readonly #options: ContainerTracersOptions;
  /** By node: the run's time at which the container's began. Constant, so that delayed replies do not distort a rate. */
  readonly #originsMs = new Map<NodeName, number>();
  /** The latest ones. */
  readonly #reports = new Map<NodeName, TracerReport>();
  /** Those of containers that have restarted. */
  readonly #earlierNotes = new Set<string>();
  #traces = { clock: false, storage: false };
  #obstacle: string | undefined;

  constructor(options: ContainerTracersOptions) {
    this.#options = options;
  }

  /** Decides whether the nodes are traced. @throws UsageError if they must be, and cannot */
  async prepare(findObstacle: () => Promise<string | undefined>): Promise<boolean> {
    const { plan, directoryField, remedy } = this.#options;
    const { clock = false } = plan.traced ?? {};
    const storage = plan.traced?.storage === true && directoryField !== undefined;
    if (!clock && !storage) return false;
    this.#obstacle = settingObstacle() ?? (await findObstacle());
    if (this.#obstacle === undefined) this.#traces = { clock, storage };
    else if (plan.traced?.fast !== undefined) throw withoutFastClocks(this.#obstacle);
    else if (!this.#isOptional)
      throw new UsageError(
        `${givenSetting('nemesis')}: ${clock ? 'clock' : 'a disk fault'} needs the tracer, but ${this.#obstacle}; ${remedy}`,
      );
    return this.isActive;
  }

  get isActive(): boolean {
    return this.#traces.clock || this.#traces.storage;
  }

  settingsOf(node: NodeName, directory: string): TracerSettings {
    const { seed, traced } = this.#options.plan;
    const { slowestRate, fast, reads = false } = traced ?? {};
    return { ...this.#traces, node, seed, directory, slowestRate, fast, reads };
  }

  record(node: NodeName, report: TracerReport): void {
    this.#reports.set(node, report);
    this.failure ??= report.failure;
    this.inaccuracy ??= report.inaccuracy;
  }

  /** The whole container has restarted, with a tracer that knows nothing of the earlier ones. */
  onRestart(node: NodeName): void {
    this.#originsMs.delete(node);
    for (const note of this.#reports.get(node)?.disk?.notes ?? []) this.#earlierNotes.add(note);
  }

  async beginLoad(): Promise<void> {
    if (!this.#traces.storage) return;
    await Promise.all(this.#options.plan.nodes.map((node) => this.#act(node, { do: 'begin-load' })));
  }

  get #isOptional(): boolean {
    const { plan, hasFakedClocks = false } = this.#options;
    return plan.traced?.isOptional === true || (hasFakedClocks && plan.traced?.fast === undefined);
  }

  get #denied(): string[] {
    return [...new Set([...this.#reports.values()].flatMap(({ disk }) => disk?.denied ?? []))];
  }

  get suspicion(): TracerSuspicion | undefined {
    if (!this.isActive) return undefined;
    if (this.#isOptional) return { isOptional: true, obstacle: this.failure, denied: this.#denied };
    return this.failure === undefined ? { denied: this.#denied } : undefined;
  }

  whySkipped(fault: string): SkipReason | undefined {
    const { directoryField, remedy } = this.#options;
    const traces = faultKindNamed(fault)?.traces;
    if (traces === undefined || (traces === 'storage' && directoryField === undefined)) return undefined;
    return this.#obstacle === undefined ? notInAll() : { reason: `it needs the tracer, but ${this.#obstacle}`, remedy };
  }

  /** Known before the nodes start. */
  get fallbackNote(): string | undefined {
    if (this.#obstacle === undefined || !this.#options.hasFakedClocks) return undefined;
    return `clock faults reach no Go or static program, and no monotonic clock, because the tracer is unavailable: ${this.#obstacle}`;
  }

  get notes(): string[] {
    if (this.fallbackNote !== undefined) return [this.fallbackNote];
    const ofDisks = [...this.#reports.values()].flatMap(({ disk }) => disk?.notes ?? []);
    return mergeDiskNotes([...this.#earlierNotes, ...ofDisks]);
  }

  get capabilities(): Partial<Cluster> {
    return { ...(this.#traces.clock && { clocks: this.#clocks }), ...(this.#traces.storage && this.#disks) };
  }

  get hits(): HitObserver {
    const clock = observeClockReads(async (node) => (await this.#report(node)).wasClockRead === true);
    const disk = this.#observeDisks('miss');
    return {
      ...(this.#traces.clock && { clock }),
      ...(this.#traces.storage && {
        power: this.#observeDisks('powerMiss'),
        fullDisk: disk,
        slowDisk: disk,
        stuckDisk: disk,
        diskUse: async (node) => (await this.#report(node)).disk?.use,
      }),
    };
  }

  get #clocks(): Clocks {
    return {
      jump: (node, byMs) => this.#options.tracerOf(node).trace({ do: 'jump-clock', byMs }),
      setRate: (node, rate) => this.#act(node, { do: 'set-clock-rate', rate }),
      reset: (node) => this.#act(node, { do: 'reset-clock' }),
      read: (node) => this.#readClock(node),
    };
  }

  get #disks(): Partial<Cluster> {
    const { plan, tracerOf } = this.#options;
    const diskOf = async (node: NodeName) => (await this.#report(node)).disk;
    const failedCalls = async (node: NodeName) => (await diskOf(node))?.failedCalls ?? [];
    const diskErrors: Cluster['diskErrors'] = {
      fail: (node, calls) => this.#act(node, { do: 'fail-disk', calls }),
      repair: (node) => this.#act(node, { do: 'repair-disk' }),
      failedCalls,
    };
    return {
      power: {
        cut: (node) =>
          tracerOf(node)
            .cutPower()
            .finally(() => this.#report(node)),
      },
      disks: {
        slowSync: (node, delayMs) => this.#act(node, { do: 'slow-syncs', delayMs }),
        syncMs: async (node) => (await diskOf(node))?.syncMs ?? 0,
      },
      stalls: {
        stall: (node) => this.#act(node, { do: 'stall-syncs' }),
        release: (node) => this.#act(node, { do: 'release-syncs' }),
        waitingMs: async (node) => (await diskOf(node))?.waitingMs ?? 0,
      },
      space: {
        fill: (node) => this.#act(node, { do: 'fill-disk' }),
        free: (node) => this.#act(node, { do: 'free-disk' }),
        failedCalls,
      },
      ...(plan.traced?.reads && { diskErrors }),
    };
  }

  #observeDisks(kind: 'miss' | 'powerMiss'): (nodes: readonly NodeName[]) => Promise<HitCheck> {
    const remedy = `set ${this.#options.directoryField} to the directory of the data, the only one that gets faults`;
    return async (nodes) => async () => {
      const disks = await Promise.all(nodes.map(async (node) => (await this.#report(node)).disk));
      const misses = disks.flatMap((disk) => (disk === undefined ? [] : [disk[kind]]));
      const unused = noDataWritten(nodes);
      const miss = misses.find((one) => one?.kind === 'bypassed') ?? (misses.includes(undefined) ? undefined : unused);
      return miss?.remedy === unused.remedy ? { ...miss, remedy } : miss;
    };
  }

  async #act(node: NodeName, action: TracerAction): Promise<void> {
    await this.#options.tracerOf(node).trace(action);
    await this.#report(node);
  }

  /** The last one, if the container cannot respond. */
  async #report(node: NodeName): Promise<TracerReport> {
    const report = await this.#options
      .tracerOf(node)
      .tracerReport()
      .catch(() => undefined);
    if (report !== undefined) this.record(node, report);
    return report ?? { ...this.#reports.get(node), wasClockRead: false };
  }

  async #readClock(node: NodeName): Promise<ClockReading> {
    const { time, tracerOf } = this.#options;
    const reading = await tracerOf(node).readClock();
    const originMs = this.#originsMs.get(node) ?? nowMs(time) - reading.atMs;
    this.#originsMs.set(node, originMs);
    return { ...reading, atMs: originMs + reading.atMs };
  }
}
