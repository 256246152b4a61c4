/** Starts the nodes of a cluster role by role, each after its dependencies are ready. */

import { join } from 'node:path';
import type { NodeName, ProcessState } from '../../../nemesis/cluster.ts';
import { type StartSteps, type StepContext, StepMistake } from '../../../system-under-test/contract/start-steps.ts';
import { type Role, roleOf, type StartedNode } from '../../../system-under-test/contract/topology.ts';
import { HttpTransport } from '../../client/http-transport.ts';
import { sendOnce } from '../../client/send-once.ts';
import { whyNotReady } from '../../client/why-not-ready.ts';
import { redactKnown } from '../../config/known-secrets.ts';
import { files } from '../../store/names.ts';
import { defined } from '../../support/defined.ts';
import { EnvironmentError } from '../../support/errors.ts';
import { nsPerMs, sleep, type Time } from '../../support/time.ts';
import { type ClusterPlan, defaultReadyTimeoutMs, firstMembersOf } from './environment.ts';
import { describeExitLog, describeWaitingLog, type NodeLog, readLog } from './node-log.ts';
import { slowStartAdvice } from './ready-within.ts';

const pollMs = 100;
/** A service creates its database on its first start, which takes MySQL ten seconds or more on a busy host. */
const minServiceTimeoutMs = 90_000;

export interface StepRunner {
  /** Makes one attempt, with its own connections. */
  bootstrap(steps: (context: StepContext) => Promise<void>, completed: Set<string>): Promise<void>;
  /** Supplies the `nodes` of later steps. `spares` are not among those of other nodes. */
  describeNodes(describe: (node: NodeName) => StartedNode, spares?: readonly NodeName[]): void;
  /** The `afterStart` of these nodes waits until they are released. */
  hold(nodes: readonly NodeName[]): void;
  release(nodes: readonly NodeName[]): void;
  /** Why the node's `afterStart` has not succeeded yet. Undefined once it has. */
  failureOf(node: NodeName): Error | undefined;
}

export interface StartOrderOptions {
  readonly steps: StepRunner;
  readonly plan: ClusterPlan;
  readonly time: Time;
  start(nodes: readonly NodeName[]): Promise<unknown>;
  /** Runs a role with `once` to completion. Absent if the environment has refused such roles. */
  runOnce?(role: Role): Promise<void>;
  /** Waits for nodes to open their ports, where the environment can explain why they do not. */
  untilListening?(nodes: readonly NodeName[]): Promise<void>;
  state(node: NodeName): ProcessState;
  isReady(node: NodeName): Promise<boolean>;
  describe(node: NodeName): StartedNode;
  /** For nodes whose output is not in the run's directory yet. */
  logTail?(node: NodeName): string;
  /** Aborted when the cluster is stopped. */
  readonly signal: AbortSignal;
}

type Member = Pick<Role, 'nodes' | keyof StartSteps> & { readonly isNeeded: boolean };

/** @throws EnvironmentError if a bootstrap keeps failing, or a dependency does not become ready */
export async function startInOrder(options: StartOrderOptions): Promise<void> {
  const { system, nodes } = options.plan;
  const { topology } = system;
  // A node with a member id of its own can wait outside the cluster. Any other starts when it is added.
  const first = system.members?.nameOf === undefined ? firstMembersOf(options.plan) : nodes;
  const spares = nodes.filter((node) => !first.includes(node));
  options.steps.describeNodes(options.describe, spares);
  if (topology === undefined) return startTogether(options, [{ ...system, nodes: first, isNeeded: false }]);
  const { roles, onceRoles = [], startOrder = roles.map(({ name }) => [name]) } = topology;
  for (const [at, names] of startOrder.entries()) {
    const once = onceRoles.find(({ name }) => names.includes(name));
    if (once !== undefined)
      await defined(options.runOnce, "only an environment that can run roles with 'once' accepts them")(once);
    const later = startOrder.slice(at + 1).flat();
    const needed = [...roles, ...onceRoles].flatMap(({ name, dependsOn }) => (later.includes(name) ? dependsOn : []));
    const members = roles
      .filter(({ name, endpoint }) => names.includes(name) && endpoint === undefined)
      .map((role) => ({ ...role, isNeeded: needed.includes(role.name) || role.service !== undefined }));
    if (members.length > 0) await startTogether(options, members);
  }
  await options.untilListening?.(nodes);
}

