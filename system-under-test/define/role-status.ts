/** The `status` of a role that clients do not use. */
import type { NodeStatus } from '../contract/health.ts';
import type { Role } from '../contract/topology.ts';
import type { Compiler, Context } from './compiler.ts';
import type { ClientTarget } from './definition.ts';
import { compileStatusReader, statusOfResult } from './status.ts';
import { userCall } from './uncaught-errors.ts';
import type { ValidRole } from './validate-definition.ts';

type StatusFor = (globals: Context & Pick<ClientTarget, 'options'>) => NonNullable<Role['status']>;

export function compileRoleStatus(role: string, { status }: ValidRole, compiler: Compiler): StatusFor | undefined {
  if (status === undefined) return undefined;
  if (typeof status === 'function')
    return ({ options }) =>
      async (node, { host, port }) =>
        withinRole(role, statusOfResult(node, await userCall(() => status({ node, host, port, options }))));
  const field = ['roles', role, 'status'];
  // Without the top-level headers, which may hold credentials that are meant for another role.
  const request = compiler.request([...field, 'request'], status.request, ['node']);
  const read = compileStatusReader(field, status, compiler);
  return (globals) => async (node, endpoint, send) => {
    const response = await send(endpoint, await request({ node, ...globals }));
    return response && withinRole(role, await read(node, response, globals));
  };
}

/** The terms, indexes and digests of different roles are unrelated. */
const withinRole = (role: string, status: NodeStatus | undefined): NodeStatus | undefined =>
  status && { ...status, group: status.group === undefined ? role : `${role} ${status.group}` };
