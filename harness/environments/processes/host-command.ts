import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { tlsFilesIn, tlsPathsIn } from '../../../system-under-test/contract/config-files.ts';
import type { Tls } from '../../../system-under-test/contract/http.ts';
import type { CommandResult, HostCommand } from '../../../system-under-test/contract/operator.ts';
import { ConfigFiles } from './config-files.ts';

/**
 * Executes its arguments unchanged, and kills their process group when stdin closes. That happens when the command exits,
 * when it is aborted, and when the harness dies, so it also works in environments without a supervisor.
 */
const launcher = 'exec 3<&0; (read -r line <&3; kill -9 0) >/dev/null 2>&1 & exec "$@" </dev/null 3<&-';

/** Runs a user's command on this machine, and leaves no process of its group behind. */
export async function runHostCommand(
  { words, environment, directory }: HostCommand,
  signal: AbortSignal,
): Promise<CommandResult> {
  signal.throwIfAborted();
  const child = execa('/bin/sh', ['-c', launcher, 'sh', ...words], {
    env: environment,
    detached: true,
    reject: false,
    ...(directory !== undefined && { cwd: directory }),
  });
  // A process that left the group may still hold the output pipes.
  const abort = (): void => {
    for (const pipe of [child.stdin, child.stdout, child.stderr]) pipe.destroy();
  };
  signal.addEventListener('abort', abort);
  const { exitCode = -1, stdout = '', stderr = '' } = await child;
  signal.removeEventListener('abort', abort);
  return { exitCode, stdout, stderr };
}

export async function withTlsFiles<Result>(tls: Tls, use: (paths: Tls) => Promise<Result>): Promise<Result> {
  const directory = await mkdtemp(join(tmpdir(), 'faultline-tls-'));
  try {
    new ConfigFiles().write({ files: tlsFilesIn(directory, tls) });
    return await use(tlsPathsIn(directory));
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}