async function startTogether(options: StartOrderOptions, members: readonly Member[]): Promise<void> {
  const all = members.flatMap(({ nodes }) => nodes);
  options.steps.hold(all);
  await options.start(all);
  for (const member of members) await runSteps(options, member);
  const needed = members.flatMap(({ nodes, isNeeded }) => (isNeeded ? nodes : []));
  await options.untilListening?.(needed);
  for (const node of needed) await untilNodeReady(options, node);
}

async function runSteps(options: StartOrderOptions, { nodes, bootstrap, afterStart }: Member): Promise<void> {
  const { steps, describe } = options;
  const completed = new Set<string>();
  if (bootstrap !== undefined)
    await retry(options, nodes, `the bootstrap of ${nodes.join(', ')} failed`, () =>
      steps.bootstrap((context) => bootstrap(nodes.map(describe), context), completed),
    );
  if (afterStart === undefined) return;
  steps.release(nodes);
  for (const node of nodes)
    await retry(options, [node], `afterStart failed on ${node}`, async () => {
      const failure = steps.failureOf(node);
      if (failure !== undefined) throw failure;
    });
}

function untilNodeReady(options: StartOrderOptions, node: NodeName): Promise<void> {
  const { system } = options.plan;
  const { service, isReady } = roleOf(system.topology, node) ?? {};
  async function attempt(): Promise<void> {
    // The check of a service rejects with the server's reason, which a status omits.
    const check = service && isReady ? isReady(node, options.describe(node), sendOnce) : options.isReady(node);
    if (!(await check)) throw new Error('its readiness check failed');
  }
  async function explain(): Promise<string | undefined> {
    const endpoint = options.describe(node);
    const address = { ...endpoint, ...(system.tls && { tls: system.tls }) };
    const transport = new HttpTransport(() => address, {}, system.connections);
    const reason = await whyNotReady({ system, node, endpoint: address, transport, time: options.time });
    return reason && redactKnown(reason, 'output');
  }
  return retry(options, [node], `${node} was not ready`, attempt, service ? undefined : explain);
}

/** `attempt` may be user code that never returns. */
async function retry(
  { plan, time, state, signal, logTail: tailInMemory }: StartOrderOptions,
  nodes: readonly NodeName[],
  failure: string,
  attempt: () => Promise<void>,
  explain?: () => Promise<string | undefined>,
): Promise<void> {
  const limitMs = Math.max(
    plan.system.processes?.readyWithinMs ?? defaultReadyTimeoutMs,
    roleOf(plan.system.topology, nodes[0]!)?.service ? minServiceTimeoutMs : 0,
  );
  const endNs = time.nowNs() + limitMs * nsPerMs;
  const logOf = (node: NodeName): NodeLog =>
    tailInMemory === undefined
      ? readLog(join(plan.runDirectory, files.nodeLog(node)), plan.system)
      : { text: tailInMemory(node) };
  const finished = new AbortController();
  const timedOut = sleep(time, limitMs, AbortSignal.any([signal, finished.signal])).then(() => false);
  let reason = 'it did not return';
  try {
    while (!signal.aborted && time.nowNs() < endNs) {
      const dead = nodes.find((node) => state(node) === 'gone');
      if (dead !== undefined)
        throw new EnvironmentError(`node ${dead} did not start: it exited; ${describeExitLog(logOf(dead))}`);
      try {
        if (await Promise.race([attempt().then(() => true), timedOut])) return;
      } catch (error) {
        if (error instanceof StepMistake) throw new EnvironmentError(error.message, { cause: error });
        reason = error instanceof Error ? error.message : String(error);
      }
      await sleep(time, pollMs, signal);
    }
  } finally {
    finished.abort('finished');
  }
  if (signal.aborted) throw new EnvironmentError('interrupted while the nodes were starting');
  reason = (await explain?.()) ?? reason;
  const log = describeWaitingLog(logOf(nodes[0]!), `${nodes[0]}'s log`);
  const advice = slowStartAdvice(plan.system, plan.compose && 'compose');
  throw new EnvironmentError(`${failure} after ${limitMs / 1000} s: ${reason}; ${log}${advice}`);
}
