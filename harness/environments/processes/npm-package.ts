import { createHash, randomUUID } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { mkdir, rename, rm, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { EnvironmentError } from '../../support/errors.ts';
import { userCache } from '../../support/installation.ts';
import type { ClusterPlan, NpmPackage, UpgradePlan } from '../cluster/environment.ts';
import { fileNameOf, lockFileOf, manifestOf, packageNameOf } from './npm-locks.ts';
import { type NpmContext, type NpmSettings, npmSettings, runNpm } from './npm-settings.ts';

const exact = /^(@[a-z0-9._~-]+\/)?[a-z0-9._~-]+@\d+\.\d+\.\d+[\w.+-]*$/;

/**
 * Apply unless the user has set them. With npm's defaults, a refused connection takes 70 s to fail. A silent registry takes
 * 16 min for every `maxsockets` packages, since npm waits for all its requests.
 */
const failFast = {
  'fetch-retry-mintimeout': 500,
  'fetch-retry-maxtimeout': 2000,
  'fetch-timeout': 20_000,
  maxsockets: 100,
};

/** The user's settings choose where packages come from, but not whether and where they are installed. */
const fixedOptions = [
  '--ignore-scripts',
  '--no-audit',
  '--no-fund',
  '--no-global',
  '--no-dry-run',
  '--no-workspaces',
  '--no-package-lock-only',
  '--package-lock',
  '--omit-lockfile-registry-resolved',
  '--install-strategy=hoisted',
  '--loglevel=error',
];

export interface FetchOptions extends NpmContext {
  /** Default: the lock files of the built-in systems. */
  readonly locksDirectory?: string;
}

/**
 * Installs a package such as `name@1.2.3` into the cache if it is missing, from the registry that the user's npm is
 * configured with. Install scripts do not run.
 *
 * @throws EnvironmentError
 */
export async function npmPackage(
  spec: string,
  notify: (line: string) => void,
  options: FetchOptions = {},
): Promise<NpmPackage> {
  if (!exact.test(spec))
    throw new EnvironmentError(
      `start.npm must name a package with its exact version, such as name@1.2.3, got "${spec}"`,
    );
  try {
    const settings = await npmSettings(options);
    const lockFile = lockFileOf(spec, options.locksDirectory);
    const lock = existsSync(lockFile) ? readFileSync(lockFile, 'utf8') : undefined;
    const source = createHash('sha256').update(JSON.stringify([settings.registries, lock]));
    const home = join(userCache(), 'npm', `${fileNameOf(spec)}-${source.digest('hex').slice(0, 16)}`);
    const path = join('node_modules', packageNameOf(spec));
    if (!existsSync(join(home, path))) {
      notify(`fetching ${spec} from npm`);
      await install({ spec, lock, home, settings }, options);
    }
    return { home, path };
  } catch (error) {
    if (options.signal?.aborted)
      throw new EnvironmentError(`interrupted while fetching ${spec} from npm`, { cause: error });
    const { message, code } = error as NodeJS.ErrnoException;
    throw new EnvironmentError(`cannot fetch ${spec} from npm: ${message}${adviceFor(code ?? '')}`, { cause: error });
  }
}

interface Installation {
  readonly spec: string;
  readonly lock: string | undefined;
  readonly home: string;
  readonly settings: NpmSettings;
}

async function install({ spec, lock, home, settings }: Installation, context: NpmContext): Promise<void> {
  const staging = `${home}.${randomUUID()}.tmp`;
  await mkdir(staging, { recursive: true }).catch((error: Error) => {
    throw new Error(`cannot write to the cache (${error.message}). Set FAULTLINE_CACHE_DIR to a writable directory`, {
      cause: error,
    });
  });
  try {
    await writeFile(join(staging, 'package.json'), manifestOf(spec));
    if (lock !== undefined) await writeFile(join(staging, 'package-lock.json'), lock);
    // --prefix moves the project's and the global .npmrc. A link, unlike a copy, leaves no token if this process is killed.
    if (settings.projectFile !== undefined) await symlink(settings.projectFile, join(staging, '.npmrc'));
    const location = ['--prefix', staging, '--globalconfig', settings.globalFile];
    const limits = Object.entries(failFast).flatMap(([name, value]) =>
      settings.isSet(name) ? [] : `--${name}=${value}`,
    );
    await runNpm([lock === undefined ? 'install' : 'ci', ...location, ...fixedOptions, ...limits], context);
    // Containers mount this directory, and the URLs in npm's lock files may contain credentials.
    for (const name of ['.npmrc', 'package-lock.json', 'node_modules/.package-lock.json'])
      await rm(join(staging, name), { force: true });
    await moveIntoCache(staging, home, join('node_modules', packageNameOf(spec)));
  } finally {
    await rm(staging, { recursive: true, force: true });
  }
}

async function moveIntoCache(staging: string, home: string, path: string): Promise<void> {
  if (!existsSync(join(staging, path))) throw new Error('npm succeeded, but did not install the package');
  await rename(staging, home).catch(() => {
    // Another run may have been faster.
    if (!existsSync(join(home, path))) throw new Error(`${home} exists, but lacks the package: delete that directory`);
  });
}

function adviceFor(code: string): string {
  if (code === 'EINTEGRITY') return '. The registry served unexpected content, so nothing was installed';
  if (/^(?:ECONN|ENOTFOUND|EAI_|ENET|EHOST|ENOTCACHED|FETCH_ERROR|ERR_SOCKET|E\w*TIME)/.test(code))
    return ". The first run needs the registry: check the network, and npm's settings for registry and proxy";
  return '';
}

/** Installs the npm packages of the system and of its upgrade, if any, and adds their locations to the plan. */
export async function withPackage(
  plan: ClusterPlan,
  notify: (line: string) => void,
  signal?: AbortSignal,
): Promise<ClusterPlan> {
  const fetched = async <Version extends UpgradePlan>(version: Version): Promise<Version> => {
    const spec = await version.system.processes?.npmPackage?.();
    return spec === undefined ? version : { ...version, npmPackage: await npmPackage(spec, notify, { signal }) };
  };
  const { upgraded } = plan;
  return fetched(upgraded === undefined ? plan : { ...plan, upgraded: await fetched(upgraded) });
}
