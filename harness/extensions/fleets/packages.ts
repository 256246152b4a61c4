/**
 * Loads BullMQ and its client from the user's project. The package accepts any version of these optional peers, since
 * npm would otherwise refuse to install it in a project that has another one and never uses a queue.
 */
import { createRequire } from 'node:module';
import { UsageError } from '../../support/errors.ts';

const testedVersions = { bullmq: '6.9.0', ioredis: '6.2.0' };

export const installCommand = `npm install --save-dev --save-exact bullmq@${testedVersions.bullmq} ioredis@${testedVersions.ioredis}`;

interface Packages {
  readonly bullmq: typeof import('bullmq');
  readonly Redis: typeof import('ioredis').Redis;
}

/** Warns about untested versions. @throws UsageError if a package is missing or too old */
export async function loadPackages(notify: (line: string) => void): Promise<Packages> {
  const [bullmq, { Redis }] = await importPackages();
  // A worker returns its jobs with this method.
  if (bullmq.Job.prototype.moveToWait === undefined)
    throw new UsageError(
      `--queue: bullmq is too old: expected 5.41.0 or later, found ${versionOf('bullmq')}; run ${installCommand}`,
    );
  if (Redis === undefined)
    throw new UsageError(
      `--queue: ioredis is too old: expected ${testedVersions.ioredis}, found ${versionOf('ioredis')}; run ${installCommand}`,
    );
  for (const [name, tested] of Object.entries(testedVersions)) {
    const found = versionOf(name);
    if (found !== tested)
      notify(`warning: --queue is tested with ${name} ${tested}, found ${found}; if it fails, run ${installCommand}`);
  }
  return { bullmq, Redis };
}

async function importPackages() {
  try {
    return await Promise.all([import('bullmq'), import('ioredis')]);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ERR_MODULE_NOT_FOUND') throw error;
    throw new UsageError(`--queue needs the optional packages bullmq and ioredis: ${installCommand}`, { cause: error });
  }
}

function versionOf(name: string): string {
  try {
    return createRequire(import.meta.url)(`${name}/package.json`).version;
  } catch {
    return 'an unknown version'; // a package need not export its manifest
  }
}
