/** The harness's side of the tracers that shift the clocks of a user's program in containers. */
import type { ClockReading, Clocks, HitObserver, NodeName } from '../../../../nemesis/cluster.ts';
import type { ClusterPlan } from '../../../cluster/environment.ts';
import { observeClockReads } from '../../../cluster/misses.ts';
import { notInAll, type SkipReason } from '../../../cluster/tracing.ts';
import { defined } from '../../../support/defined.ts';
import { UsageError } from '../../../support/errors.ts';
import { givenSetting } from '../../../support/settings.ts';
import { nowMs, type Time } from '../../../support/time.ts';
import { settingObstacle } from '../../../tracer/build.ts';
import { describeDistortion, tracedClockNote } from '../../../tracer/traced-clock.ts';
import type { ClockCalls, NodeAssignment, NodeExit, SetupCalls } from '../host.ts';

type Host = ClockCalls & Pick<SetupCalls, 'tracerObstacle'>;

const remedy = "set the field 'clock', so that libfaketime shifts the wall clock";

export class ContainerTracers {
  /** Describes the first failure of a tracer. */
  failure: string | undefined;
  distortion: string | undefined;
  readonly #plan: ClusterPlan;
  readonly #time: Time;
  readonly #hostOf: (node: NodeName) => Host;
  /** By node: the run's time at which the host's began. Constant, so that delayed replies do not distort a rate. */
  readonly #originsMs = new Map<NodeName, number>();
  #isActive = false;
  #obstacle: string | undefined;

  constructor(plan: ClusterPlan, time: Time, hostOf: (node: NodeName) => Host) {
    this.#plan = plan;
    this.#time = time;
    this.#hostOf = hostOf;
  }

  /** Decides whether the nodes are traced. @throws UsageError if they must be, and cannot */
  async prepare(): Promise<Pick<NodeAssignment, 'tracing'>> {
    const { traced, nodes } = this.#plan;
    if (!traced?.clock) return {};
    this.#obstacle = traced.obstacle ?? settingObstacle() ?? (await this.#hostOf(nodes[0]!).tracerObstacle());
    this.#isActive = this.#obstacle === undefined;
    // In containers, `all` includes full disks.
    if (this.#isActive)
      return { tracing: { watchesWrites: traced.storage || traced.isOptional, slowestRate: traced.slowestRate } };
    if (this.#isOptional) return {};
    throw new UsageError(`${givenSetting('nemesis')}: clock needs the tracer, but ${this.#obstacle}; ${remedy}`);
  }

  recordExit(node: NodeName, { tracerProblem }: NodeExit): void {
    if (tracerProblem !== undefined) this.failure ??= `tracing ${node} failed: ${tracerProblem}`;
  }

  get #isOptional(): boolean {
    const traced = defined(this.#plan.traced, 'only a plan that asks for the tracer tries it');
    return traced.isOptional || this.#plan.system.clocks !== undefined;
  }

  get optional(): { readonly obstacle: string | undefined } | undefined {
    return this.#isActive && this.#isOptional ? { obstacle: this.failure } : undefined;
  }

  get whySkipped(): SkipReason {
    return this.#obstacle === undefined ? notInAll() : { reason: `it needs the tracer, but ${this.#obstacle}`, remedy };
  }

  get notes(): string[] {
    if (this.#isActive) return [tracedClockNote];
    if (this.#obstacle === undefined || this.#plan.system.clocks === undefined) return [];
    return [`clock faults changed only the wall clock, because the tracer was unavailable: ${this.#obstacle}`];
  }

  get clocks(): Clocks | undefined {
    if (!this.#isActive) return undefined;
    return {
      jump: (node, byMs) => this.#hostOf(node).jumpClock(byMs),
      setRate: (node, rate) =>
        this.#hostOf(node)
          .setClockRate(rate)
          .then(() => this.#checkDistortion(node)),
      reset: (node) =>
        this.#hostOf(node)
          .resetClock()
          .then(() => this.#checkDistortion(node)),
      read: (node) => this.#read(node),
    };
  }

  get hits(): HitObserver {
    return this.#isActive ? { clock: observeClockReads((node) => this.#hostOf(node).wasClockRead()) } : {};
  }

  async #checkDistortion(node: NodeName): Promise<void> {
    const distortion = await this.#hostOf(node).clockDistortion();
    if (distortion) this.distortion ??= describeDistortion(node, distortion);
  }

  async #read(node: NodeName): Promise<ClockReading> {
    const reading = await this.#hostOf(node).readClock();
    const originMs = this.#originsMs.get(node) ?? nowMs(this.#time) - reading.atMs;
    this.#originsMs.set(node, originMs);
    return { ...reading, atMs: originMs + reading.atMs };
  }
}
