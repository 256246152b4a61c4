/** The files of a run as its nodes see them. All paths are real paths in that view. */
export interface FileView {
  /** The path by which the harness opens what the nodes see at this path. */
  reach(path: string): string;
  /** Whether a change at this path is discarded with the run. The harness may undo changes only there. */
  isPrivate(path: string): boolean;
}

/** Interfaces of the kernel, and the shared memory through which a runtime's own processes cooperate. */
export const isOnNoDisk = (path: string): boolean =>
  /^\/(dev\/(?!shm\/)|proc\/|sys\/|memfd:|SYSV|dev\/shm\/(PostgreSQL|sem)\.)|\/hsperfdata_/.test(path);
