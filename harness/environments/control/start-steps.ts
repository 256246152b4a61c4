/** Runs a system's `bootstrap`, its `afterStart` whenever a node has started, and its `repair` on request. */
import { isIPv6 } from 'node:net';
import type { NodeName, ProcessState } from '../../../nemesis/cluster.ts';
import {
  type NodeSteps,
  type StartSteps,
  type StepContext,
  StepMistake,
} from '../../../system-under-test/contract/start-steps.ts';
import type { System } from '../../../system-under-test/contract/system.ts';
import { type Endpoint, roleOf, type StartedNode } from '../../../system-under-test/contract/topology.ts';
import { defined } from '../../support/defined.ts';
import { sleep } from '../../support/time.ts';
import { defaultReadyTimeoutMs, type RunningSteps } from '../cluster/environment.ts';
import type { StepRunner } from '../cluster/start-order.ts';
import { type CommandContext, withConnections } from './leader-commands.ts';

const retryDelayMs = 100;

interface StepRunnerContext extends CommandContext {
  readonly system: System;
  state(node: NodeName): ProcessState;
  /** Aborted when the cluster is stopped. */
  readonly stopped: AbortSignal;
}

/** The `afterStart` of one incarnation of a node. */
interface Pending {
  failure?: Error;
}

export class StartStepRunner implements StepRunner, RunningSteps {
  readonly #context: StepRunnerContext;
  /** The nodes whose first start must wait for the bootstrap. */
  readonly #held = new Set<NodeName>();
  readonly #pending = new Map<NodeName, Pending>();
  #describe: ((node: NodeName) => StartedNode) | undefined;
  #spares: readonly NodeName[] = [];
  #hasRunBootstrap = false;

  constructor(context: StepRunnerContext) {
    this.#context = context;
  }

  bootstrap(steps: (context: StepContext) => Promise<void>, completed: Set<string>): Promise<void> {
    this.#hasRunBootstrap = true;
    return this.#attempt(steps, completed);
  }

  #attempt(steps: (context: StepContext) => Promise<void>, completed: Set<string>): Promise<void> {
    const timeoutMs = this.#context.system.processes?.readyWithinMs ?? defaultReadyTimeoutMs;
    return withConnections(this.#context, (on) => steps({ on, completed }), timeoutMs);
  }

  #attemptFor(node: NodeName, steps: NodeSteps, completed: Set<string>): Promise<void> {
    const { system, nodes } = this.#context;
    const describe = defined(this.#describe, 'each environment describes its nodes when it starts');
    const all = roleOf(system.topology, node)?.nodes ?? nodes;
    const group = all.filter((other) => other === node || !this.#spares.includes(other));
    return this.#attempt((context) => steps(node, group.map(describe), context), completed);
  }

  #stepsOf(node: NodeName): StartSteps {
    const { system } = this.#context;
    return roleOf(system.topology, node) ?? system;
  }

  get repairable(): NodeName[] {
    return this.#context.nodes.filter((node) => this.#stepsOf(node).repair !== undefined);
  }

  isDown(node: NodeName): boolean {
    return this.#context.state(node) === 'gone';
  }

  repair(node: NodeName, completed: Set<string>): Promise<void> {
    return this.#attemptFor(node, defined(this.#stepsOf(node).repair, 'the node is repairable'), completed);
  }

  describeNodes(describe: (node: NodeName) => StartedNode, spares: readonly NodeName[] = []): void {
    this.#describe = describe;
    this.#spares = spares;
  }

  hold(nodes: readonly NodeName[]): void {
    for (const node of nodes) this.#held.add(node);
  }

  release(nodes: readonly NodeName[]): void {
    for (const node of nodes) {
      this.#held.delete(node);
      this.started(node);
    }
  }

  /** Does not wait, because a fault may block the steps. They are repeated until they succeed or the node exits. */
  started(node: NodeName): void {
    const { afterStart } = this.#stepsOf(node);
    if (afterStart === undefined || this.#held.has(node)) return;
    const pending = {};
    this.#pending.set(node, pending);
    void this.#repeat(node, afterStart, pending);
  }

  failureOf(node: NodeName): Error | undefined {
    const pending = this.#pending.get(node);
    return pending && (pending.failure ?? new Error('it did not return'));
  }

  get unfinished(): string | undefined {
    const [node] = this.#pending.keys();
    return node && `afterStart never succeeded after the last start of ${node}: ${this.failureOf(node)?.message}`;
  }

  /** Otherwise a wrong or skipped step would look like a node that does not recover. */
  get notes(): string[] {
    const { system } = this.#context;
    const hasBootstrap = [system, ...(system.topology?.roles ?? [])].some(({ bootstrap }) => bootstrap !== undefined);
    const unfinished = this.unfinished === undefined ? [] : [this.unfinished];
    if (!hasBootstrap || this.#hasRunBootstrap) return unfinished;
    return ['bootstrap was not run, so the cluster was tested as it was found', ...unfinished];
  }

  async #repeat(node: NodeName, afterStart: NodeSteps, pending: Pending): Promise<void> {
    const { time, state, stopped } = this.#context;
    const completed = new Set<string>();
    const isCurrent = (): boolean => this.#pending.get(node) === pending && !stopped.aborted;
    while (isCurrent()) {
      try {
        if (state(node) !== 'gone') await this.#attemptFor(node, afterStart, completed);
        if (isCurrent()) this.#pending.delete(node);
      } catch (error) {
        if (isCurrent()) pending.failure = error as Error;
        if (error instanceof StepMistake) return;
        await sleep(time, retryDelayMs, stopped);
      }
    }
  }
}

/** For a node that faultline has not started, so that only its client port is known. */
export const runningNode = (name: NodeName, { host, port }: Endpoint): StartedNode => ({
  name,
  host,
  port,
  address: `${isIPv6(host) ? `[${host}]` : host}:${port}`,
});
