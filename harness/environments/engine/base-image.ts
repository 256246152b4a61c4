import { join } from 'node:path';
import type Docker from 'dockerode';
import { execa } from 'execa';
import { EnvironmentError } from '../../support/errors.ts';
import { root } from '../../support/installation.ts';
import { timeLimit } from '../../support/time-limit.ts';
import { followProgress, withProgress } from './progress.ts';

/** Provided by the user, for example with docker/base.sh. */
const customBase = 'faultline-base:latest';
/** Built by docker/base.sh from this host's packages and the running Node binary. */
const locallyBuiltBase = `faultline-base:node${process.versions.node.split('.')[0]}`;
const officialBase = 'node:24-bookworm-slim';

/** A request to an unreachable registry can take minutes to fail. The download itself has no timeout. */
const registryTimeoutMs = 10_000;

/**
 * Returns the base for the node image: a local image if there is one, otherwise a pulled one, otherwise one built here.
 */
export async function baseImage(docker: Docker, notify: (line: string) => void): Promise<string> {
  for (const name of [customBase, officialBase, locallyBuiltBase]) if (await imageExists(docker, name)) return name;
  if (await tryPull(docker, officialBase, notify)) return officialBase;
  notify(`cannot fetch ${officialBase}: building ${locallyBuiltBase} from this host's packages, which takes a minute`);
  const script = join(root, 'docker/base.sh');
  const { failed, stderr } = await withProgress(
    'building',
    notify,
    execa(script, [locallyBuiltBase, process.execPath], { reject: false }),
  );
  if (!failed) return locallyBuiltBase;
  throw new EnvironmentError(`cannot fetch ${officialBase}, and ${stderr.trim().split('\n').at(-1)}`);
}

export async function imageExists(docker: Docker, image: string): Promise<boolean> {
  const found = await docker.listImages({ filters: { reference: [image] } });
  return found.length > 0;
}

export async function tryPull(
  docker: Docker,
  image: string,
  notify: (line: string) => void,
  signal?: AbortSignal,
): Promise<boolean> {
  using limit = timeLimit(registryTimeoutMs, signal);
  try {
    const stream = await docker.pull(image, { abortSignal: limit.signal });
    // Only the registry's first response has a limit.
    limit[Symbol.dispose]();
    notify(`pulling ${image}`);
    await withProgress('pulling', notify, followProgress(docker, stream));
    return true;
  } catch {
    return false;
  }
}
