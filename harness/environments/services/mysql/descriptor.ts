import { type DatabaseDescriptor, homebrew } from '../descriptor.ts';

export const mysql: DatabaseDescriptor = {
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
  printf '%s\\n' 'SET SESSION collation_server = @@GLOBAL.collation_server;' \\
    'CREATE DATABASE IF NOT EXISTS \`'"$database"'\`;' \\
    "CREATE USER IF NOT EXISTS faultline@'%' IDENTIFIED BY '$password';" \\
    "GRANT ALL ON *.* TO faultline@'%' WITH GRANT OPTION;" \\
    'ALTER USER IF EXISTS root@localhost ACCOUNT LOCK;' > init.sql
  mv new data
  flush
fi
rm -f data/mysql.sock data/mysql.sock.lock
exec "$server" --no-defaults "$@" --datadir="$PWD/data" --init-file="$PWD/init.sql" --socket=mysql.sock \\
  --pid-file=mysql.pid --skip-name-resolve --bind-address="$host" --port="$port"`,
  driver: () => import('./driver.ts'),
  protocol: 'mysql',
  isInDebian: true,
  containerLogin(variable) {
    const either = (name: string) => variable(`MARIADB_${name}`, `MYSQL_${name}`);
    const user = either('USER');
    const root = { user: 'root', password: either('ROOT_PASSWORD') ?? '' };
    const hasRoot = root.password || variable('MARIADB_ALLOW_EMPTY_ROOT_PASSWORD', 'MYSQL_ALLOW_EMPTY_PASSWORD');
    const account = user === undefined ? root : { user, password: either('PASSWORD') ?? '' };
    return { ...account, database: either('DATABASE') ?? '', ...(hasRoot && { admin: root }) };
  },
  clientDefaults: () => ({ MYSQL_UNIX_PORT: '/dev/null' }),
  listTables: `select concat('\`', replace(table_name, '\`', '\`\`'), '\`') as name from information_schema.tables
    where table_schema = database() and table_type = 'BASE TABLE'`,
};
