import { realpathSync } from 'node:fs';
import { dirname } from 'node:path';
import { root } from '../support/installation.ts';
import { configPath } from './in-use.ts';

/**
 * The commit of the repository that has the config, or else the working directory. Undefined without git, before the
 * first commit, and in faultline's own clone.
 */
export async function projectCommit(directory = dirname(configPath() ?? '.')): Promise<string | undefined> {
  // Loaded on demand, because most simulations store no run.
  const { execa } = await import('execa');
  try {
    const { stdout } = await execa('git', ['rev-parse', '--show-toplevel', '--short', 'HEAD'], { cwd: directory });
    const [repository, commit] = stdout.split('\n');
    return realpathSync(repository!) === realpathSync(root) ? undefined : commit;
  } catch {
    return undefined;
  }
}
