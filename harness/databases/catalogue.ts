import type { ServiceKind } from '../../system-under-test/contract/service.ts';
import type { Server } from './drivers/server.ts';

const homebrew = (formula: string): string[] =>
  ['/opt/homebrew', '/usr/local', '/home/linuxbrew/.linuxbrew'].map((prefix) => `${prefix}/opt/${formula}*/bin`);

const postgres: Server = {
  title: 'PostgreSQL',
  programs: ['postgres'],
  directories: [
    ...['/usr/lib/postgresql/*/bin', '/usr/pgsql-*/bin', ...homebrew('postgresql')],
    '/Applications/Postgres.app/Contents/Versions/*/bin',
  ],
  packages: { apt: 'postgresql', dnf: 'postgresql-server postgresql-contrib', brew: 'postgresql@17' },
  image: 'postgres:17',
  probe: 'SELECT 1',
  osUser: 'postgres',
  login: { user: 'faultline', database: 'faultline' },
  admin: 'faultline_admin',
  setting: (key, value) => `--${key}=${value}`,
  // A killed server would leak shared memory. So dynamic segments are files, and the one System V segment, whose id is
  // on line 7 of postmaster.pid, is marked for removal when its last process exits. The subshell is detached because
  // the server takes the failure of any child for a crash. Without a valid locale, it refuses to start on macOS.
  script: `
export LC_ALL=C
if [ ! -d data ]; then
  rm -rf new
  printf '%s\\n' "$password" > password
  TZ=UTC "\${server%/*}/initdb" -D new -U faultline_admin --pwfile password -A scram-sha-256 -E UTF8 --no-locale --no-sync > /dev/null
  rm password
  echo 'host all all all scram-sha-256' >> new/pg_hba.conf
  printf '%s\\n' 'shared_buffers = 32MB' 'dynamic_shared_memory_type = mmap' >> new/postgresql.conf
  printf '%s\\n' "CREATE ROLE faultline LOGIN SUPERUSER CREATEDB CREATEROLE REPLICATION PASSWORD '$password'" \\
    'CREATE DATABASE faultline OWNER faultline' |
    "$server" --single -D new -F -c exit_on_error=on -c log_checkpoints=off postgres > /dev/null
  mv new data
  flush
fi
rm -f data/postmaster.pid
[ -n "\${FAULTLINE_LOCKSTEP-}" ] || ( (
  until segment=$(sed -n '7s/.* //p' data/postmaster.pid) && [ -n "$segment" ]; do kill -0 $$; sleep 0.05; done
  [ "$(uname)" != Linux ] || ipcrm -m "$segment"
) > /dev/null 2>&1 & )
exec "$server" -D "$PWD/data" "$@" -h "$host" -p "$port" -k ''`,
  driver: () => import('./postgres/driver.ts'),
};

const mysql: Server = {
  title: 'MySQL or MariaDB',
  programs: ['mysqld', 'mariadbd'],
  directories: ['/usr/sbin', '/usr/libexec', ...homebrew('mysql'), ...homebrew('mariadb'), '/usr/local/mysql/bin'],
  packages: { apt: 'mariadb-server', dnf: 'mariadb-server', brew: 'mysql' },
  image: 'mysql:8.4',
  probe: 'SELECT 1',
  osUser: 'mysql',
  login: { user: 'faultline', database: 'faultline' },
  setting: (key, value) => `--${key}=${value}`,
  // The socket's path is relative to the data directory, because an absolute one may be too long. A starting
  // server deletes the temporary tables in its temporary directory, also those of another server. MySQL runs the init
  // file in a session with the collation that it was built with.
  script: `
set -- --innodb-buffer-pool-size=64M --character-set-server=utf8mb4 --default-time-zone=+00:00 --tmpdir="$PWD" "$@"
case $("$server" --version) in
  *MariaDB*) mariadb=true; set -- --innodb-log-file-size=16M "$@" ;;
  *) mariadb=false; set -- --loose-mysqlx=OFF "$@" ;;
esac
if [ ! -d data ]; then
  rm -rf new
  if $mariadb; then
    base=\${server%/*/*}
    PATH=$base/bin:$base/scripts:$PATH
    install=$(command -v mariadb-install-db || command -v mysql_install_db) ||
      { echo "error: expected mariadb-install-db in $base/bin"; exit 1; }
    TMPDIR=$PWD "$install" --no-defaults --datadir=./new --auth-root-authentication-method=socket --skip-test-db \\
      --skip-name-resolve --innodb-log-file-size=16M --innodb-flush-log-at-trx-commit=0 > install.log 2>&1
  else
    "$server" --no-defaults "$@" --initialize-insecure --datadir="$PWD/new" > install.log 2>&1
  fi || { cat install.log; exit 1; }
  printf '%s\\n' 'SET SESSION collation_server = @@GLOBAL.collation_server;' 'CREATE DATABASE IF NOT EXISTS faultline;' \\
    "CREATE USER IF NOT EXISTS faultline@'%' IDENTIFIED BY '$password';" \\
    "GRANT ALL ON *.* TO faultline@'%' WITH GRANT OPTION;" \\
    'ALTER USER IF EXISTS root@localhost ACCOUNT LOCK;' > init.sql
  mv new data
  flush
fi
rm -f data/mysql.sock data/mysql.sock.lock
exec "$server" --no-defaults "$@" --datadir="$PWD/data" --init-file="$PWD/init.sql" --socket=mysql.sock \\
  --pid-file=mysql.pid --skip-name-resolve --bind-address="$host" --port="$port"`,
  driver: () => import('./mysql/driver.ts'),
};

const redis: Server = {
  title: 'Redis',
  programs: ['redis-server'],
  directories: homebrew('redis'),
  packages: { apt: 'redis-server', dnf: 'redis', brew: 'redis' },
  image: 'redis:7',
  probe: 'DBSIZE',
  osUser: 'redis',
  login: { user: 'default', database: '0' },
  setting: (key, value) => `${key} ${value === '' ? '""' : value}`,
  script: `
printf '%s\\n' 'appendonly yes' 'appendfsync always' 'save ""' "$@" "bind $host" "port $port" \\
  "requirepass $password" > server.conf
exec "$server" ./server.conf`,
  driver: () => import('./redis/driver.ts'),
};

const valkey: Server = {
  ...redis,
  title: 'Valkey',
  programs: ['valkey-server'],
  directories: homebrew('valkey'),
  packages: { apt: 'valkey-server', dnf: 'valkey', brew: 'valkey' },
  image: 'valkey/valkey:8',
  osUser: 'valkey',
};

export const servers: Readonly<Record<ServiceKind, Server>> = { postgres, mysql, redis, valkey };
