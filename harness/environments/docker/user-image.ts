/** Finds, pulls or builds the image that `start` names. The Docker CLI knows the user's credentials, proxies and builder. */

import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type Docker from 'dockerode';
import { execa } from 'execa';
import type { Command, NodeImage } from '../../../system-under-test/contract/nodes.ts';
import type { System } from '../../../system-under-test/contract/system.ts';
import { tcpPorts } from '../../config/compose-services.ts';
import { EnvironmentError, UsageError } from '../../support/errors.ts';
import type { Notify } from '../cluster/descriptor.ts';
import { withOutput, withProgress } from '../engine/progress.ts';
import { variablesIn } from '../engine/variables.ts';

export interface UserImage {
  /** As in the system file. */
  readonly name: string;
  readonly id: string;
  readonly user: string;
  readonly config: Docker.ImageInspectInfo['Config'];
}

/** Undefined for a system without an image. @throws UsageError, EnvironmentError */
export async function userImageOf(
  engine: Docker,
  { processes, source }: System,
  notify: Notify,
  signal?: AbortSignal,
): Promise<UserImage | undefined> {
  if (processes?.image === undefined) return undefined;
  const { image, folder = '.', user } = processes;
  const name = await image.source();
  const directory = resolve(folder, name);
  if (image.isBuilt && !existsSync(join(directory, 'Dockerfile')))
    throw new UsageError(`${source?.placeOf(['start', 'build'])}: expected a Dockerfile in ${directory}, found none`);
  const reference = image.isBuilt ? await build(directory, notify, signal) : name;
  const { Id, Config } = await inspectOrPull(engine, reference, notify, signal);
  return { name, id: Id, user: user ?? (Config.User || '0'), config: Config };
}

/** @throws UsageError, EnvironmentError */
export async function inspectOrPull(
  engine: Docker,
  name: string,
  notify: Notify,
  signal?: AbortSignal,
): Promise<Docker.ImageInspectInfo> {
  // The name becomes part of a URL, and an argument.
  if (!/^\w[\w.:/@-]*$/.test(name) || name.includes('..'))
    throw new UsageError(`expected the name of an image, such as name:1.2.3, found '${name}'`);
  const inspect = () => engine.getImage(name).inspect();
  const present = await inspect().catch(() => undefined);
  if (present !== undefined) return present;
  notify(`pulling ${name}`);
  const failure = `the engine has no image ${name}, and cannot pull it`;
  await withProgress('pulling', notify, runDocker(['pull', '--quiet', name], failure, signal));
  return inspect();
}

/** Every run builds, so that it never tests outdated code. The label lets `buildImage` prune old results. */
async function build(directory: string, notify: Notify, signal?: AbortSignal): Promise<string> {
  const tag = `faultline-build:${createHash('sha256').update(directory).digest('hex').slice(0, 12)}`;
  const args = ['build', '--force-rm', '--label=faultline=image', `--tag=${tag}`, directory];
  await withProgress('building', notify, runDocker(args, `cannot build ${directory}`, signal));
  return tag;
}

async function runDocker(args: readonly string[], failure: string, cancelSignal?: AbortSignal): Promise<void> {
  const options = { reject: false, all: true, stdin: 'ignore', ...(cancelSignal && { cancelSignal }) } as const;
  const { failed, all, code } = await execa('docker', args, options);
  if (code === 'ENOENT')
    throw new EnvironmentError(`${failure}: expected 'docker' on the PATH; install the Docker CLI`);
  if (failed) throw new EnvironmentError(withOutput(failure, all));
}

/** Completes a command as `docker run` does. @throws UsageError */
export function commandIn(
  { name, config }: Pick<UserImage, 'name' | 'config'>,
  { replacesEntrypoint }: Pick<NodeImage, 'replacesEntrypoint'>,
  given: Command,
): Command {
  const entrypoint = replacesEntrypoint ? [] : [config.Entrypoint ?? []].flat();
  const command = given.program === undefined ? (config.Cmd ?? []) : [given.program, ...given.arguments];
  const [program, ...args] = [...entrypoint, ...command];
  if (program === undefined || program.startsWith('-'))
    throw new UsageError(`the image ${name} has no ENTRYPOINT: begin start.command with the program`);
  return { ...given, program, arguments: args, environment: { ...variablesIn(config.Env), ...given.environment } };
}

/** Defined if nothing suggests that the node listens on the port that clients use. */
export function portWarning(
  { name, config }: Pick<UserImage, 'name' | 'config'>,
  port: number,
  command: Command | undefined,
): string | undefined {
  const exposed = tcpPorts(Object.keys(config.ExposedPorts ?? {}));
  if (exposed.length === 0 || exposed.includes(port)) return undefined;
  // The addresses of peers may have the same port.
  if (new RegExp(`(?<![1-9]:|\\d)${port}\\b`).test(JSON.stringify(command))) return undefined;
  return `warning: clients use port ${port}, but the image ${name} exposes ${exposed.join(', ')}; if no node responds, set start.clientPort`;
}
