/** Does with the tracer what a run's namespaces do not: keeps its processes from the machine's servers, or its files. */
import { dirname } from 'node:path';
import type { NodeName } from '../../../../nemesis/cluster.ts';
import { roleOf, serviceRoles } from '../../../../system-under-test/contract/topology.ts';
import { needsGuard } from '../../../config/guarded-systems.ts';
import { defined } from '../../../support/defined.ts';
import { UsageError } from '../../../support/errors.ts';
import { isWithin } from '../../../support/paths.ts';
import type { ClusterPlan } from '../../cluster/environment.ts';
import type { Screen } from '../../tracer/tracer.ts';
import type { RunFiles } from '../view/run-files.ts';
import { consent, isOutsideAllowed, unguardedFiles } from './consent.ts';
import { FileScreen } from './file-screen.ts';
import { guardObstacle } from './guard-obstacle.ts';
import { limitScreen } from './limit-screen.ts';
import type { OutsideServers } from './outside-servers.ts';
import { type RunSockets, realPathOf } from './run-sockets.ts';
import { ServerScreen } from './server-screen.ts';

export interface NodeGuardOptions {
  readonly plan: Pick<ClusterPlan, 'system' | 'runDirectory' | 'outside'>;
  /** False in network namespaces, from which no packet gets out. */
  readonly isOnMachineNetwork: boolean;
  readonly outside: OutsideServers;
  readonly sockets: RunSockets;
  readonly view: RunFiles;
}

const maxNotes = 3;

export class NodeGuard {
  /** Describes a write that was refused only once the load had begun, and so may explain a violation. */
  obstruction: string | undefined;
  /** Whether the system's own programs run under the tracer, even if no fault or screen needs it. */
  mayTrace = false;
  readonly #options: NodeGuardOptions;
  /** The first refused write in each directory. */
  readonly #refused = new Map<string, { readonly node: NodeName | undefined; readonly what: string }>();
  #obstacle: string | undefined;
  #hasLoad = false;

  constructor(options: NodeGuardOptions) {
    this.#options = options;
  }

  /** After the view is open, and before any node starts. @throws UsageError if files or a database would be at risk */
  async prepare(): Promise<void> {
    const { plan, isOnMachineNetwork, view } = this.#options;
    const { system } = plan;
    if (!needsGuard(system)) return;
    const obstacle = await guardObstacle();
    this.mayTrace = obstacle === undefined;
    if (obstacle === undefined || (!isOnMachineNetwork && view.copy === undefined)) return;
    const hasDatabase = serviceRoles(system.topology).length > 0;
    if (view.whyNoOverlay !== undefined && !isOutsideAllowed()) throw unguardedFiles(view.whyNoOverlay, obstacle);
    if (hasDatabase && !isOutsideAllowed())
      throw new UsageError(
        `keeping the roles from your own databases needs the tracer, but ${obstacle}; make sure that the application uses only the run's databases, and set ${consent}`,
      );
    this.#obstacle = obstacle;
  }

  beginLoad(): void {
    this.#hasLoad = true;
  }

  /** For the next process of the node, or for a command that is no node. */
  screenOf(node: NodeName | undefined): Screen | undefined {
    const { plan, isOnMachineNetwork, outside, sockets, view } = this.#options;
    const { service, recordedCalls } = (node === undefined ? undefined : roleOf(plan.system.topology, node)) ?? {};
    // faultline writes the commands of services and mocks itself.
    const isGuarded = needsGuard(plan.system) || plan.outside?.isBlocked === true;
    if (!isGuarded || (this.#obstacle ?? service ?? recordedCalls) !== undefined) return undefined;
    const ofServers = isOnMachineNetwork ? [new ServerScreen({ node, outside, sockets, view })] : [];
    const ofFiles = view.copy === undefined ? [] : [this.#fileScreen(node)];
    const ofLimits =
      view.limits && this.mayTrace && node !== undefined ? [limitScreen(view.limits, view, () => this.#hasLoad)] : [];
    return combined([...ofServers, ...ofFiles, ...ofLimits]);
  }

  get notes(): string[] {
    const { isOnMachineNetwork, view } = this.#options;
    const ofCopy = view.copy
      ? [`the run had a copy of the project, and no private view, because ${view.whyNoOverlay}`]
      : [];
    const refused = Array.from(this.#refused.values(), ({ what }) => what).slice(0, maxNotes);
    if (this.#obstacle === undefined) return [...refused, ...(this.mayTrace ? ofCopy : [])];
    const open = [
      ...(isOnMachineNetwork ? ['other servers'] : []),
      ...(view.copy ? ['files outside the project'] : []),
    ];
    return [`the nodes were not kept from ${open.join(' or ')}, because ${this.#obstacle}`, ...ofCopy];
  }

  /** Describes a refusal that may have made this node fail. */
  refusalOf(node: NodeName): string | undefined {
    return [...this.#refused.values()].find((one) => one.node === node)?.what;
  }

  #fileScreen(node: NodeName | undefined): FileScreen {
    const { plan, view } = this.#options;
    const logs = realPathOf(plan.runDirectory);
    return new FileScreen({
      mayChange: (path) =>
        view.isPrivate(path) || view.isShared(path) || isWithin(path, logs) || view.copy?.claim(path) === true,
      onRefused: (path, remedy) => {
        const directory = dirname(path);
        if (this.#refused.has(directory)) return;
        const what = `${node ?? 'a command'} was kept from changing ${path}, which is outside the copy of the project; if the run may change it, add allowWrites: ['${remedy}'] to the system`;
        this.#refused.set(directory, { node, what });
        if (this.#hasLoad) this.obstruction ??= what;
      },
    });
  }
}

function combined(screens: readonly Screen[]): Screen | undefined {
  if (screens.length <= 1) return screens[0];
  const ownerOf = (call: number): Screen =>
    defined(
      screens.find(({ rules }) => rules.some((rule) => rule.call === call)),
      'only calls with a rule are screened',
    );
  return {
    rules: screens.flatMap(({ rules }) => rules),
    admits: (event, tracer) => ownerOf(event.call).admits(event, tracer),
  };
}
