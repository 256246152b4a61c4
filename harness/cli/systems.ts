import type { System } from '../../system-under-test/contract/system.ts';
import type { Topology } from '../../system-under-test/contract/topology.ts';
import { isReference } from '../../system-under-test/load-one.ts';
import { pluggedIn } from '../config/built-in-systems.ts';
import { systemNamed, systemNames } from '../config/systems.ts';
import { environments } from '../environments/catalogue.ts';
import { requiredOperations, stdioWorkloads, workloads, workloadsFor } from '../workloads/catalogue.ts';
import { columns, truncatedColumns } from './columns.ts';
import { describeOptions, type Listing, type OptionDescription, optionRow } from './lists.ts';

const headings = {
  reference: 'Reference systems (part of faultline, with planted bugs):',
  'third-party': 'Third-party systems (released software, run as it is):',
  own: 'Your systems:',
} as const;

type Group = keyof typeof headings;

/** Lists all systems, or describes the one with this name or file. */
export function listSystems(name: string | undefined): Listing {
  if (name === undefined) {
    const all = systemNames().map(describeSystem);
    return { data: all, formatted: formatList(all) };
  }
  const system = describeSystem(name);
  return { data: system, formatted: formatDetails(system, name) };
}

interface SystemDescription {
  readonly name: string;
  readonly group: Group;
  readonly summary: string;
  readonly environments: readonly string[];
  /** It can be simulated if its nodes start with `node SCRIPT`, which is known only when they start. */
  readonly simulatedIfNode?: true;
  /** The built-in workloads that a campaign runs by default. */
  readonly workloads: readonly { readonly name: string; readonly summary: string }[];
  /** Further workloads whose operations it has. Campaigns and swarms run them only on request. */
  readonly onRequest?: SystemDescription['workloads'];
  readonly options: readonly OptionDescription[];
  readonly bugs: readonly string[];
  /** Present if the nodes run different programs. */
  readonly roles?: readonly RoleDescription[];
  readonly clientsUse?: string;
}

interface RoleDescription {
  readonly name: string;
  readonly nodes: readonly string[];
  readonly dependsOn: readonly string[];
  /** False for a service that faultline does not start. */
  readonly managed: boolean;
  /** It runs to completion during the start. */
  readonly once?: true;
}

function describeSystem(nameOrPath: string): SystemDescription {
  const system = systemNamed(nameOrPath);
  const onRequest = workloads
    .filter((it) => it.onRequest && requiredOperations(it).every((name) => Object.hasOwn(system.operations, name)))
    .map(({ name, summary }) => ({ name, summary }));
  return {
    name: system.name,
    group: groupOf(nameOrPath),
    summary: system.summary,
    environments: environmentsOf(system),
    ...(environments.some(({ nodes }) => nodes === 'virtual') &&
      maySimulate(system, groupOf(nameOrPath)) && { simulatedIfNode: true }),
    workloads: (system.stdio ? [...stdioWorkloads().values()].map((create) => create({})) : workloadsFor(system)).map(
      ({ name, summary }) => ({ name, summary }),
    ),
    ...(onRequest.length > 0 && { onRequest }),
    options: describeOptions(system.options),
    bugs: system.bugs.map(({ name }) => name),
    ...(system.topology && describeRoles(system.topology)),
  };
}

const describeRoles = ({
  roles,
  onceRoles = [],
  clientsUse,
}: Topology): Pick<SystemDescription, 'roles' | 'clientsUse'> => ({
  roles: [...roles, ...onceRoles].map(({ name, nodes, dependsOn, endpoint }, at) => ({
    name,
    nodes,
    dependsOn,
    managed: endpoint === undefined,
    ...(at >= roles.length && { once: true }),
  })),
  clientsUse,
});

const formatRole = (
  { name, nodes, dependsOn, managed, once }: RoleDescription,
  clientsUse: string | undefined,
): string =>
  [
    nodes.join(', '),
    ...(name === clientsUse ? ['used by clients'] : []),
    ...(dependsOn.length === 0 ? [] : [`depends on ${dependsOn.join(', ')}`]),
    ...(once ? ['runs once'] : []),
    ...(managed ? [] : ['not started by faultline']),
  ].join('; ');

function groupOf(nameOrPath: string): Group {
  if (isReference(nameOrPath)) return 'reference';
  return pluggedIn.has(nameOrPath) ? 'third-party' : 'own';
}

const environmentsOf = (system: System): string[] =>
  environments.filter(({ offers, field }) => offers?.(system) ?? system[field!] !== undefined).map(({ name }) => name);

/** Of the third-party systems, only those that come entirely from npm are Node programs. */
const maySimulate = ({ processes, simulation, stdio }: System, group: Group): boolean =>
  stdio !== undefined ||
  (simulation === undefined &&
    processes !== undefined &&
    processes.image === undefined &&
    (group === 'own' || (processes.npmPackage !== undefined && !processes.install)));

function formatList(all: readonly SystemDescription[]): string {
  const sections = Object.entries(headings).map(([group, heading]) => {
    const rows = all.filter((system) => system.group === group).map(({ name, summary }) => [name, summary] as const);
    const none = 'none; define them in faultline.config.ts, or see faultline init --help\n';
    return `${heading}\n${rows.length === 0 ? none : truncatedColumns(rows)}`;
  });
  return [...sections, 'Options and workloads of one system: faultline list systems NAME\n'].join('\n');
}

function formatDetails(system: SystemDescription, nameOrPath: string): string {
  const section = (heading: string, rows: readonly (readonly [string, string])[]): string =>
    `${heading}\n${rows.length === 0 ? '  none\n' : columns(rows.map(([name, summary]) => [`  ${name}`, summary]))}`;
  const simulated = system.simulatedIfNode ? ['simulated (if every node starts with node SCRIPT)'] : [];
  return [
    `${columns([[system.name, system.summary]])}Environments: ${[...system.environments, ...simulated].join(', ')}\n`,
    ...(system.roles === undefined
      ? []
      : [
          section(
            'Roles and their nodes:',
            system.roles.map((role) => [role.name, formatRole(role, system.clientsUse)]),
          ),
        ]),
    section(
      'Workloads (--workload NAME):',
      system.workloads.map(({ name, summary }) => [name, summary]),
    ),
    ...(system.onRequest === undefined
      ? []
      : [
          section(
            'Only on request (faultline list workloads lists their options):',
            system.onRequest.map(({ name, summary }) => [name, summary]),
          ),
        ]),
    section('Options (--option NAME=VALUE):', system.options.map(optionRow)),
    ...(system.group === 'reference'
      ? [`Planted bugs: ${system.bugs.length}; see faultline list bugs --system ${nameOrPath}\n`]
      : []),
  ].join('\n');
}
