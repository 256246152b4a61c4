/**
 * The external environment: nodes that were started outside faultline. It owns only the clients. Faults are injected by
 * the shell hooks in the system file, and count only if their effect can be observed from here.
 */

import { randomUUID } from 'node:crypto';
import { closeSync, mkdirSync, openSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import type {
  Cluster,
  Link,
  LinkProbe,
  NodeName,
  Partitioning,
  Processes,
  ProcessState,
} from '../../../nemesis/cluster.ts';
import type { External, HookName } from '../../../system-under-test/contract/external.ts';
import type { NodeStatus } from '../../../system-under-test/contract/health.ts';
import { NoResponse } from '../../../system-under-test/contract/operation.ts';
import { addressBookOf } from '../../client/address-book.ts';
import { type Address, HttpTransport } from '../../client/http-transport.ts';
import type { Performer } from '../../client/performer.ts';
import { RequestContext } from '../../client/request-context.ts';
import type { Transport } from '../../client/transport.ts';
import { defined } from '../../support/defined.ts';
import { EnvironmentError } from '../../support/errors.ts';
import { signal } from '../../support/process-table.ts';
import { realTime } from '../../support/real-time.ts';
import { sleep, type Time } from '../../support/time.ts';
import type { ClusterPlan, Environment, RunningCluster, RunningSteps } from '../cluster/environment.ts';
import { startOrStop } from '../cluster/start-or-stop.ts';
import { NodeControl } from '../control/node-control.ts';
import { runningNode } from '../control/start-steps.ts';
import { acceptsConnections } from '../processes/node-process.ts';
import { SupervisedClients } from '../processes/supervised-clients.ts';

/** Timeouts for a hook to finish, and then for its effect to become visible. */
const hookTimeoutMs = 30_000;
const effectTimeoutMs = 15_000;
const statusTimeoutMs = 1000;

export function externalEnvironment(): Environment {
  const time = realTime();
  return {
    name: 'external',
    time,
    isVirtualTime: false,
    async start(plan, signal) {
      const external = defined(plan.system.external, 'this environment runs only systems with external nodes');
      return startOrStop(new ExternalCluster(plan, external, time, signal), signal);
    },
  };
}

async function rejectDataAccess(): Promise<never> {
  throw new Error('cannot access the data of external nodes');
}

class ExternalCluster implements RunningCluster {
  readonly #plan: ClusterPlan;
  readonly #external: External;
  readonly #time: Time;
  readonly #clusterId = `run-${randomUUID()}`;
  readonly #addresses: ReadonlyMap<NodeName, Address>;
  readonly #control: NodeControl;
  readonly #clients: SupervisedClients;
  readonly #statusTransport: Transport;
  readonly #interrupt: AbortSignal;
  /** Links that may be cut: from before the hook `cut` starts until `heal` has succeeded. */
  #cut: readonly Link[];
  /** Commands that have timed out, which an interrupted run does not wait for again. */
  readonly #timedOut = new Set<string>();
  #hooks = 0;
  #hasCutLinks = false;

  constructor(plan: ClusterPlan, external: External, time: Time, interrupt: AbortSignal) {
    this.#interrupt = interrupt;
    this.#cut = plan.journal?.active.filter((fault) => fault.kind === 'cut') ?? [];
    this.#plan = plan;
    this.#external = external;
    this.#time = time;
    const { system, nodes } = plan;
    this.#addresses = new Map(nodes.map((node, at) => [node, addressIn(external.urls[at]!, system.tls)]));
    const addressOf = (node: string): Address | undefined => this.#addresses.get(node);
    this.#clients = new SupervisedClients(
      { plan, time, headers: {}, addressOf, addressBook: this.#addressBook },
      this.#clusterId,
    );
    this.#statusTransport = this.transport();
    this.#control = new NodeControl({
      system,
      cluster: this.#clusterId,
      nodes,
      time,
      wallMs: () => Date.now(),
      samples: 3,
      transport: () => this.transport(),
      addressOf,
      state: () => 'running',
      restartWithoutData: rejectDataAccess,
      wipe: rejectDataAccess,
    });
    this.#control.steps.describeNodes((node) => runningNode(node, defined(addressOf(node), 'each node has a URL')));
  }

  async start(): Promise<void> {
    mkdirSync(this.#plan.runDirectory, { recursive: true });
    await this.#clients.start();
  }

  get cluster(): Cluster {
    const { hooks } = this.#external;
    return {
      nodes: this.#plan.nodes,
      ...this.#clients.capabilities,
      leader: () => this.#control.leader(),
      addressOf: (node) => this.#addresses.get(node),
      ...this.#control.roles,
      ...(hooks.includes('kill') ? { processes: this.#processes() } : {}),
      ...(hooks.includes('cut') ? { partitioning: this.#partitioning() } : {}),
    };
  }

  client(worker: number): Performer {
    return this.#clients.client(worker);
  }

  transport(): Transport {
    return new HttpTransport((node) => this.#addresses.get(node), {}, this.#plan.system.connections, this.#addressBook);
  }

  /** Only the URLs are known, and clients already use those. */
  readonly #addressBook = () => addressBookOf(this.#plan, () => []);

  status(node: NodeName, timeoutMs: number): Promise<NodeStatus | undefined> {
    return this.#control.status(node, timeoutMs);
  }

  /** Crashes of external nodes cannot be detected. */
  crashes(): readonly [] {
    return [];
  }

  get steps(): RunningSteps {
    return this.#control.steps;
  }

  notes(): readonly string[] {
    const { notes } = this.#control.steps;
    if (!this.#hasCutLinks) return notes;
    return [
      ...notes,
      "the traffic of external nodes cannot be observed, so only the hook 'probe' shows that links were cut",
    ];
  }

  infrastructureError(): undefined {}

  async stop(): Promise<void> {
    await Promise.all([this.#clients.end(), this.#control.close(), this.#statusTransport.close()]);
  }

  #processes(): Processes {
    const { journal } = this.#plan;
    const act = async (
      name: HookName,
      node: NodeName,
      expected: StatePredicate,
      before?: () => void,
    ): Promise<boolean> => {
      if (expected(await this.#state(node))) return true;
      before?.();
      await this.#perform(name, { node, host: this.#hostOf(node) });
      if (name === 'start') this.#control.steps.started(node);
      return this.#until(async () => expected(await this.#state(node)));
    };
    const inject = (kind: 'kill' | 'pause', expected: StatePredicate) => async (node: NodeName) => {
      await act(kind, node, expected, () => journal?.add({ kind, node }));
    };
    const heal = (name: HookName, kind: 'kill' | 'pause', expected: StatePredicate) => async (node: NodeName) => {
      if (await act(name, node, expected)) journal?.remove({ kind, node });
    };
    return {
      kill: inject('kill', (state) => state === 'gone'),
      start: heal('start', 'kill', (state) => state !== 'gone'),
      pause: inject('pause', (state) => state !== 'running'),
      resume: async (node) => {
        // A paused node can look dead, since a full accept queue or a proxy resets connections. If it is dead, the hook may fail.
        const wasPaused = journal?.active.some((fault) => fault.kind === 'pause' && fault.node === node);
        if (wasPaused && (await this.#state(node)) === 'gone')
          await this.#run('resume', { node, host: this.#hostOf(node) });
        await heal('resume', 'pause', (state) => state !== 'stopped')(node);
      },
      state: (node) => this.#state(node),
    };
  }

  /**
   * The state as clients see it: a node that responds is running, one that refuses connections is gone, and a silent
   * one is stopped.
   */
  async #state(node: NodeName): Promise<ProcessState> {
    const { system, nodes } = this.#plan;
    if (system.connections !== undefined) {
      if ((await this.#control.status(node, statusTimeoutMs)) !== undefined) return 'running';
      return (await acceptsConnections(this.#endpointOf(node))) ? 'stopped' : 'gone';
    }
    const context = { node, nodes, transport: this.#statusTransport, time: this.#time, timeoutMs: statusTimeoutMs };
    try {
      await system.health.status(new RequestContext(context));
      return 'running';
    } catch (error) {
      if (!(error instanceof NoResponse)) throw error;
      return error.message === 'refused' || error.message === 'reset' ? 'gone' : 'stopped';
    }
  }

  #partitioning(): Partitioning {
    return {
      cut: async (links) => {
        const fresh = without(links, this.#cut);
        const healed = without(this.#cut, links);
        // All hooks must finish before healing starts, so do not return on the first failure.
        const results = await Promise.allSettled([
          ...healed.map((link) => this.#healLink(link)),
          ...fresh.map((link) => this.#cutLink(link)),
        ]);
        for (const result of results) if (result.status === 'rejected') throw result.reason;
      },
      probe: (links) => Promise.all(links.map((link) => this.#probe(link))),
    };
  }

  async #cutLink({ from, to }: Link): Promise<void> {
    this.#plan.journal?.add({ kind: 'cut', from, to });
    this.#hasCutLinks = true;
    this.#cut = [...this.#cut, { from, to }];
    await this.#perform('cut', this.#linkVariables({ from, to }));
  }

  async #healLink({ from, to }: Link): Promise<void> {
    await this.#perform('heal', this.#linkVariables({ from, to }));
    this.#cut = without(this.#cut, [{ from, to }]);
    this.#plan.journal?.remove({ kind: 'cut', from, to });
  }

  async #probe(link: Link): Promise<LinkProbe> {
    if (!this.#external.hooks.includes('probe'))
      return { link, state: 'unmeasurable', how: "the system file has no 'probe' hook" };
    const { exitCode, stderr } = await this.#run('probe', this.#linkVariables(link));
    const how = `the hook 'probe' exited with code ${exitCode}`;
    if (exitCode === 0) return { link, state: 'through', how };
    return exitCode === 1 ? { link, state: 'cut', how } : { link, state: 'unmeasurable', how: `${how}: ${stderr}` };
  }

  #endpointOf(node: NodeName): Address {
    return defined(this.#addresses.get(node), 'each node has a URL');
  }

  #hostOf(node: NodeName): string {
    return this.#endpointOf(node).host;
  }

  #linkVariables({ from, to }: Link): Readonly<Record<string, string>> {
    return { from, to, fromHost: this.#hostOf(from), toHost: this.#hostOf(to) };
  }

  /** @throws EnvironmentError when the command fails */
  async #perform(name: HookName, variables: Readonly<Record<string, string>>): Promise<void> {
    const { exitCode, stderr } = await this.#run(name, variables);
    const target = variables.node ?? `${variables.from}>${variables.to}`;
    if (exitCode !== 0)
      throw new EnvironmentError(`the hook '${name}' for ${target} exited with code ${exitCode}: ${stderr}`);
  }

  /** The command may contain a secret, so it is never logged or included in an error. */
  async #run(name: HookName, variables: Readonly<Record<string, string>>) {
    const command = await this.#external.hook(name, variables);
    const timeoutMessage = `timed out after ${hookTimeoutMs / 1000} s.`;
    if (this.#interrupt.aborted && this.#timedOut.has(command)) return { exitCode: -1, stderr: timeoutMessage };
    const { folder } = this.#external;
    // Write stderr to a file: a background process started by the hook would keep a pipe open and hang the run.
    const path = join(this.#plan.runDirectory, `hook-${++this.#hooks}.tmp`);
    const log = openSync(path, 'w');
    try {
      const child = execa(command, {
        shell: true,
        reject: false,
        detached: true,
        stdin: 'ignore',
        stdout: 'ignore',
        stderr: log as 3,
        ...(folder === undefined ? {} : { cwd: folder }),
      });
      let timedOut = false;
      const limit = setTimeout(() => {
        timedOut = true;
        this.#timedOut.add(command);
        if (child.pid !== undefined) signal(child.pid, 'SIGKILL');
      }, hookTimeoutMs);
      const { exitCode = -1 } = await child.finally(() => clearTimeout(limit));
      const output = readFileSync(path, 'utf8').trim();
      return { exitCode, stderr: timedOut ? `${timeoutMessage} ${output}` : output };
    } finally {
      closeSync(log);
      rmSync(path, { force: true });
    }
  }

  /** False if the effect of a hook does not appear in time. */
  async #until(seen: () => Promise<boolean>): Promise<boolean> {
    const endNs = this.#time.nowNs() + effectTimeoutMs * 1e6;
    while (!(await seen())) {
      if (this.#time.nowNs() >= endNs) return false;
      await sleep(this.#time, 100);
    }
    return true;
  }
}

type StatePredicate = (state: ProcessState) => boolean;

/** As `host:port`, without any credentials that the URLs contain. */
export const addressesOf = ({ urls }: External): string[] =>
  urls.map((url) => addressIn(url, undefined)).map(({ host, port }) => `${host}:${port}`);

function addressIn(url: string, tls: Address['tls']): Address {
  const { protocol, hostname, port, pathname } = new URL(url);
  const secure = protocol === 'https:';
  return {
    host: hostname,
    port: Number(port || (secure ? 443 : 80)),
    ...(secure ? { tls: tls ?? {} } : {}),
    base: pathname.replace(/\/$/, ''),
  };
}

const without = (links: readonly Link[], others: readonly Link[]): readonly Link[] =>
  links.filter(({ from, to }) => !others.some((other) => other.from === from && other.to === to));
