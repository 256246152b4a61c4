/** For `doctor --system`: what a run on the system's Compose project would find. Starts nothing of the user's. */

import type Docker from 'dockerode';
import type { System } from '../../../system-under-test/contract/system.ts';
import { findCompose, runSync } from '../../config/compose-command.ts';
import { readConfig } from '../../config/compose-config.ts';
import { resolveCompose } from '../../config/compose-project.ts';
import { defined } from '../../support/defined.ts';
import type { DoctorCheck } from '../cluster/descriptor.ts';
import { engine as reachEngine } from '../engine/engine.ts';
import { ensureImage } from '../engine/image.ts';
import { labelsOf } from '../engine/labels.ts';
import { routeTo } from './client-route.ts';
import { withOwnResources } from './copy-resources.ts';
import { requireFreeSubnets } from './copy-subnets.ts';
import { inspectNetwork } from './node-network.ts';
import { containerOf } from './project.ts';
import { uniqueProjectName } from './project-state.ts';

/** Tries it in a container that has no network. */
async function canChangeFirewalls(engine: Docker): Promise<boolean> {
  const container = await engine.createContainer({
    Image: await ensureImage(engine, (line) => void process.stderr.write(`${line}\n`)),
    User: 'root',
    Entrypoint: ['iptables', '--new-chain', 'FAULTLINE'],
    Labels: labelsOf('doctor'),
    HostConfig: { NetworkMode: 'none', CapDrop: ['ALL'], CapAdd: ['NET_ADMIN'] },
  });
  try {
    await container.start();
    return (await container.wait()).StatusCode === 0;
  } finally {
    await container.remove({ force: true });
  }
}

export async function checkCompose(
  system: System,
  options: Readonly<Record<string, string>>,
): Promise<readonly DoctorCheck[]> {
  const findings: DoctorCheck[] = [];
  let what = 'Compose';
  const found = (state: string, ok: boolean | undefined): void => void findings.push({ what, state, ok });
  try {
    if (system.compose?.file !== undefined) {
      const [program, ...args] = findCompose();
      found([program, ...args, runSync(program, [...args, 'version', '--short']).stdout.trim()].join(' '), true);
    }
    what = 'Compose project';
    const engine = await reachEngine();
    const { project, call, definition, roles, nodes, clientsUse, whyNotJoined } = resolveCompose(system, options);
    if (call !== undefined && definition !== undefined) {
      const copy = withOwnResources(readConfig(call, definition.profiles, uniqueProjectName()), definition.share);
      await requireFreeSubnets(engine, copy, project);
    }
    const absent = whyNotJoined ? `is running, but ${whyNotJoined}` : 'is not running';
    found(`'${project}' ${call ? `${absent}: a run starts a copy` : 'is running: a run joins it'}`, true);
    what = 'nodes';
    found(roles.map((role) => `${role.name}: ${role.nodes.map(({ name }) => name).join(', ')}`).join('; '), true);
    const clientRole = roles.find(({ name }) => name === clientsUse);
    const served = defined(clientRole, 'clients use a role of the project').nodes.map(({ name }) => name);
    what = 'client port';
    for (const node of nodes.filter(({ name }) => served.includes(name))) {
      const { name, service, port } = node;
      if (call === undefined) {
        const container = await engine.getContainer(await containerOf(engine, project, node)).inspect();
        const endpoint = (await routeTo(engine, container, port!))?.(container);
        if (endpoint) found(`${name}: ${endpoint.host}:${endpoint.port}`, true);
        else found(`${name}: through the engine, because there is no route to its port ${port}`, undefined);
      } else if (
        roles.some((role) => role.services.some((one) => one.name === service && one.published.includes(port!)))
      )
        found(`${name}: port ${port} is published`, true);
      else
        found(
          `${name}: port ${port} is not published, so clients use its address, or go through the engine`,
          undefined,
        );
    }
    what = 'network faults';
    for (const node of call === undefined ? nodes : []) {
      const { isHost } = await inspectNetwork(engine, await containerOf(engine, project, node));
      if (isHost) throw new Error(`${node.name} uses the host's network, whose firewall faultline never changes`);
    }
    if (await canChangeFirewalls(engine)) found('containers with NET_ADMIN can change their firewall', true);
    else found('a container with NET_ADMIN cannot change its firewall, so only kill and pause work', false);
  } catch (error) {
    found((error as Error).message, false);
  }
  return findings;
}
