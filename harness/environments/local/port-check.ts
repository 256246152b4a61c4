/** Explains why the nodes of a role do not listen on the ports that they were assigned. */
import { join } from 'node:path';
import type { NodeName } from '../../../nemesis/cluster.ts';
import type { Command } from '../../../system-under-test/contract/nodes.ts';
import { type Endpoint, type Role, roleOf } from '../../../system-under-test/contract/topology.ts';
import { files } from '../../store/names.ts';
import { defined } from '../../support/defined.ts';
import { EnvironmentError } from '../../support/errors.ts';
import { nsPerMs, sleep, type Time } from '../../support/time.ts';
import { type ClusterPlan, type Crash, defaultReadyTimeoutMs } from '../cluster/environment.ts';
import { describeExitLog, describeWaitingLog, type NodeLog, readLog } from '../cluster/node-log.ts';
import { slowStartAdvice } from '../cluster/ready-within.ts';
import type { Listener } from '../network/socket-owners.ts';

const pollMs = 100;
/** Finding a node's listeners scans all processes. */
const pollsPerScan = 5;
/** A server that binds one address after the other has bound them all by then. */
const otherHostGraceMs = 1500;
/** The usual ports of debuggers (Node, Java, Python, Go), JMX and metrics exporters. */
const auxiliaryPorts = [9229, 9230, 5005, 5678, 2345, 6060, 9010, 9090, 9091, 9100, 9464];

const addressInUse = /EADDRINUSE|\b(address|port)\b.{0,30} in use/i;
/** Another instance may only have connected later. */
const tlsFailure = /\b(TLS|SSL|sslmode|certificate)\b/i;
const socketFileInUse = /in use\W+\S*(\/|\.sock)/i;

export interface PortCheckOptions {
  readonly plan: Pick<ClusterPlan, 'system' | 'runDirectory'>;
  readonly time: Time;
  endpointOf(node: NodeName): Endpoint;
  commandOf(node: NodeName): Command | undefined;
  firstCrash(): Crash | undefined;
  /** Its port accepts connections, or it is ready without that. */
  responds(node: NodeName): Promise<boolean>;
  listenersOf(node: NodeName): readonly Listener[];
  notify(line: string): void;
  readonly signal: AbortSignal;
}

export class PortCheck {
  readonly #options: PortCheckOptions;
  readonly #listening = new Set<NodeName>();
  /** The roles that have had a warning. */
  readonly #warned = new Set<string>();

  constructor(options: PortCheckOptions) {
    this.#options = options;
  }

