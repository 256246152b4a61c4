/** Implements `System.isGuarded` for local processes. */
import type { NodeName } from '../../../../nemesis/cluster.ts';
import { roleOf } from '../../../../system-under-test/contract/topology.ts';
import type { ClusterPlan } from '../../../cluster/environment.ts';
import { EnvironmentError } from '../../../support/errors.ts';
import { buildTracer } from '../../../tracer/build.ts';
import { addressOf } from '../outside-connections.ts';
import type { OutsideServers } from '../outside-servers.ts';
import { consent, isOutsideAllowed } from './consent.ts';
import { DatabaseFiles } from './database-files.ts';
import { DatabaseScreen } from './database-screen.ts';

/** Resolves to the reason that this machine cannot guard a process, if any. */
export const guardObstacle = (): Promise<string | undefined> =>
  buildTracer().then(
    () => undefined,
    ({ message }: Error) => message,
  );

export class NodeGuard {
  readonly #plan: ClusterPlan;
  readonly #outside: OutsideServers;
  readonly #dataDirectory: string;
  #obstacle: string | undefined;

  constructor(plan: ClusterPlan, outside: OutsideServers, dataDirectory: string) {
    this.#plan = plan;
    this.#outside = outside;
    this.#dataDirectory = dataDirectory;
  }

  get notes(): string[] {
    return this.#obstacle === undefined ? [] : [`the roles were not guarded, because ${this.#obstacle}`];
  }

  /** Before any node starts. @throws EnvironmentError if they would run unguarded without consent */
  async prepare(): Promise<void> {
    if (!this.#plan.system.isGuarded) return;
    this.#obstacle = await guardObstacle();
    if (this.#obstacle === undefined || isOutsideAllowed()) return;
    throw new EnvironmentError(
      `'guard' needs the tracer, but ${this.#obstacle}; make sure that the application uses only the run's databases, and set ${consent}`,
    );
  }

  /** For the next process of the node. */
  screenOf(node: NodeName): DatabaseScreen | undefined {
    const { system, outside: blocking } = this.#plan;
    const { service, recordedCalls } = roleOf(system.topology, node) ?? {};
    if (!system.isGuarded || (this.#obstacle ?? service ?? recordedCalls) !== undefined) return undefined;
    return new DatabaseScreen({
      files: new DatabaseFiles(system.processes?.folder ?? '.', this.#dataDirectory),
      isAllowed: (to) => this.#outside.belongsToSystem(to),
      isOwn: (pid) => this.#outside.includes(pid),
      allowsHttp(to) {
        if (blocking?.isBlocked) blocking.onRefused(addressOf(to));
        return !blocking?.isBlocked;
      },
      onStopped: (trespass) => this.#outside.onStopped(node, trespass),
      onRefused: (address) => this.#outside.onRefused(node, address),
    });
  }
}
