/** Builds the topology of a system file that has roles. */
import type { HttpRequest, HttpResponse } from '../../contract/http.ts';
import type { Endpoint, Role, Topology } from '../../contract/topology.ts';
import { type DeclaredRole, parseEndpoint, RoleError, topologyOf } from '../roles.ts';
import { responseVariables } from './bound-operation.ts';
import type { CompiledBinding } from './compiled-binding.ts';
import type { Context } from './compiler.ts';
import type { Binding, BoundRole } from './format.ts';
import type { LocatedYaml } from './located-yaml.ts';

/** Resolves to undefined if there is no response. */
export type Send = (endpoint: Endpoint, request: HttpRequest) => Promise<HttpResponse | undefined>;

const notWithRoles = ['start', 'external', 'ssh', 'probe', 'members', 'clock'] as const;
const onlyWithRoles = ['clientsUse', 'install', 'readyWithin'] as const;

/**
 * Validates the roles. This precedes compilation, so that a misspelt dependency is not reported as an unknown name in a
 * template. `boundTopology` adds the parts that evaluate templates.
 * @throws FileError
 */
export function declaredTopology(yaml: LocatedYaml, binding: Binding): Topology | undefined {
  const { roles, clientsUse } = binding;
  const misplaced = (roles === undefined ? onlyWithRoles : notWithRoles).find((name) => binding[name] !== undefined);
  if (roles === undefined) {
    if (misplaced === undefined) return undefined;
    const instead = misplaced === 'clientsUse' ? '' : `; without roles, use 'start.${misplaced}'`;
    throw yaml.error([misplaced], `this field needs 'roles'${instead}`);
  }
  if (misplaced !== undefined)
    throw yaml.error([misplaced], "this field cannot be combined with 'roles'; remove one of the two");
  try {
    const declared = Object.entries(roles).map(([name, role]) => [name, declaredRole(name, role)]);
    return topologyOf(Object.fromEntries(declared), clientsUse);
  } catch (error) {
    throw error instanceof RoleError ? yaml.error(error.field, error.message, { cause: error }) : error;
  }
}

/** @throws RoleError */
function declaredRole(name: string, role: BoundRole): DeclaredRole {
  const { command, count, dependsOn, ports, peers, user, address, ready } = role;
  if (address === undefined) {
    if (command === undefined) throw new RoleError(['roles', name], "expected either 'command' or 'address'");
    if (ready !== undefined && ports === 0)
      throw new RoleError(['roles', name, 'ready'], 'a node without a port cannot receive a request');
    return { count, dependsOn, ports, peers, ...(user === undefined ? {} : { user }) };
  }
  const other = Object.keys(role).find((field) => field !== 'address');
  if (other !== undefined)
    throw new RoleError(
      ['roles', name, other],
      "faultline does not start a role with an 'address'; remove one of the two",
    );
  if (!address.includes('{{')) parseEndpoint(address, name);
  return { endpoint: async () => parseEndpoint(address, name) };
}

/** Adds the addresses and readiness checks, which depend on the options of a run. */
export const boundTopology = (
  topology: Topology,
  compiled: CompiledBinding,
  surroundings: Context,
  send: Send | undefined,
): Topology => ({
  ...topology,
  roles: topology.roles.map((role) => boundRole(role, compiled, surroundings, send)),
});

function boundRole(
  role: Role,
  { roles, placeOf }: CompiledBinding,
  surroundings: Context,
  send: Send | undefined,
): Role {
  const { address, ready } = roles[role.name]!;
  if (ready !== undefined && send === undefined)
    throw new Error('the file uses ready, but the caller provided no send');
  return {
    ...role,
    ...(address && {
      async endpoint(): Promise<Endpoint> {
        try {
          return parseEndpoint(await address(surroundings), role.name);
        } catch (error) {
          throw new Error(`${placeOf(['roles', role.name, 'address'])}: ${(error as Error).message}`, { cause: error });
        }
      },
    }),
    ...(ready && {
      async isReady(_: string, endpoint: Endpoint): Promise<boolean> {
        const response = await send!(endpoint, await ready.request(surroundings));
        if (response === undefined) return false;
        return (await ready.when({ ...responseVariables(response), ...surroundings })) === true;
      },
    }),
  };
}
