/** What the processes of a run see of the machine's files. Their changes end with the run. */

import { isWithin } from '../../../support/paths.ts';
import type { ViewEntry } from '../../../support/view-entry.ts';
import type { ChangedFile } from '../../cluster/environment.ts';
import type { FileView as TracedView } from '../../tracer/file-view.ts';

export interface FileView extends TracedView {
  readonly entry: ViewEntry;
  /** Under the names that the files have on the machine. The nodes' own directories are left out. */
  changedFiles(): ChangedFile[];
  close(): Promise<void>;
}

/** All paths are real paths. */
export interface ViewOptions {
  /** The run's temporary directory. It holds the view's files, and the harness shares it with the nodes. */
  readonly dataRoot: string;
  /** The working directory of the commands. */
  readonly folder: string;
  /** Where runs are stored. It is no part of the project. */
  readonly store: string;
  /** What the system file allows the run to change, and the Unix sockets that it may use. */
  readonly shared: readonly string[];
}

/** For a system that has turned the guard off, and for the reference systems, which use only their directories. */
export const machineFiles = (dataRoot: string): FileView => ({
  entry: {},
  reach: (path) => path,
  isPrivate: (path) => isWithin(path, dataRoot),
  changedFiles: () => [],
  close: async () => undefined,
});
