/** All that an extension can add to the core. */

import type { CommandEntry, GroupTitle } from '../cli/command.ts';
import type { ProjectDrafter } from '../cli/init/init.ts';
import type { WireProtocols } from '../environments/services/wire-protocols.ts';
import type { ExactReplayer } from '../cli/exact-replayer.ts';
import type { EnvironmentDescriptor } from '../environments/cluster/descriptor.ts';
import type { StoreWatcher } from '../report/overview/updates.ts';

/**
 * Every command loads all of these objects. So the file that declares one imports little but types, and its members
 * import their code when they are called.
 */
export interface Extension {
  readonly commands?: readonly (CommandEntry & { readonly group: GroupTitle })[];
  readonly drafter?: () => Promise<ProjectDrafter>;
  readonly wireProtocols?: () => Promise<WireProtocols>;
  readonly environments?: readonly EnvironmentDescriptor[];
  readonly exactReplayer?: ExactReplayer;
  /** For `faultline serve`: follows the extension's records in a store. */
  watchStore?(store: string): Promise<StoreWatcher>;
}
