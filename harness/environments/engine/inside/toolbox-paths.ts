/** The toolbox brings faultline's programs into a user's image. See docker/toolbox.sh. */
export const toolboxDirectory = '/.faultline';
/** For the files that faultline writes in such a container. */
export const stateDirectory = '/.faultline-state';
/** In `stateDirectory`, once a service has lost power. */
export const bootIdFile = 'boot-id';

/** Runs a program of the toolbox, unaffected by the variables of the image. */
export const toolboxCommand = (...words: readonly string[]): string[] => [
  ...[
    `${toolboxDirectory}/ld.so`,
    '--library-path',
    `${toolboxDirectory}/lib`,
    `${toolboxDirectory}/libexec/env`,
    '-i',
  ],
  `PATH=${toolboxDirectory}/bin`,
  `LD_LIBRARY_PATH=${toolboxDirectory}/lib`,
  `XTABLES_LIBDIR=${toolboxDirectory}/xtables`,
  'OPENSSL_CONF=/dev/null',
  // Even a read-only container of an empty image can write there.
  'TMPDIR=/dev/shm',
  ...words,
];

/** `program` is a path in the node image's working directory. */
export const toolboxProgram = (program: string): string[] =>
  toolboxCommand('node', `${toolboxDirectory}/code/${program}`);
