/** A cluster of Maelstrom nodes. The harness is their network, their clients and their services. */

import type { Cluster, NodeName } from '../../../../nemesis/cluster.ts';
import type { NodeStatus } from '../../../../system-under-test/contract/health.ts';
import { didNotHappen, type Operation } from '../../../../system-under-test/contract/operation.ts';
import { outcomeOf, type Performer } from '../../../client/performer.ts';
import { failedReply, type Transport } from '../../../client/transport.ts';
import type { ClusterPlan, Crash, RunningCluster } from '../../../environments/cluster/environment.ts';
import type { FollowLog } from '../../../environments/cluster/log-watch.ts';
import { unlessUsed } from '../../../environments/cluster/misses.ts';
import { exitMessage } from '../../../environments/cluster/node-log.ts';
import type { NodeEvents, NodeHost } from '../../../environments/cluster/stdio.ts';
import type { SkipReason } from '../../../environments/cluster/tracing.ts';
import { linkCapabilities } from '../../../environments/network/in-memory/link-capabilities.ts';
import { isClientName, isServiceName } from '../../../store/message-journal.ts';
import type { MessageCounts } from '../../../store/run-record.ts';
import { EnvironmentError } from '../../../support/errors.ts';
import { nsPerMs } from '../../../support/time.ts';
import type { MessageBody } from '../../../workloads/message-protocol.ts';
import { settingsOf } from '../system.ts';
import { emptyReply, errorCodes, RpcError, replyWithAnyFields } from '../workloads/protocol.ts';
import { HeldInput } from './held-input.ts';
import type { SentMessage } from './journal.ts';
import { excerpt, type Message, messageOf, textWithId } from './message.ts';
import { NodeOutput } from './node-output.ts';
import { Router } from './router.ts';
import { RpcClient } from './rpc-client.ts';
import { createServices, type Service } from './services.ts';

const initTimeoutMs = 10_000;
/** Another fault may pause a node while it restarts. */
const restartTimeoutMs = 60_000;
/** The client of process 3 in the history is `c3`, so the senders of `init` have numbers far from those. */
const firstSetUpClient = 100_000;
/** Shorter than the time allowed for recovery, because nodes that never catch up may still be correct. */
const maxBacklogWaitMs = 10_000;
const maxProtocolErrors = 1000;

export class MaelstromCluster implements RunningCluster {
  readonly cluster: Cluster;
  readonly #plan: ClusterPlan;
  readonly #host: NodeHost;
  readonly #router: Router;
  readonly #fromPeers: HeldInput;
  readonly #services: Readonly<Record<string, Service>>;
  readonly #clients = new Map<string, RpcClient>();
  readonly #outputs = new Map<NodeName, NodeOutput>();
  /** The client that is initialising each node. */
  readonly #starting = new Map<NodeName, RpcClient>();
  readonly #ready = new Set<NodeName>();
  readonly #crashes: Crash[] = [];
  readonly #protocolErrors: string[] = [];
  #hasStarted = false;
  #hasLoad = false;
  #isBacklogIgnored = false;
  #recoveryStartNs: number | undefined;
  #stopped: Promise<void> | undefined;

