import type { AdminCommand } from '../../contract/admin.ts';
import { parseDurationMs } from '../../contract/duration.ts';
import type { Topology } from '../../contract/topology.ts';
import type { Compiler } from '../compiler.ts';
import { isApplication } from '../setup/fields.ts';
import type { Definition } from '../validate-definition.ts';
import { type ActionSetting, compileAction } from './action.ts';

/** @throws the source's error for the first invalid role or template */
export function compileAdmin(
  definition: Definition,
  topology: Topology | undefined,
  compiler: Compiler,
): ((setting: ActionSetting) => Record<string, AdminCommand>) | undefined {
  const { admin, headers, directory, roles } = definition;
  if (admin === undefined) return undefined;

  function nodesOf(role: string, action: string): readonly string[] {
    const field = ['admin', action, 'role'];
    if (topology === undefined) throw compiler.error(field, "this field needs 'roles'");
    const started = topology.roles.filter(({ name }) => roles![name]!.address === undefined);
    const found = started.find(({ name }) => name === role);
    if (found !== undefined) return found.nodes;
    const names = started.map(({ name }) => name).join(', ');
    throw compiler.error(field, `expected a role that faultline keeps running (${names}), got '${role}'`);
  }

  const actions = Object.entries(admin).map(([name, { run, role = topology?.clientsUse, timeout }]) => {
    const nodes = role === undefined ? undefined : nodesOf(role, name);
    const timeoutMs = parseDurationMs(timeout)!;
    const perform = compileAction(['admin', name, 'run'], run, {
      compiler,
      directory,
      timeoutMs,
      tls: definition.tls,
      names: ['node'],
      followsRedirects: !isApplication(definition) && role === topology?.clientsUse,
      // The top-level headers may hold credentials that are not meant for another role.
      headers: role === topology?.clientsUse ? headers : undefined,
    });
    const commandFor = (setting: ActionSetting): AdminCommand => ({
      summary: name,
      userDefined: { nodes, timeoutMs },
      async perform(context) {
        const { description } = await perform(context, { node: context.node }, setting);
        return `${name} on ${context.node}: ${description}`;
      },
    });
    return { name, commandFor };
  });
  return (setting) => Object.fromEntries(actions.map(({ name, commandFor }) => [name, commandFor(setting)]));
}
