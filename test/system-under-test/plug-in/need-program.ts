import { spawnSync } from 'node:child_process';
import type { TestContext } from 'vitest';

/** Third-party programs that tests use, each with its Debian package. `.ci/run` installs them. */
const packages = {
  curl: 'curl',
  'django-admin': 'python3-django',
  etcd: 'etcd-server',
  gunicorn: 'gunicorn',
  mariadbd: 'mariadb-server',
  'nats-server': 'nats-server',
  openssl: 'openssl',
  patroni: 'patroni',
  pg_ctlcluster: 'postgresql',
  python3: 'python3',
  'rabbitmq-server': 'rabbitmq-server',
  'redis-server': 'redis-server',
  tarantool: 'tarantool',
  webdis: 'webdis',
  '/usr/share/zookeeper/bin/zkServer.sh': 'zookeeper',
} as const;

export const has = (program: keyof typeof packages): boolean =>
  spawnSync('sh', ['-c', `command -v ${program}`]).status === 0;

/** A missing program fails the test, unless `CI` is unset: then `npm test` skips it and prints the reason. */
export const needs =
  (program: keyof typeof packages) =>
  (context: TestContext): void => {
    if (has(program)) return;
    const why = `there is no ${program} on the PATH (Debian package ${packages[program]})`;
    if (process.env.CI !== undefined) throw new Error(why);
    skip(context, why);
  };

/** Prints the reason, since the default reporter does not show why a test was skipped. */
function skip(context: TestContext, why: string): void {
  console.warn(`skipped: ${why}`);
  context.skip(why);
}
