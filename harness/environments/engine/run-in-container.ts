import { PassThrough } from 'node:stream';
import { text } from 'node:stream/consumers';
import { finished } from 'node:stream/promises';
import type Docker from 'dockerode';
import type { CommandResult, HostCommand } from '../../../system-under-test/contract/operator.ts';
import { entriesOf } from './variables.ts';

/** Like `docker exec`. The engine cannot kill such a command, so one that is aborted ends with the node. */
export async function runInContainer(
  container: Docker.Container,
  user: string,
  { words, environment, directory }: HostCommand,
  abortSignal: AbortSignal,
): Promise<CommandResult> {
  const exec = await container.exec({
    Cmd: [...words],
    Env: entriesOf(environment),
    User: user,
    ...(directory !== undefined && { WorkingDir: directory }),
    AttachStdout: true,
    AttachStderr: true,
    abortSignal,
  });
  const frames = await exec.start({ abortSignal });
  const stdout = new PassThrough();
  const stderr = new PassThrough();
  container.modem.demuxStream(frames, stdout, stderr);
  await finished(frames, { writable: false });
  const { ExitCode } = await exec.inspect({ abortSignal });
  return {
    exitCode: ExitCode ?? -1,
    stdout: (await text(stdout.end())).replace(/\n$/, ''),
    stderr: await text(stderr.end()),
  };
}
