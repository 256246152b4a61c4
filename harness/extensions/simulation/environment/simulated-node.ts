import type { ProcessState } from '../../../../nemesis/cluster.ts';
import type { NodeStatus } from '../../../../system-under-test/contract/health.ts';
import type { HttpRequest } from '../../../../system-under-test/contract/http.ts';
import type { Json } from '../../../../system-under-test/contract/json.ts';
import type { HostedNode, HostWorld } from '../../../../system-under-test/contract/simulation.ts';
import type { System } from '../../../../system-under-test/contract/system.ts';
import { AdjustableClock, type HostClock } from '../../../../system-under-test/kit/world/clock.ts';
import { seededRandom } from '../../../../system-under-test/kit/world/random.ts';
import type { ClusterPlan } from '../../../environments/cluster/environment.ts';
import { firstMembersOf } from '../../../environments/cluster/environment.ts';
import { randomFrom } from '../../../support/random.ts';
import { DiskContents } from '../simulator/core/disk-contents.ts';
import { drawMs, type LatencyProfile } from '../simulator/core/latency-profile.ts';
import { SimulatedDisk } from '../simulator/core/simulated-disk.ts';
import type { SimulatedNetwork } from '../simulator/core/simulated-network.ts';
import { epochMs, type Simulation } from '../simulator/core/simulation.ts';
import { PauseGate } from './pause-gate.ts';

export interface SimulatedNodeContext {
  readonly simulation: Simulation;
  readonly network: SimulatedNetwork;
  readonly latencyProfile: LatencyProfile;
  readonly plan: ClusterPlan;
  readonly cluster: string;
  readonly wire: Wire;
  /** Called when a node exits without being killed by the harness. */
  readonly onCrash: (node: string, error: Error, isDiskFull: boolean) => void;
  /** A node has reached one of its system's milestones. */
  readonly reached: (milestone: string) => void;
}

/**
 * Transfers a value, either by reference, since sent values are immutable, or through JSON. A test shows that both are
 * equivalent.
 */
export type Wire = <T>(value: T) => T;

type NodeResponse =
  | { readonly kind: 'answer'; readonly status: number; readonly body: Json }
  | { readonly kind: 'gone' };

/** A node across all its incarnations. Its disk contents outlive each of them. */
export class SimulatedNode {
  readonly name: string;
  readonly #system: System;
  readonly #context: SimulatedNodeContext;
  #diskContents = new DiskContents();
  #generation = 1;
  /** The number of incarnations started so far. */
  #incarnations = 0;
  /** The current incarnation's gate. Closed while the node is down. */
  #gate = PauseGate.closed();
  #up: Promise<void> = Promise.resolve();
  /** Resolves a pending `start` when the node is killed. */
  #abandonStart: () => void = () => undefined;
  #hosted: HostedNode | undefined;
  #handler: ((from: string, message: unknown) => void) | undefined;
  /** Callbacks waiting for a response from this incarnation. */
  #pending = new Set<(response: NodeResponse) => void>();

  constructor(name: string, context: SimulatedNodeContext) {
    this.name = name;
    this.#system = context.plan.system;
    this.#context = context;
  }

  get diskContents(): DiskContents {
    return this.#diskContents;
  }

  get state(): ProcessState {
    if (this.#hosted === undefined) return 'gone';
    return this.#gate.stopped ? 'stopped' : 'running';
  }

  inspect(): NodeStatus | undefined {
    return this.state === 'running' ? this.#hosted?.inspect?.() : undefined;
  }

  /** Resolves once the node is up or has been killed. Rejects if it cannot recover from its disk. */
  start(): Promise<void> {
    if (this.#gate.closed) {
      this.#up = new Promise((resolve, reject) => {
        this.#abandonStart = resolve;
        this.#boot().then(resolve, reject);
      });
    }
    return this.#up;
  }

  async #boot(): Promise<void> {
    const gate = new PauseGate();
    this.#gate = gate;
    this.#handler = undefined;
    const { plan, cluster, reached } = this.#context;
    plan.onProcess?.(this.name, 'start');
    const world = this.#world(++this.#incarnations, gate);
    const hosted = await this.#system
      .simulation!.host({
        id: this.name,
        generation: this.#generation,
        members: firstMembersOf(plan),
        cluster,
        options: plan.options,
        bugs: plan.bugs,
        world,
        log: () => undefined,
        fatal: (error) => this.#fatal(gate, error, world.disk.full),
        reached,
      })
      .catch((error: unknown) => {
        gate.close();
        throw error;
      });
    if (gate.closed) hosted.stop();
    else this.#hosted = hosted;
  }

  /** Loses unsynced data and fails all pending requests. */
  kill(): void {
    if (this.state !== 'gone') this.#context.plan.onProcess?.(this.name, 'exit');
    this.#gate.close();
    this.#abandonStart();
    this.#hosted?.stop();
    this.#hosted = undefined;
    const pending = [...this.#pending];
    this.#pending = new Set();
    for (const respond of pending) respond({ kind: 'gone' });
  }

  /** Kills the node and gives its next incarnation an empty disk. */
  wipe(): void {
    this.kill();
    this.#diskContents = new DiskContents();
    this.#generation++;
  }

  restartWithoutData(): Promise<void> {
    this.wipe();
    return this.start();
  }

  pause(): void {
    if (this.#hosted !== undefined) this.#gate.stop();
  }

  resume(): void {
    this.#gate.resume();
  }

  /**
   * Handles an incoming request. `respond` is called once, never while the node is paused, and with `gone` if it dies.
   */
  handleRequest({ method, path, body = null }: HttpRequest, respond: (response: NodeResponse) => void): void {
    const hosted = this.#hosted;
    if (hosted === undefined) {
      respond({ kind: 'gone' });
      return;
    }
    this.#pending.add(respond);
    const { cluster, wire } = this.#context;
    this.#gate.pass(() => {
      hosted.answer({ method, path, cluster, body: wire(body) }, (status, response) => {
        if (this.#pending.delete(respond)) respond({ kind: 'answer', status, body: wire(response) });
      });
    });
  }

  deliver(from: string, message: unknown): void {
    this.#gate.pass(() => this.#handler?.(from, this.#context.wire(message)));
  }

  #fatal(gate: PauseGate, error: Error, isDiskFull: boolean): void {
    if (gate.closed) return;
    this.kill();
    this.#context.onCrash(this.name, error, isDiskFull);
  }

  /** Each incarnation and its disk have their own random generators, so draws in one do not affect the next. */
  #world(incarnation: number, gate: PauseGate): HostWorld & { readonly disk: SimulatedDisk } {
    const { simulation, network, latencyProfile, plan, wire } = this.#context;
    const syncs = randomFrom(plan.seed, `syncs ${this.name} ${incarnation}`);
    const host: HostClock = {
      monotonicMs: () => simulation.nowMs(),
      wallMs: () => epochMs + simulation.nowMs(),
      after(delayMs, run) {
        const event = simulation.after(delayMs, () => gate.pass(run));
        return () => event.cancel();
      },
    };
    const disk = new SimulatedDisk(this.#diskContents, {
      after: (delayMs, run) => void host.after(delayMs, run),
      nowMs: () => simulation.nowMs(),
      syncMs: () => drawMs(latencyProfile.sync, syncs),
    });
    return {
      clock: new AdjustableClock(host),
      random: seededRandom(`${plan.seed}/${this.name}/${incarnation}`),
      disk,
      network: {
        send: (to, message) => {
          if (!gate.closed) network.send(this.name, to, wire(message));
        },
        receive: (handler) => {
          this.#handler = handler;
        },
      },
    };
  }
}
