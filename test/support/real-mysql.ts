import { spawnSync } from 'node:child_process';
import { delimiter, join } from 'node:path';
import type { TestContext } from 'vitest';

/** MariaDB also installs a `mysqld`, and comes first on the PATH. */
const directory = process.env.PATH!.split(delimiter).find((one) => {
  const { status, stdout } = spawnSync(join(one, 'mysqld'), ['--version']);
  return status === 0 && !stdout.includes('MariaDB');
});

/** A PATH on which `service: mysql` is MySQL, not MariaDB. Without MySQL, skips the test, or fails it if `CI` is set. */
export function realMysqlPath(context: Pick<TestContext, 'skip'>): string {
  if (directory !== undefined) return directory + delimiter + process.env.PATH;
  const why =
    'there is no MySQL on the PATH: run micromamba create -p DIR -c conda-forge mysql-server, and append DIR/bin';
  if (process.env.CI !== undefined) throw new Error(why);
  console.warn(`skipped: ${why}`);
  return context.skip(why);
}
