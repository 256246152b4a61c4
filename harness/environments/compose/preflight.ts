/** For `doctor --system`: what a run on the system's Compose project would find. Starts nothing. */
import type { System } from '../../../system-under-test/contract/system.ts';
import { findCompose, runSync } from '../../config/compose-command.ts';
import { resolveCompose } from '../../config/compose-project.ts';
import { engine as reachEngine } from '../docker/engine.ts';
import { routeTo } from './client-route.ts';
import { containerOf } from './project.ts';

interface Finding {
  readonly what: string;
  readonly state: string;
  /** Undefined if only a run can decide. */
  readonly ok: boolean | undefined;
}

export async function checkCompose(
  system: System,
  options: Readonly<Record<string, string>>,
): Promise<readonly Finding[]> {
  const findings: Finding[] = [];
  let what = 'Compose';
  const found = (state: string, ok: boolean | undefined): void => void findings.push({ what, state, ok });
  try {
    if (system.compose?.file !== undefined) {
      const [program, ...args] = findCompose();
      found([program, ...args, runSync(program, [...args, 'version', '--short']).stdout.trim()].join(' '), true);
    }
    what = 'Compose project';
    const engine = await reachEngine();
    const { project, call, roles, nodes, clientsUse } = resolveCompose(system, options);
    found(`'${project}' ${call ? 'is not running: a run starts a copy' : 'is running: a run joins it'}`, true);
    what = 'nodes';
    found(roles.map((role) => `${role.name}: ${role.nodes.map(({ name }) => name).join(', ')}`).join('; '), true);
    const served = roles.find(({ name }) => name === clientsUse)!.nodes.map(({ name }) => name);
    what = 'client port';
    for (const node of nodes.filter(({ name }) => served.includes(name))) {
      const { name, service, port } = node;
      if (call === undefined) {
        const container = await engine.getContainer(await containerOf(engine, project, node)).inspect();
        const endpoint = (await routeTo(container, port!))?.(container);
        if (endpoint) found(`${name}: ${endpoint.host}:${endpoint.port}`, true);
        else found(`${name}: its address is unreachable, and '${service}' does not publish port ${port}`, false);
      } else if (
        roles.some((role) => role.services.some((one) => one.name === service && one.published.includes(port!)))
      )
        found(`${name}: port ${port} is published`, true);
      else found(`${name}: port ${port} is not published, so container addresses must be reachable`, undefined);
    }
  } catch (error) {
    found((error as Error).message, false);
  }
  return findings;
}
