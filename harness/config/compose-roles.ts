/** Groups the services of a Compose project into roles, and names their nodes. */
import type { NodeName } from '../../nemesis/cluster.ts';
import { topologyOf } from '../../system-under-test/define/roles.ts';
import { UsageError } from '../support/errors.ts';
import type { Service } from './compose-services.ts';

export interface ComposeNode {
  readonly name: NodeName;
  readonly service: string;
  readonly replica: number;
}

export interface ComposeRole {
  readonly name: string;
  readonly services: readonly Service[];
  readonly nodes: readonly ComposeNode[];
  readonly dependsOn: readonly string[];
}

/** A service's name without its trailing number. */
export const stemOf = (service: string): string => service.replace(/[-_.]?\d+$/, '');

/** Whether the name has a meaning of its own in `--nemesis`. */
export function isReserved(name: string): boolean {
  if (!/^[a-z]+$/.test(name)) return false;
  try {
    topologyOf({ [name]: {} }, name);
    return false;
  } catch {
    return true;
  }
}

/** `order-db` becomes `orderDb`, and `node1-db` becomes `node1Db`. A reserved name gets the suffix `Service`. */
function roleName(stem: string): string {
  const words = (stem.replace(/^[^A-Za-z]+/, '').match(/[A-Za-z\d]+/g) ?? ['service']).map((word) =>
    word === word.toUpperCase() ? word.toLowerCase() : word,
  );
  const name = words
    .map((word, at) => (at === 0 ? word[0]!.toLowerCase() : word[0]!.toUpperCase()) + word.slice(1))
    .join('');
  return isReserved(name) ? `${name}Service` : name;
}

/** The name by which a system's own `roles`, which consist of letters, refer to a role: `neoJ` for `neo4j`. */
export const lettersOf = (role: string): string => roleName(role.replaceAll(/[\d_]+/g, '-'));

/** Numbered services with one container each keep their numbers. Other nodes are numbered from 1. */
function nodesOf(role: string, services: readonly Service[]): ComposeNode[] {
  const all = services.flatMap(({ name, replicas }) => replicas.map((replica) => ({ service: name, replica })));
  const numbers = all.map(({ service }) => Number(/\d+$/.exec(service)?.[0]));
  const keepsNumbers = !numbers.some(Number.isNaN) && new Set(numbers).size === all.length;
  if (/\d$/.test(role))
    return all.map((node, at) => ({ name: all.length === 1 ? role : `${role}_${at + 1}`, ...node }));
  return all.map((node, at) => ({ name: `${role}${keepsNumbers ? numbers[at] : at + 1}`, ...node }));
}

/**
 * Each role follows those that it depends on. `all` includes the services that are not nodes, through which
 * dependencies are followed. @throws UsageError if two names convert to the same role
 */
export function rolesOf(chosen: readonly Service[], all: readonly Service[], clientsUse?: string): ComposeRole[] {
  // The number in `api-v1` is a version. It cannot number replicas, and clients of one version must not reach another.
  const isApart = ({ name, replicas }: Service): boolean =>
    /[-_.]v\d+$/i.test(name) && (replicas.length > 1 || name === clientsUse);
  const stem = (service: Service): string => (isApart(service) ? service.name : stemOf(service.name));
  const keyOf = ({ name }: Service): string => name.replace(/[-_.](?=\d+$)/, '');
  const sorted = chosen.toSorted((a, b) => keyOf(a).localeCompare(keyOf(b), 'en', { numeric: true }));
  const groups = Map.groupBy(sorted, (service) => roleName(stem(service)));
  const neededBy = ({ dependsOn }: Service): string[] =>
    all
      .filter(({ name }) => dependsOn.includes(name))
      .flatMap((other) => (chosen.includes(other) ? [roleName(stem(other))] : neededBy(other)));
  const roles = new Map<string, ComposeRole>();
  const visit = (name: string, path: readonly string[]): void => {
    if (roles.has(name)) return;
    const services = groups.get(name)!;
    const clash = services.find((service) => stem(service) !== stem(services[0]!));
    if (clash !== undefined)
      throw new UsageError(
        `the services '${services[0]!.name}' and '${clash.name}' would both become the role '${name}': rename one, or leave it out of compose.services`,
      );
    // Grouping can create cycles, as when n2 depends on n1.
    const dependsOn = [...new Set(services.flatMap(neededBy))].filter((other) => ![...path, name].includes(other));
    for (const other of dependsOn) visit(other, [...path, name]);
    roles.set(name, { name, services, nodes: nodesOf(name, services), dependsOn });
  };
  for (const name of groups.keys()) visit(name, []);
  return [...roles.values()];
}
