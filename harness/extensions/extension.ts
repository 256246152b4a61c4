/** All that an extension can add to the core. */

import type { CommandEntry, GroupTitle } from '../cli/command.ts';
import type { ProjectDrafter } from '../cli/init/init.ts';
import type { WireProtocols } from '../environments/services/wire-protocols.ts';

/**
 * Every command loads all of these objects. So the file that declares one imports little but types, and its members
 * import their code when they are called.
 */
export interface Extension {
  readonly commands?: readonly (CommandEntry & { readonly group: GroupTitle })[];
  readonly drafter?: () => Promise<ProjectDrafter>;
  readonly wireProtocols?: () => Promise<WireProtocols>;
}
