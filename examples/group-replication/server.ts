import type { Launch, LaunchResources, StartCommand } from 'faultline';

// A member that leaves the group shuts down, and starts again as under systemd. Any other exit is a crash.
const script = `[ -d "$2" ] || mysqld --no-defaults --initialize-insecure --datadir="$2" --init-file="$1/init.sql" || exit
trap 'kill $server; wait; exit 0' TERM
while :; do
  mysqld --defaults-file="$1/my.cnf" --datadir="$2" &
  server=$!
  wait $server || exit
done`;

// The application has no administrative privileges, so offline mode locks it out.
const init = `
CREATE DATABASE test;
CREATE TABLE test.items (name VARBINARY(200) PRIMARY KEY, value JSON NOT NULL);
CREATE USER app, operator;
CREATE USER recovery IDENTIFIED BY 'recovery';
GRANT SELECT, INSERT, UPDATE ON test.* TO app;
GRANT SELECT ON performance_schema.* TO app;
GRANT ALL ON *.* TO operator;
GRANT REPLICATION SLAVE, CONNECTION_ADMIN, GROUP_REPLICATION_STREAM ON *.* TO recovery;
`;

export function start(launch: Launch & LaunchResources): StartCommand {
  const { node, host, port, address, nodes, directory, configDirectory, options } = launch;
  const settings = `[mysqld]
server_id = ${node.slice(1)}
bind_address = ${host}
report_host = ${host}
port = ${port}
socket = mysql.sock
mysqlx = OFF
skip_name_resolve = ON
log_bin = binlog
relay_log = relay
gtid_mode = ON
enforce_gtid_consistency = ON

transaction_isolation = SERIALIZABLE
innodb_flush_log_at_trx_commit = 1
innodb_flush_method = ${options['flush-method']}
sync_binlog = 1
sync_relay_log = 1

# A server outside the group ignores the consistency level, so it must not serve clients.
offline_mode = ON
super_read_only = ON

innodb_buffer_pool_size = 32M
innodb_log_buffer_size = 4M
performance_schema_digests_size = 0
group_replication_message_cache_size = 128M

plugin_load_add = group_replication.so
group_replication_group_name = 6f1c2a9e-52d4-4b7a-9c35-0e8d7b41a6f3
group_replication_start_on_boot = OFF
# Without a restart, an expelled member often cannot rejoin.
group_replication_autorejoin_tries = 0
group_replication_exit_state_action = ABORT_SERVER
# The XCom stack would listen on every interface.
group_replication_communication_stack = MYSQL
group_replication_local_address = ${address}
group_replication_group_seeds = ${nodes.map((member) => member.address).join(',')}
group_replication_ssl_mode = REQUIRED
group_replication_recovery_use_ssl = ON
`;
  return {
    command: ['sh', '-c', script, 'sh', configDirectory, `${directory}/data`],
    files: { 'my.cnf': settings, 'init.sql': init },
  };
}