  constructor(plan: ClusterPlan, createHost: (events: NodeEvents) => NodeHost) {
    const host = createHost({
      onOutput: (node, text) => this.#outputs.get(node)?.write(text),
      onCrash: (crash) => this.#onCrash(crash),
    });
    this.#plan = plan;
    this.#host = host;
    this.#fromPeers = new HeldInput(host, plan.nodes);
    this.#services = createServices(plan.seed);
    this.#router = new Router(plan, {
      ...host,
      settings: settingsOf(plan.options),
      accepts: (message) => this.#accepts(message),
      deliver: (message) => this.#deliver(message),
    });
    this.cluster = {
      nodes: plan.nodes,
      clients: [],
      leader: async () => undefined,
      ...host.capabilities,
      ...linkCapabilities({ simulation: host, network: this.#router.links, state: host.state, carriesMessages: true }),
      hits: { links: async (links) => async () => unlessUsed(links, this.#router.usedLinks) },
      processes: {
        kill: (node) => host.atOnce(() => this.#kill(node)),
        start: (node) => host.atOnce(() => (host.state(node) === 'gone' ? this.#startNode(node) : undefined)),
        pause: (node) => host.atOnce(() => host.pause(node)),
        resume: (node) => host.atOnce(() => host.resume(node)),
        state: async (node) => host.state(node),
      },
    };
  }

  async start(): Promise<void> {
    await Promise.all(this.#plan.nodes.map((node) => this.#startNode(node)));
    this.#hasStarted = true;
  }

  client(worker: number, process = worker): Performer {
    this.#hasLoad = true;
    const client = this.#newClient(process);
    const perform = this.#plan.protocol!.client();
    return {
      perform: async ({ node, operation, timeoutMs }) => {
        try {
          if (!this.#ready.has(node)) throw didNotHappen(`${node} is down`);
          const seen = await perform(operation as Operation, (request, reply) =>
            client.call(node, request, reply, timeoutMs),
          );
          return { kind: 'ok', ...seen };
        } catch (error) {
          return outcomeOf(error as Error);
        }
      },
      close: async () => client.abort(new Error('the client was closed')),
    };
  }

  transport(): Transport {
    return { send: async () => failedReply('no-address', 'Maelstrom nodes have no ports'), close: async () => {} };
  }

  async status(node: NodeName): Promise<NodeStatus | undefined> {
    if (this.#isCatchingUp()) return undefined;
    return this.#ready.has(node) && this.#host.state(node) === 'running' ? { id: node } : undefined;
  }

  /** The rest before the final reads starts after recovery. Nodes should not spend it on a backlog from the load. */
  #isCatchingUp(): boolean {
    if (!this.#hasLoad || this.#isBacklogIgnored) return false;
    const nowNs = this.#host.time.nowNs();
    this.#recoveryStartNs ??= nowNs;
    if (this.#host.hasBacklog?.() !== true) return false;
    if (nowNs - this.#recoveryStartNs < maxBacklogWaitMs * nsPerMs) return true;
    this.#isBacklogIgnored = true;
    this.#host.print(
      `faultline: warning: messages are still queued ${maxBacklogWaitMs / 1000} s after the load, so the final reads may miss them; lower the rate`,
    );
    return false;
  }

  get followLog(): FollowLog | undefined {
    return this.#host.followLog;
  }

  /** These nodes are not traced, and do not run in containers. */
  whySkipped(fault: string): SkipReason | undefined {
    if (fault === 'clock')
      return { reason: 'Maelstrom nodes have it only in simulation', remedy: 'simulate a Node.js program' };
    if (!['power', 'disk', 'slow-disk', 'stuck-disk', 'slow-cpu'].includes(fault)) return undefined;
    return { reason: 'Maelstrom nodes do not support it', remedy: 'test the program as a server, with a system file' };
  }

  crashes(): readonly Crash[] {
    return [...this.#crashes];
  }

  messages(): { counts: MessageCounts; errors: readonly string[] } {
    return { counts: this.#router.counts, errors: this.#protocolErrors };
  }

  infrastructureError(): string | undefined {
    return this.#host.infrastructureError?.();
  }

  stop(): Promise<void> {
    if (this.#stopped !== undefined) return this.#stopped;
    this.#router.close();
    this.#fromPeers.close();
    this.#outputs.clear();
    for (const client of this.#clients.values()) client.abort(new Error('the run has ended'));
    this.#stopped = this.#host.stop();
    return this.#stopped;
  }

  /** A node finds `init` in its input when it starts, because some fail if a timer fires before that. */
  async #startNode(node: NodeName): Promise<void> {
    this.#outputs.set(node, this.#newOutput(node));
    let initialised: Promise<void> | undefined;
    const onSpawn = (): void => {
      initialised = this.#initialise(node);
      initialised.catch(() => undefined); // awaited below
    };
    await this.#host.start(node, onSpawn);
    await initialised;
  }

  async #initialise(node: NodeName): Promise<void> {
    if (this.#stopped !== undefined) return;
    const timeoutMs = this.#hasStarted ? restartTimeoutMs : initTimeoutMs;
    const { nodes, protocol } = this.#plan;
    const client = this.#newClient(firstSetUpClient + this.#clients.size);
    this.#starting.set(node, client);
    let request: MessageBody = { type: 'init', node_id: node, node_ids: nodes };
    try {
      await client.call(node, request, replyWithAnyFields, timeoutMs);
      if (protocol!.setUp !== undefined) {
        request = protocol!.setUp(nodes);
        await client.call(node, request, emptyReply, timeoutMs);
      }
      this.#ready.add(node);
      this.#fromPeers.release(node);
    } catch (cause) {
      const isTimeout = cause instanceof RpcError && cause.code === errorCodes.timeout;
      const why = isTimeout
        ? `no reply to ${request.type} within ${timeoutMs / 1000} s; ${await this.#explainSilence(node)}`
        : `${cause instanceof RpcError ? `it answered ${request.type} with ` : ''}${(cause as Error).message}`;
      const hint = this.#host.startHint === undefined ? '' : `; ${this.#host.startHint}`;
      throw new EnvironmentError(`node ${node} did not start: ${why}${hint}`, { cause });
    } finally {
      if (this.#starting.get(node) === client) this.#starting.delete(node);
    }
  }

  async #explainSilence(node: NodeName): Promise<string> {
    const output = this.#outputs.get(node);
    const { lastLine, unfinished = '' } = output ?? {};
    if (unfinished.trim() !== '') return `its output lacks a final newline: ${excerpt(unfinished)}`;
    if (!this.#hasStarted) await this.#host.endInput?.(node);
    const flushed = output?.unfinished.trim() || (output?.lastLine === lastLine ? undefined : output?.lastLine);
    if (flushed !== undefined)
      return `flush stdout after each message, and handle each line as it arrives. This appeared only after its input was closed: ${excerpt(flushed)}`;
    if (lastLine !== undefined) return `its last message was ${excerpt(lastLine)}`;
    return 'it printed nothing to stdout; reply there, end each message with a newline, and flush it';
  }

  #kill(node: NodeName): Promise<void> {
    this.#ready.delete(node);
    this.#starting.get(node)?.abort(new Error('it was killed'));
    return this.#host.kill(node);
  }

  #onCrash(crash: Crash): void {
    this.#crashes.push(crash);
    this.#ready.delete(crash.node);
    this.#starting.get(crash.node)?.abort(new Error(describeCrash(crash)));
  }

  #newClient(number: number): RpcClient {
    const name = `c${number}`;
    if (this.#clients.has(name)) return this.#newClient(number + 1);
    const client = new RpcClient(name, this.#host.time, (message) => this.#router.send(message));
    this.#clients.set(name, client);
    return client;
  }

  #newOutput(node: NodeName): NodeOutput {
    return new NodeOutput({
      exists: (name) => this.#outputs.has(name) || this.#clients.has(name) || isServiceName(name),
      onMessage: (message) => this.#router.send(message),
      onProblem: (what) => {
        if (this.#protocolErrors.length < maxProtocolErrors) this.#protocolErrors.push(`${node} ${what}`);
        if (!this.#hasStarted) this.#starting.get(node)?.abort(new Error(`it ${what}`));
      },
    });
  }

  /** A node that restarts under load gets no messages from its peers until it is initialised. */
  #accepts({ src, dest }: Message): boolean {
    if (!this.#outputs.has(dest)) return true;
    if (!this.#host.canWrite(dest)) return false;
    if (this.#ready.has(dest) || !this.#hasStarted) return true;
    const starter = this.#starting.get(dest);
    return starter !== undefined && (isClientName(src) ? this.#clients.get(src) === starter : isServiceName(src));
  }

  #deliver(message: SentMessage): void {
    const { id, src, dest, body } = message;
    const input = this.#outputs.has(src) ? this.#fromPeers : this.#host;
    if (this.#outputs.has(dest)) input.write(dest, `${textWithId(message, id)}\n`);
    else if (!isServiceName(dest)) this.#clients.get(dest)?.receive(message);
    else if (!isServiceName(src))
      this.#router.send(
        messageOf(dest, src, { ...this.#services[dest]!(body, src), in_reply_to: body.msg_id ?? null }),
      );
  }
}

function describeCrash({ how, logTail }: Crash): string {
  const last = exitMessage(logTail);
  const hint = how === 'exit code 0' ? ' (a node must keep reading its input)' : '';
  return `it terminated with ${how}${hint}; ${last === '' ? 'its log is empty' : `its log ends with: ${last}`}`;
}
