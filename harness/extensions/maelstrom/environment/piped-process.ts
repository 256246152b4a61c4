/** Starts a node as Java's `ProcessBuilder` does for Maelstrom. */

import type { ChildProcess } from 'node:child_process';
import { closeSync, constants, mkdtempSync, openSync, realpathSync, rmSync } from 'node:fs';
import { Socket } from 'node:net';
import { delimiter, join } from 'node:path';
import type { Readable, Writable } from 'node:stream';
import { execa, execaSync } from 'execa';
import type { StdioProgram } from '../../../../system-under-test/contract/stdio.ts';
import { EnvironmentError } from '../../../support/errors.ts';
import { firstLineOf, needsShell } from '../../../support/first-line.ts';

export interface PipedProcess {
  readonly child: ChildProcess;
  readonly stdin: Writable;
  readonly stdout: Readable;
  readonly stderr: Readable;
}

/**
 * The process gets its own process group, so that Ctrl-C reaches only the harness.
 *
 * @throws EnvironmentError if `directory` cannot hold named pipes
 */
export function startPiped(
  { path, arguments: args }: Pick<StdioProgram, 'path' | 'arguments'>,
  directory: string,
  environment: Readonly<Record<string, string>>,
): PipedProcess {
  // A script finds its files through `$0`. A binary keeps its link, by which Python finds its virtual environment.
  const file = firstLineOf(path) === undefined ? path : realpathSync(path);
  const [program, words] = needsShell(file) ? ['/bin/sh', [file, ...args]] : [file, args];
  const options = {
    cwd: directory,
    env: environment,
    detached: true,
    cleanup: false,
    reject: false,
    buffer: false,
  } as const;
  // Node's own pipes are sockets. Only Linux refuses to open those as /dev/stdin: elsewhere, that duplicates a descriptor.
  if (process.platform !== 'linux') {
    const child = execa(program, words, options);
    return { child, stdin: child.stdin, stdout: child.stdout, stderr: child.stderr };
  }
  const [input, output, errors] = openPipes(directory);
  const own = [input.write, output.read, errors.read];
  const inherited = [input.read, output.write, errors.write];
  try {
    // execa's types allow only a few descriptors, but it accepts any.
    const child: ChildProcess = execa(program, words, { ...options, stdio: inherited as [0, 1, 2] });
    const [stdin, stdout, stderr] = own.map((fd, at) => new Socket({ fd, readable: at > 0, writable: at === 0 }));
    child.once('exit', () => stdin!.destroy()).once('error', () => stdin!.destroy());
    return { child, stdin: stdin!, stdout: stdout!, stderr: stderr! };
  } catch (error) {
    for (const fd of own) closeSync(fd);
    throw error;
  } finally {
    for (const fd of inherited) closeSync(fd);
  }
}

interface Pipe {
  readonly read: number;
  readonly write: number;
}

/** Node has no `pipe(2)`, so these are named pipes whose names are removed once both ends are open. */
function openPipes(directory: string): [Pipe, Pipe, Pipe] {
  const parent = mkdtempSync(join(directory, 'pipes-'));
  try {
    const paths = ['stdin', 'stdout', 'stderr'].map((name) => join(parent, name));
    const PATH = ['/usr/bin', '/bin', process.env.PATH].filter(Boolean).join(delimiter);
    execaSync('mkfifo', paths, { env: { PATH } });
    return paths.map(openBothEnds) as [Pipe, Pipe, Pipe];
  } catch (cause) {
    throw new EnvironmentError(
      `cannot create a node's pipes: expected the program mkfifo, and a TMPDIR that supports named pipes; ${(cause as Error).message.trim()}`,
      { cause },
    );
  } finally {
    rmSync(parent, { recursive: true, force: true });
  }
}

/** Opening one end blocks until the other is open. `O_NONBLOCK` would avoid that too, but the node would inherit it. */
function openBothEnds(path: string): Pipe {
  const both = openSync(path, constants.O_RDWR);
  try {
    return { read: openSync(path, constants.O_RDONLY), write: openSync(path, constants.O_WRONLY) };
  } finally {
    closeSync(both);
  }
}
