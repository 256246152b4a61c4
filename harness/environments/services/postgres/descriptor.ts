import { type DatabaseDescriptor, homebrew } from '../descriptor.ts';
import { RowSecurity } from './row-security.ts';

const initialize = `printf '%s\\n' "$password" > password
LC_ALL=C TZ=UTC "\${server%/*}/initdb" -D new -U faultline_admin --pwfile password -A scram-sha-256 -E UTF8 --no-locale --no-sync > /dev/null
rm password`;

export const postgres: DatabaseDescriptor = {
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
  [ -z "$template" ] || tar -xf "$template" || rm -rf new
  if [ ! -d new ]; then
    ${initialize}
  fi
  echo 'host all all all scram-sha-256' >> new/pg_hba.conf
  printf '%s\\n' 'shared_buffers = 32MB' 'dynamic_shared_memory_type = mmap' >> new/postgresql.conf
  own="CREATE DATABASE \\"$database\\" OWNER faultline"
  [ "$database" != postgres ] || own='ALTER DATABASE postgres OWNER TO faultline'
  printf '%s\\n' "CREATE ROLE faultline LOGIN SUPERUSER CREATEDB CREATEROLE REPLICATION PASSWORD '$password'" \\
    "$own" \${template:+"ALTER ROLE faultline_admin PASSWORD '$password'"} |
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
  initialize,
  driver: () => import('./driver.ts'),
  protocol: 'postgres',
  isInDebian: true,
  containerLogin(variable) {
    const user = variable('POSTGRES_USER') ?? 'postgres';
    return { user, password: variable('POSTGRES_PASSWORD') ?? '', database: variable('POSTGRES_DB') ?? user };
  },
  clientDefaults: (port) => ({ PGHOST: '127.0.0.1', PGPORT: String(port) }),
  listTables: `select format('%I.%I', schemaname, tablename) as name from pg_tables
    where schemaname not in ('pg_catalog', 'information_schema')`,
  createRowSecurity: () => new RowSecurity(postgres),
};