  /** @throws EnvironmentError if a node exits first, or does not listen in time */
  async untilListening(nodes: readonly NodeName[]): Promise<void> {
    await Promise.all(nodes.filter((node) => this.#isChecked(node)).map((node) => this.#waitFor(node)));
  }

  /** Adds advice to the error of a node that exited during its start, if it seems to use a fixed port or to be a script. */
  explainExit(node: NodeName, message: string): string {
    const { endpointOf, listenersOf, plan } = this.#options;
    const role = roleOf(plan.system.topology, node);
    if (role === undefined || isBuiltIn(role)) return message;
    const { port } = endpointOf(node);
    const isInUse = addressInUse.test(message);
    // Another program has taken the assigned port.
    if (isInUse && message.includes(`:${port}`)) return message;
    if (!isInUse && tlsFailure.test(message)) return message;
    const working = this.#workingSibling(node);
    if (working !== undefined)
      return isInUse
        ? `${message}. ${working} listens on its assigned port, so this is a further address; give each node its own, or set count: 1`
        : `${message}. ${describeSibling(working)}`;
    if (role.listens && isInUse && !socketFileInUse.test(message))
      return `${message}. Each node must listen on ports of its own. ${this.#advice(node)}. If it also opens a fixed port, as for metrics, turn that off or set count: 1`;
    if (!message.includes('terminated with exit code 0')) return message;
    // With a callback for `listen`, Express 5 exits with 0 and without a message if the port is in use.
    for (const sibling of role.listens ? role.nodes : []) {
      const listeners = listenersOf(sibling).filter((one) => !auxiliaryPorts.includes(one.port));
      if (listeners.length > 0 && !listeners.some((one) => one.port === endpointOf(sibling).port))
        return `${message}. ${sibling} listens on ${describePorts(listeners)}, which ${node} may have needed too. ${this.#advice(node)}`;
    }
    return `${message}. A server must stay in the foreground; for a migration or a script, set once: true`;
  }

  /** Another node of the role that listens on its assigned port, which shows that the application takes its port. */
  #workingSibling(node: NodeName): NodeName | undefined {
    const { plan, endpointOf, listenersOf } = this.#options;
    const { nodes, listens } = defined(roleOf(plan.system.topology, node), 'only the ports of roles are checked');
    const isListening = (other: NodeName): boolean =>
      this.#listening.has(other) || listenersOf(other).some(({ port }) => port === endpointOf(other).port);
    return listens ? nodes.find((other) => other !== node && isListening(other)) : undefined;
  }

  #isChecked(node: NodeName): boolean {
    const role = roleOf(this.#options.plan.system.topology, node);
    return role?.listens === true && !isBuiltIn(role) && !this.#listening.has(node);
  }

  /** A slow starter may open another port first, so that is only a warning until the time is up. */
  async #waitFor(node: NodeName): Promise<void> {
    const { plan, time, signal, responds, listenersOf, firstCrash } = this.#options;
    const { host, port } = this.#options.endpointOf(node);
    const limitMs = plan.system.processes?.readyWithinMs ?? defaultReadyTimeoutMs;
    const logOf = (one: NodeName): NodeLog => readLog(join(plan.runDirectory, files.nodeLog(one)), plan.system);
    const startNs = time.nowNs();
    let otherHostSinceMs: number | undefined;
    let otherPortSinceMs: number | undefined;
    for (let poll = 0; !signal.aborted; poll++) {
      // Measured before the check, so that a stalled harness does not blame the node.
      const waitedMs = (time.nowNs() - startNs) / nsPerMs;
      if (await responds(node)) return void this.#listening.add(node);
      if (signal.aborted) break;
      const crash = firstCrash();
      if (crash !== undefined)
        throw new EnvironmentError(
          this.explainExit(
            crash.node,
            `node ${crash.node} did not start: it terminated with ${crash.how}; ${describeExitLog(logOf(crash.node))}`,
          ),
        );
      if (poll % pollsPerScan === 0 || waitedMs >= limitMs) {
        const listeners = listenersOf(node);
        const own = listeners.find((one) => one.port === port);
        otherHostSinceMs = own && (otherHostSinceMs ?? waitedMs);
        const isElsewhere = own?.host !== undefined && ![host, '0.0.0.0'].includes(own.host);
        if (isElsewhere && waitedMs - otherHostSinceMs! >= otherHostGraceMs)
          throw new EnvironmentError(
            `node ${node} listens on port ${port} only at ${own.host}, but faultline connects to ${host}: make it listen on ${host}, which is {{host}}${own.host === '::1' ? ", instead of 'localhost' or '::1'" : ''}`,
          );
        if (waitedMs >= limitMs) {
          const others = listeners.filter((one) => one.port !== port);
          const working = others.length === 0 ? this.#workingSibling(node) : undefined;
          if (working !== undefined)
            throw new EnvironmentError(
              `node ${node} did not start within ${limitMs / 1000} s; ${describeWaitingLog(logOf(node))}. ${describeSibling(working)}${slowStartAdvice(plan.system)}`,
            );
          const found = others.length === 0 ? '' : `, but on ${describePorts(others)}`;
          const worker =
            others.length === 0 ? 'If it is a worker, set ports: 0' : `If it cannot, set fixedPort: ${others[0]!.port}`;
          throw new EnvironmentError(
            `node ${node} did not listen on port ${port} within ${limitMs / 1000} s${found}; ${describeWaitingLog(logOf(node))}. ${this.#advice(node)}. ${worker}${slowStartAdvice(plan.system)}`,
          );
        }
        const others = own ? [] : listeners.filter((one) => !auxiliaryPorts.includes(one.port));
        otherPortSinceMs = others.length === 0 ? undefined : (otherPortSinceMs ?? waitedMs);
        if (otherPortSinceMs !== undefined && waitedMs - otherPortSinceMs >= limitMs / 10) this.#warn(node, others);
      }
      await sleep(time, pollMs, signal);
    }
    throw new EnvironmentError('interrupted while the nodes were starting');
  }

  #warn(node: NodeName, others: readonly Listener[]): void {
    const { plan, notify, endpointOf } = this.#options;
    const { name } = defined(roleOf(plan.system.topology, node), 'only the ports of roles are checked');
    if (this.#warned.has(name)) return;
    this.#warned.add(name);
    notify(
      `waiting for ${node} to listen on port ${endpointOf(node).port}; so far it listens only on ${describePorts(others)}. ${this.#advice(node)}`,
    );
  }

  #advice(node: NodeName): string {
    const { port } = this.#options.endpointOf(node);
    const { environment = {}, arguments: args = [] } = this.#options.commandOf(node) ?? {};
    const hasPort = (text: string): boolean => new RegExp(`\\b${port}\\b`).test(text);
    const variables = Object.keys(environment).filter((name) => hasPort(environment[name]!));
    const variable = variables.find((name) => environment[name] === String(port)) ?? variables[0];
    if (variable !== undefined) return `The application must take its port, ${port}, from the variable ${variable}`;
    return args.some(hasPort)
      ? `The application must take its port, ${port}, from its command line`
      : `Pass the port to the application, as in environment: { PORT: '{{clientPort}}' }`;
  }
}

/** faultline writes the commands of services and mocks itself. */
const isBuiltIn = ({ service, recordedCalls }: Role): boolean => (service ?? recordedCalls) !== undefined;

const describeSibling = (working: NodeName): string =>
  `${working} started with the same command; if only one instance can run, set count: 1`;

function describePorts(listeners: readonly Listener[]): string {
  const ports = [...new Set(listeners.map(({ port }) => port))].sort((a, b) => a - b);
  return `${ports.length === 1 ? 'port' : 'ports'} ${ports.join(', ')}`;
}
