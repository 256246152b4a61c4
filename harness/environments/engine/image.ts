import { createHash } from 'node:crypto';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type Docker from 'dockerode';
import { EnvironmentError } from '../../support/errors.ts';
import { commonFlags } from '../../support/native-build.ts';
import { tracerFlags } from '../tracer/build.ts';
import { baseImage, imageExists } from './base-image.ts';
import { proxyBuildArguments } from './context.ts';
import { hostProgram, imageFiles, networkHelperProgram, nodePrograms } from './image-files.ts';
import { removeOutdatedImages } from './outdated-images.ts';
import { followProgress, withProgress } from './progress.ts';

export { engine } from './engine.ts';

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
  await removeOutdatedImages(docker, Date.now());
  notify(`building ${tag} on ${from}${install === '' ? '' : `, with: ${install}`}`);
  const context = mkdtempSync(join(tmpdir(), 'faultline-image-'));
  try {
    for (const [path, content] of files) {
      mkdirSync(dirname(join(context, path)), { recursive: true });
      writeFileSync(join(context, path), content);
    }
    const stream = await docker.buildImage(
      { context, src: [...files.keys()] },
      {
        t: tag,
        dockerfile: 'docker/Dockerfile',
        buildargs: {
          ...proxyBuildArguments(),
          BASE: from,
          SOURCES: hash,
          INSTALL: install,
          TRACER_FLAGS: [...commonFlags, ...tracerFlags].join(' '),
          HOST: hostProgram,
          NETWORK_HELPER: networkHelperProgram,
          NODES: nodePrograms().join(' '),
        },
        forcerm: true,
      },
    );
    await withProgress('building', notify, followProgress(docker, stream));
    // For compose.yaml and manual use.
    if (install === '') await docker.getImage(tag).tag({ repo: 'faultline-node', tag: 'latest' });
  } catch (error) {
    throw new EnvironmentError(`cannot build the image on ${from}: ${(error as Error).message}`, { cause: error });
  } finally {
    rmSync(context, { recursive: true, force: true });
  }
  return tag;
}

function sources(install: string): {
  readonly files: Map<string, Buffer>;
  readonly hash: string;
  readonly tag: string;
} {
  const files = imageFiles();
  const all = createHash('sha256').update(install);
  for (const [path, content] of [...files].sort(([a], [b]) => (a < b ? -1 : 1)))
    all.update(`${path}\0`).update(content).update('\0');
  const hash = all.digest('hex').slice(0, 12);
  return { files, hash, tag: `faultline-node:${hash}` };
}
