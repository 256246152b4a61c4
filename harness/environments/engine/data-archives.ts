/** Reads the directories of containers as tar archives. */
import { finished, PassThrough, type Readable } from 'node:stream';
import type Docker from 'dockerode';

/** Undefined if the container is not running, or has no `du`. */
export async function bytesIn(
  container: Docker.Container,
  path: string,
  signal: AbortSignal,
  launcher: readonly string[] = [],
): Promise<number | undefined> {
  try {
    for await (const chunk of outputOf(container, [...launcher, 'du', '-sk', path], signal)) {
      const kilobytes = /^(\d{1,12})\s/.exec(String(chunk))?.[1];
      return kilobytes === undefined ? undefined : Number(kilobytes) * 1024;
    }
  } catch {
    // The copy stops at the limit anyway.
  }
  return undefined;
}

/** Also works if the container has stopped, and needs no program in it. */
export async function* volumeArchive(
  container: Docker.Container,
  path: string,
  abortSignal: AbortSignal,
): AsyncGenerator<Buffer> {
  yield* (await container.getArchive({ path, abortSignal })) as Readable;
}

/** For a file system that the container has mounted itself, which the engine does not see. */
export const mountArchive = (
  container: Docker.Container,
  path: string,
  signal: AbortSignal,
  launcher: readonly string[] = [],
): AsyncGenerator<Buffer> => outputOf(container, [...launcher, 'tar', '-cf', '-', '-C', '/', path.slice(1)], signal);

async function* outputOf(
  container: Docker.Container,
  command: string[],
  abortSignal: AbortSignal,
): AsyncGenerator<Buffer> {
  const exec = await container.exec({ Cmd: command, User: '0', AttachStdout: true, abortSignal });
  const frames = await exec.start({ abortSignal });
  const output = new PassThrough();
  container.modem.demuxStream(frames, output, new PassThrough().resume());
  finished(frames, { writable: false }, (error) => (error ? output.destroy(error) : output.end()));
  try {
    yield* output;
  } finally {
    frames.destroy();
  }
  const { ExitCode } = await exec.inspect({ abortSignal });
  if (ExitCode !== 0) throw new Error(`${command[0]} exited with code ${ExitCode}`);
}
