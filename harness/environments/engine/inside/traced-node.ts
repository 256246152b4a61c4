import { existsSync, realpathSync } from 'node:fs';
import { defined } from '../../../support/defined.ts';
import type { UserIds } from '../../../support/os-user.ts';
import { realTime } from '../../../support/real-time.ts';
import { hostObstacle } from '../../tracer/can-trace.ts';
import { architectureObstacle } from '../../tracer/system-calls.ts';
import { describeInaccuracy, TracedClock } from '../../tracer/traced-clock.ts';
import { type DiskUser, TracedDisks } from '../../tracer/traced-disks.ts';
import { type Interceptor, Tracer } from '../../tracer/tracer.ts';
import type { DiskReport, TracerAction, TracerCalls, TracerReport, TracerSettings } from '../tracer-calls.ts';
import { mayHoldData } from './outside-data.ts';
import { stateDirectory, toolboxDirectory } from './toolbox-paths.ts';

/** See docker/Dockerfile. */
const program = `${existsSync(toolboxDirectory) ? toolboxDirectory : '/usr/local/lib/faultline'}/tracer`;

export async function tracerObstacle(): Promise<string | undefined> {
  const known = architectureObstacle();
  if (known !== undefined) return known;
  return existsSync(program) ? hostObstacle(program) : 'no C compiler could be installed when the image was built';
}

/** Runs each incarnation of a container's node under a tracer. */
export class TracedNode {
  /** The words that go before the next command. */
  launcher: readonly string[] = [];
  readonly #node: string;
  readonly #directory: string;
  readonly #clock: TracedClock | undefined;
  readonly #disks: TracedDisks | undefined;
  readonly #further: readonly Interceptor[];
  #tracer: Tracer | undefined;
  #problem: string | undefined;

  constructor(settings: TracerSettings, processOf: () => DiskUser, further: readonly Interceptor[] = []) {
    const { node, seed, clock, slowestRate, fast, storage, reads, directory } = settings;
    this.#node = node;
    this.#directory = realpathSync(directory);
    this.#further = further;
    if (clock) this.#clock = new TracedClock(realTime(), slowestRate, fast);
    if (storage)
      this.#disks = new TracedDisks({
        nodes: [node],
        seed,
        tracesReads: reads,
        ownPaths: [stateDirectory],
        mayHoldData,
        directoryOf: () => this.#directory,
        processOf,
      });
  }

  async start(user?: UserIds): Promise<void> {
    await this.end();
    const interceptors = [this.#clock, this.#disks?.of(this.#node), this.#disks?.bootOf(this.#node), ...this.#further];
    this.#tracer = new Tracer(
      program,
      this.#directory,
      interceptors.filter((one) => one !== undefined),
    );
    this.launcher = await this.#tracer.launcher(user);
  }

  /** Kills what is left of the node. */
  async end(): Promise<void> {
    const tracer = this.#tracer;
    await tracer?.end();
    this.#problem ??= tracer?.problem;
  }

  /** Call this when the node's data is deleted or replaced. */
  forgetChanges(): void {
    this.#disks?.close();
  }

  readonly calls: TracerCalls = {
    trace: async (action) => this.#apply(action),
    readClock: () => defined(this.#clock, 'the harness reads only traced clocks').read(),
    cutPower: () => defined(this.#disks?.capabilities.power, 'only a traced disk loses power').cut(this.#node),
    tracerReport: () => this.#report(),
  };

  #apply(action: TracerAction): Promise<void> | undefined {
    const node = this.#node;
    const { disks, stalls, space, diskErrors } = this.#disks?.capabilities ?? {};
    switch (action.do) {
      case 'jump-clock':
        return this.#clock?.jump(action.byMs);
      case 'set-clock-rate':
        return this.#clock?.setRate(action.rate);
      case 'reset-clock':
        return this.#clock?.reset();
      case 'slow-syncs':
        return disks?.slowSync(node, action.delayMs);
      case 'stall-syncs':
        return stalls?.stall(node);
      case 'release-syncs':
        return stalls?.release(node);
      case 'fill-disk':
        return space?.fill(node);
      case 'free-disk':
        return space?.free(node);
      case 'fail-disk':
        return diskErrors?.fail(node, action.calls);
      case 'repair-disk':
        return diskErrors?.repair(node);
      case 'begin-load':
        return this.#disks?.beginLoad();
    }
  }

  async #report(): Promise<TracerReport> {
    const ofClock = this.#clock?.inaccuracy;
    return {
      failure: this.#problem === undefined ? this.#disks?.failure : `tracing ${this.#node} failed: ${this.#problem}`,
      inaccuracy: ofClock === undefined ? this.#disks?.inaccuracy : describeInaccuracy(this.#node, ofClock),
      wasClockRead: await this.#clock?.wasRead(),
      disk: this.#disks && (await diskReport(this.#disks, this.#node)),
    };
  }
}

async function diskReport(disks: TracedDisks, node: string): Promise<DiskReport> {
  const { notes, denied, hits } = disks;
  const { failures, gate } = defined(disks.of(node), 'the disk of the only node is traced');
  const [check, checkPower] = await Promise.all([hits.fullDisk?.([node]), hits.power?.([node])]);
  return {
    notes,
    denied,
    failedCalls: [...failures.failedCalls],
    syncMs: gate.medianMs,
    waitingMs: gate.waitingMs,
    use: await hits.diskUse?.(node),
    miss: await check?.(),
    powerMiss: await checkPower?.(),
  };
}
