/** The variables that a race adds to the application's environment. They cannot lead it away from the run. */
import type { Command, NodeLaunch } from '../../../../../system-under-test/contract/nodes.ts';
import type { System } from '../../../../../system-under-test/contract/system.ts';
import { onceNodes, roleOf, serviceRoles, type Topology } from '../../../../../system-under-test/contract/topology.ts';
import { minEmbeddedLength, SecretValues } from '../../../../../system-under-test/define/secret-values.ts';
import type { Exchange } from '../../databases/statements/exchange.ts';

export type Variables = Readonly<Record<string, string>>;

/** The names under which a test mode looks for the URL. An env file does not override them with the developer's. */
export const testAliasesOf = (name: string): string[] =>
  /_UR[LI]$/.test(name) ? [`TEST_${name}`, `${name}_TEST`, name.replace(/(?=_UR[LI]$)/, '_TEST')] : [];

export class RaceVariables {
  current: Variables = {};
  /** Why the application's data is not the run's. Until the variables change. */
  failure: string | undefined;
  readonly #hidden = new SecretValues();
  /** The run's databases, and those that the application uses without any variables. */
  readonly #databases = new Set<string>();

  get #areSet(): boolean {
    return Object.keys(this.current).length > 0;
  }

  /** For the next start of each process. */
  set(variables: Variables): void {
    this.current = variables;
    this.failure = undefined;
    this.hide(variables);
  }

  /** In the logs, where Node.js prints a key line by line, and a program may print one part of a URL. */
  hide(variables: Variables): void {
    for (const value of Object.values(variables)) {
      const parts = [...value.split(/\r?\n/), URL.canParse(value) ? new URL(value).password : ''];
      for (const secret of [value, ...parts.filter(({ length }) => length >= minEmbeddedLength)])
        this.#hidden.add(secret);
    }
  }

  /** An application may derive the name of its database from any variable, and changes there would not be compared. */
  onExchange({ connection: { database, protocol } }: Exchange): void {
    if (database === undefined || protocol === 'redis' || this.#databases.has(database)) return;
    if (this.#areSet)
      this.failure = "with the variables of the race, the application used another database than the run's";
    else this.#databases.add(database);
  }

  addTo(system: System): System {
    const { processes, topology } = system;
    if (processes === undefined || topology === undefined) return system;
    const command = async (launch: NodeLaunch): Promise<Command> => {
      const own = await processes.command(launch);
      const { name: role, service, recordedCalls } = roleOf(topology, launch.id)!;
      const isProgram = (service ?? recordedCalls) === undefined && !onceNodes(topology).includes(launch.id);
      if (!isProgram || !this.#areSet) return own;
      const logins = await Promise.all(serviceRoles(topology).map((one) => one.login!()));
      for (const { database } of logins) this.#databases.add(database);
      const isWiring = await wiringOf(launch, topology);
      const environment = { ...own.environment, ...this.current };
      for (const [name, value] of Object.entries(own.environment ?? {})) {
        // The other roles often differ from the servers only in a variable.
        if (isWiring(value) || role !== topology.clientsUse) environment[name] = value;
        for (const alias of isWiring(value) ? testAliasesOf(name) : [])
          environment[alias] = own.environment![alias] ?? value;
      }
      return { ...own, environment };
    };
    const redact = (text: string): string => this.#hidden.redact(system.redact?.(text) ?? text);
    return { ...system, processes: { ...processes, command }, redact };
  }
}

/** The result tests whether a value has one of the node's addresses, logins or directories. */
export async function wiringOf(launch: NodeLaunch, topology: Topology): Promise<(value: string) => boolean> {
  const { id, host, clientPort, peerPort, dependencies = {}, dataDirectory } = launch;
  const logins = await Promise.all(serviceRoles(topology).map((role) => role.login!()));
  const endpoints = await Promise.all(topology.roles.flatMap((role) => role.endpoint?.() ?? []));
  const addresses = Object.values(dependencies).flat();
  const ports = [
    ...[clientPort, peerPort, roleOf(topology, id)!.fixedPort].filter(Boolean).map(String),
    ...addresses.map((address) => address.split(':').at(-1)!),
    ...endpoints.map(({ port }) => String(port)),
  ];
  // The keys of every numbered database of Redis are tracked.
  const names = logins.flatMap(({ user, password, database }) => [user, password, database]);
  const words = [id, host, ...names.filter((name) => /\D/.test(name))];
  return (value) =>
    words.includes(value) || value.includes(dataDirectory) || value.split(/\W+/).some((word) => ports.includes(word));
}
