import { constants as host } from 'node:fs';

/** The host's values, which programs also find in `node:constants`, and those of Linux that Windows lacks. */
export const constants = {
  O_DIRECTORY: 0x10000,
  O_NOFOLLOW: 0x20000,
  O_SYNC: 0x101000,
  O_DSYNC: 0x1000,
  ...(host as object),
} as typeof host;

export const fileTypes = { file: 0o100000, directory: 0o040000, symlink: 0o120000, device: 0o020000 } as const;
