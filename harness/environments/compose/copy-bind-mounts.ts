/**
 * Replaces the writable bind mounts of a project's copy with copies in a volume. A container makes them, because the
 * files may belong to any user, and be on the engine's host. The volume mirrors absolute paths, so mounts that overlap
 * still do.
 */
import { statSync } from 'node:fs';
import { basename, dirname, isAbsolute, join } from 'node:path';
import type Docker from 'dockerode';
import {
  boundDirectory,
  type Config,
  escaped,
  type Mount,
  parseMount,
  unescaped,
} from '../../config/compose-config.ts';
import { composeLabels } from '../../config/compose-services.ts';
import { type ShareList, sharesPath, sharesResource } from '../../config/compose-sharing.ts';
import { EnvironmentError } from '../../support/errors.ts';
import { isWithin, realPath } from '../../support/paths.ts';
import { oneLine } from '../../support/terminal.ts';
import { configuredDockerHost, isRemoteHost } from '../engine/context.ts';
import { ensureImage } from '../engine/image.ts';
import { labelsOf } from '../engine/labels.ts';
import { removeContainer } from '../engine/remove-resources.ts';
import { mapValues, writableSources } from './copy-resources.ts';

interface CopyOptions {
  readonly engine: Docker;
  readonly project: string;
  readonly cluster: string;
  readonly share: ShareList;
  readonly store: string;
  readonly signal: AbortSignal;
  notify(line: string): void;
}

export async function withCopiedBindMounts(config: Config, options: CopyOptions): Promise<Config> {
  const { engine, project, share } = options;
  const isRemote = isRemoteHost(configuredDockerHost() ?? '/');
  // The engine would follow a copied link back to the original.
  const resolved = (path: string): string => (isRemote ? unescaped(path) : withoutLinks(unescaped(path)));
  const isPrivate = (path: string | undefined): path is string =>
    path !== undefined && isAbsolute(path) && !sharesPath(share, unescaped(path));
  const boundBy = (key: string): string | undefined =>
    sharesResource(share, config, 'volumes', key) ? undefined : boundDirectory(config.volumes?.[key]);
  const written = writableSources(config).map((source) => boundBy(source) ?? source);
  const paths = [...new Set(written.filter(isPrivate).map(resolved))];
  const roots = paths.filter((path) => !paths.some((other) => other !== path && isWithin(path, other)));
  if (roots.length === 0) return config;

  const volume = `${project}-bind-mounts`;
  await engine.createVolume({ Name: volume, Labels: { [composeLabels.project]: project } });
  const { Mountpoint } = await engine.getVolume(volume).inspect();
  // The engine creates a missing directory, now in the volume.
  const existing = roots.filter((path) => isRemote || !isMissing(path));
  if (existing.length > 0) await copyInto(volume, existing, options);

  const copyOf = (path: string | undefined): string | undefined =>
    isPrivate(path) && roots.some((root) => isWithin(resolved(path), root))
      ? escaped(join(Mountpoint, resolved(path)))
      : undefined;
  const redirected = (mount: Mount): Mount => {
    const { source = '' } = parseMount(mount);
    const copy = copyOf(source);
    if (copy === undefined) return mount;
    return typeof mount === 'string' ? copy + mount.slice(source.length) : { ...mount, source: copy };
  };
  return {
    ...config,
    services: mapValues(config.services, (service) => ({
      ...service,
      ...(service.volumes && { volumes: service.volumes.map(redirected) }),
    })),
    volumes: mapValues(config.volumes ?? {}, (one, key) => {
      const device = copyOf(boundBy(key));
      return device === undefined ? one : { driver_opts: { ...one?.driver_opts, device } };
    }),
  };
}

const withoutLinks = (path: string): string => realPath(path) ?? join(withoutLinks(dirname(path)), basename(path));

/** A path that this user may not search can still exist. */
function isMissing(path: string): boolean {
  try {
    return statSync(path, { throwIfNoEntry: false }) === undefined;
  } catch {
    return false;
  }
}

/** The arguments are for the reading tar, which exits with 1 if a file changes meanwhile, as under a running project. */
const copyScript = `
{ tar -c -C /from "$@" . || [ $? = 1 ] || : >/tmp/failed; } |
  tar -xp -C /copy && [ ! -e /tmp/failed ]`;

async function copyInto(volume: string, paths: readonly string[], options: CopyOptions): Promise<void> {
  const { engine, cluster, store, signal, notify } = options;
  const listed = paths.join(', ');
  notify(`copying ${listed} for this run; a mount with ':ro' needs no copy`);
  // Otherwise each run of a campaign would copy all earlier ones.
  const storedRuns = `.${withoutLinks(store).replaceAll(/[\\*?[]/g, '\\$&')}/*/????????T??????.???Z*`;
  const container = await engine.createContainer({
    Image: await ensureImage(engine, notify),
    User: 'root',
    Entrypoint: ['sh', '-c', copyScript, 'sh', '--numeric-owner', '--sparse', `--exclude=${storedRuns}`],
    Tty: true,
    Labels: labelsOf(cluster),
    HostConfig: {
      NetworkMode: 'none',
      // SELinux would otherwise require relabeling the user's files.
      SecurityOpt: ['label=disable'],
      Mounts: [
        { Type: 'volume', Source: volume, Target: '/copy' },
        ...paths.map((path) => ({ Type: 'bind' as const, Source: path, Target: `/from${path}`, ReadOnly: true })),
      ],
    },
  });
  try {
    await container.start();
    const { StatusCode } = await container.wait({ abortSignal: signal });
    if (StatusCode === 0) return;
    const output = oneLine(String(await container.logs({ stdout: true, tail: 3 })));
    throw new EnvironmentError(`cannot copy ${listed}: ${output}. Mount it with ':ro', or add it to compose.share`);
  } catch (error) {
    throw signal.aborted ? new EnvironmentError('interrupted while the nodes were starting') : error;
  } finally {
    await removeContainer(container);
  }
}
