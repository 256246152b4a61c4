/** Chooses how local nodes reach each other. */

import { needsGuard } from '../../config/guarded-systems.ts';
import { hasStockPorts, whyNotDirect, whyNotNamespaces } from '../../config/networks.ts';
import { UsageError } from '../../support/errors.ts';
import { setting } from '../../support/settings.ts';
import type { DoctorCheck } from '../cluster/descriptor.ts';
import type { ClusterPlan } from '../cluster/environment.ts';
import type { UsedNetwork } from '../cluster/network-choice.ts';
import { maxHosts } from '../network/hosts/layout.ts';
import { findNamespaceTools, NamespaceTools } from '../processes/namespace-tools.ts';
import type { OperatedPlan } from './disk-operator.ts';
import { guardObstacle } from './guard/guard-obstacle.ts';

export interface LocalNetwork extends UsedNetwork {
  /** Present for namespaces. */
  readonly tools?: NamespaceTools;
}

type Plan = Pick<ClusterPlan, 'system' | 'nodes' | 'network' | 'basePort'> & OperatedPlan;

/** @throws UsageError if the requested network is impossible */
export async function chooseNetwork(plan: Plan): Promise<LocalNetwork> {
  const { system, nodes, diskOperator, network: { name, isOptional, prefersNamespaces } = {} } = plan;
  if (hasStockPorts(system)) return forStockPorts(plan);
  if (name === 'direct' && whyNotDirect(system) !== undefined)
    throw new UsageError(`--network direct: system '${system.name}' needs proxies, because ${whyNotDirect(system)}`);
  if (name === 'direct' || name === 'proxies') return { name };
  // The faults of a disk operator involve no link.
  const needsNoHosts = !prefersNamespaces || nodes.length < 2 || diskOperator !== undefined;
  if (name === undefined && needsNoHosts && !(await needsHostAsGuard(plan))) return { name: 'proxies' };
  const unfit = nodes.length > maxHosts ? `it has more than ${maxHosts} nodes` : whyNotNamespaces(system);
  const tools = unfit === undefined ? await findNamespaceTools() : { why: unfit };
  const isUsersProgram = system.processes?.fixedPorts !== undefined;
  if (tools instanceof NamespaceTools)
    return { name: 'namespaces', tools, mayNeedSharing: isUsersProgram && nodes.length > 1 };
  if (name === undefined || isOptional) return { name: 'proxies', why: tools.why };
  const remedies = [tools.remedy ?? [], `use ${setting('network', 'proxies')}`].flat().join(', or ');
  throw new UsageError(`the run needs network namespaces, but ${tools.why}; ${remedies}`);
}

/** Without the tracer, only a namespace keeps a single node from the machine's servers. */
const needsHostAsGuard = async ({ system, nodes, diskOperator }: Plan): Promise<boolean> =>
  nodes.length === 1 && diskOperator === undefined && needsGuard(system) && (await guardObstacle()) !== undefined;

async function forStockPorts({ system, network, basePort }: Plan): Promise<LocalNetwork> {
  const need = `every node of '${system.name}' has the same ports, which needs network namespaces`;
  if ((network?.name ?? 'namespaces') !== 'namespaces') throw new UsageError(`--network ${network?.name}: ${need}`);
  if (basePort !== undefined) throw new UsageError(`--base-port: system '${system.name}' has its own ports`);
  const tools = await findNamespaceTools();
  if (tools instanceof NamespaceTools) return { name: 'namespaces', tools };
  const remedies = [tools.remedy ?? [], `use ${setting('environment', 'docker')}`].flat().join(', or ');
  throw new UsageError(`${need}, but ${tools.why}; ${remedies}`);
}

export async function checkNamespaces(): Promise<DoctorCheck> {
  const tools = await findNamespaceTools();
  if (tools instanceof NamespaceTools)
    return {
      what: 'namespaces',
      state: 'created one; each local node is a host, and partitions drop packets',
      ok: true,
    };
  const remedies = [tools.remedy ?? [], `use ${setting('environment', 'docker')}`].flat().join(', or ');
  return {
    what: 'namespaces',
    state: `${tools.why}, so links are proxies; to drop packets, ${remedies}`,
    ok: undefined,
  };
}
