/** Spawns the processes of a run, with the current Node binary, their own process group and the compile cache. */

import type { ChildProcess } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';
import { execa } from 'execa';
import type { Command } from '../../../system-under-test/contract/nodes.ts';
import { compileCache } from '../../support/installation.ts';
import type { UserIds } from '../../support/os-user.ts';
import { outputPathOf } from '../cluster/log-capture.ts';

/**
 * Each child has its own process group, so that Ctrl-C reaches only the harness, which then shuts the run down in
 * order. If the harness dies, a child is killed by the supervisor, or exits when its stdin or IPC channel closes.
 */
const common = { detached: true, cleanup: false, reject: false, buffer: false } as const;

/** Under Yarn's Plug'n'Play, no package can be imported without these options. */
const yarnLoaders = process.env.NODE_OPTIONS?.match(/--[\w-]+[ =](?:"[^"]*\.pnp\.[\w.]+"|\S*\.pnp\.[\w.]+)/g) ?? [];

const env = { NODE_COMPILE_CACHE: compileCache, NODE_OPTIONS: yarnLoaders.join(' ') };
/** Read by config/process-tree.ts. */
const helperEnv = { ...env, FAULTLINE_HELPER_PROCESS: '1' };

/**
 * Starts a node that appends to `logPath`. Without `program`, it is a Node script that announces itself on stdout and
 * exits when stdin closes. A `launcher` executes the command, and changes the user itself.
 */
export function startNode(
  { program, arguments: given, environment }: Command,
  logPath: string,
  directory?: string,
  user?: UserIds,
  launcher: readonly string[] = [],
): ChildProcess {
  const [file, ...args] = [...launcher, program ?? process.execPath, ...given];
  return withLog(logPath, (log) =>
    program === undefined
      ? execa(file!, args, { ...common, env, stdin: 'pipe', stdout: 'pipe', stderr: log })
      : execa(file!, args, {
          ...common,
          ...(directory === undefined ? {} : { cwd: directory }),
          ...(launcher.length === 0 && user),
          env: { ...environment },
          stdin: 'ignore',
          stdout: log,
          stderr: log,
        }),
  );
}

/** Starts a helper or client process, which communicates over IPC and exits when the channel closes. */
export const startIpcChild = (
  args: readonly string[],
  logPath: string,
  environment: Command['environment'] = {},
  launcher: readonly string[] = [],
): ChildProcess =>
  withLog(logPath, (log) =>
    execa(launcher[0] ?? process.execPath, [...launcher, process.execPath, ...args].slice(1), {
      ...common,
      env: { ...helperEnv, ...environment },
      ipc: true,
      stdin: 'ignore',
      stdout: log,
      stderr: log,
    }),
  );

/**
 * The child gets its own file descriptor, so it never waits for the harness. execa's types allow only
 * descriptors 3 to 9, but it accepts any.
 */
function withLog<Child>(path: string, start: (log: 3) => Child): Child {
  const log = openSync(outputPathOf(path), 'a');
  try {
    return start(log as 3);
  } finally {
    closeSync(log);
  }
}
