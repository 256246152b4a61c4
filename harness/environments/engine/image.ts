import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import type Docker from 'dockerode';
import { systems } from '../../../system-under-test/catalogue.ts';
import { EnvironmentError } from '../../support/errors.ts';
import { packaged, root } from '../../support/installation.ts';
import { commonFlags } from '../../support/native-build.ts';
import { tracerFlags } from '../../tracer/build.ts';
import { baseImage, imageExists } from './base-image.ts';
import { followProgress, withProgress } from './progress.ts';

export { engine } from './engine.ts';

/** In a clone, these are the directories that .dockerignore leaves for a plain `docker build`. */
const sourceDirectories = packaged
  ? ['dist', 'harness/tracer/native']
  : ['checkers', 'harness', 'nemesis', 'system-under-test'];

/** Each container's first process, relative to the package root. */
export const hostProgram = relative(root, fileURLToPath(new URL('../docker/inside/main.ts', import.meta.url)));
export const networkHelperProgram = relative(
  root,
  fileURLToPath(new URL('../compose/inside/main.ts', import.meta.url)),
);

/**
 * Returns the tag of the node image for the current sources and the shell command `install`. Builds the image if it is
 * missing, reporting progress through `notify`. Throws an EnvironmentError if the build fails.
 */
export async function ensureImage(docker: Docker, notify: (line: string) => void, install = ''): Promise<string> {
  const { tag } = sources(install);
  return (await imageExists(docker, tag)) ? tag : buildImage(docker, notify, { install });
}

interface ImageOptions {
  /** Defaults to the result of `baseImage`. */
  readonly base?: string | undefined;
  readonly install?: string;
}

/** Builds the image even if it already exists. */
export async function buildImage(
  docker: Docker,
  notify: (line: string) => void,
  { base, install = '' }: ImageOptions = {},
): Promise<string> {
  const { files, hash, tag } = sources(install);
  const from = base ?? (await baseImage(docker, notify));
  await removeOutdated(docker);
  notify(`building ${tag} on ${from}${install === '' ? '' : `, with: ${install}`}`);
  try {
    const stream = await docker.buildImage(
      { context: root, src: files },
      {
        t: tag,
        dockerfile: 'docker/Dockerfile',
        buildargs: {
          BASE: from,
          SOURCES: hash,
          INSTALL: install,
          TRACER_FLAGS: [...commonFlags, ...tracerFlags].join(' '),
          HOST: hostProgram,
          NETWORK_HELPER: networkHelperProgram,
          NODES: Object.values(systems)
            .flatMap(({ processes }) => (processes?.main === undefined ? [] : [relative(root, processes.main)]))
            .join(' '),
        },
        forcerm: true,
      },
    );
    await withProgress('building', notify, followProgress(docker, stream));
    // For compose.yaml and manual use.
    if (install === '') await docker.getImage(tag).tag({ repo: 'faultline-node', tag: 'latest' });
  } catch (error) {
    throw new EnvironmentError(`cannot build the image on ${from}: ${(error as Error).message}`, { cause: error });
  }
  return tag;
}

/** Prunes unused images of older sources. Recent ones are kept, since another clone may be about to use them. */
async function removeOutdated(docker: Docker): Promise<void> {
  const filters = { label: ['faultline=image'], dangling: ['false'], until: ['1h'] };
  await docker.pruneImages({ filters }).catch((error: { readonly statusCode?: number }) => {
    if (error.statusCode !== 409) throw error; // 409: a prune is already running
  });
}

function sources(install: string): { readonly files: string[]; readonly hash: string; readonly tag: string } {
  const code = sourceDirectories.flatMap((directory) =>
    readdirSync(join(root, directory), { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map((entry) => relative(root, join(entry.parentPath, entry.name)).replaceAll('\\', '/')),
  );
  const files = ['package.json', 'docker/Dockerfile', ...code].sort();
  const all = createHash('sha256').update(install);
  for (const file of files)
    all
      .update(`${file}\0`)
      .update(readFileSync(join(root, file)))
      .update('\0');
  const hash = all.digest('hex').slice(0, 12);
  return { files, hash, tag: `faultline-node:${hash}` };
}
