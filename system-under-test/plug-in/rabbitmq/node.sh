#!/bin/sh
# usage: node.sh HOST HTTP-PORT PEER-PORT DIRECTORY NAME NAME=HOST:PORT...     one RabbitMQ with its management API
# Erlang nodes find each other through epmd, a daemon shared by the whole host. The module below replaces its client, so that
# every node has the address that is given here. RabbitMQ calls it by name, so -epmd_module is not enough.
host=$1 http=$2 peer=$3 directory=$4 name=$5
shift 5
secret=${FAULTLINE_SECRET:?set it to secrets.run in start.environment}
# Debian's wrapper in sbin switches the user, so bypass it. Any other version on the PATH is used as is.
case $(command -v rabbitmq-server) in '' | /usr/sbin/* | /sbin/*) PATH=/usr/lib/rabbitmq/bin:$PATH ;; esac
command -v rabbitmq-server >/dev/null && command -v erlc >/dev/null || {
  echo "rabbitmq-server and erlc must be on the PATH; on Debian: sudo apt-get install rabbitmq-server" >&2
  exit 1
}
cd "$directory" || exit 1
if [ ! -f erl_epmd.beam ]; then
  cat >erl_epmd.erl <<'ERL'
-module(erl_epmd).
-export([start_link/0, register_node/2, register_node/3, port_please/2, port_please/3, address_please/3,
         listen_port_please/2, names/0, names/1]).

start_link() -> ignore.
register_node(Name, Port) -> register_node(Name, Port, inet).
register_node(_, _, _) -> {ok, erlang:system_time(second) rem 16#7fffffff + 4}.
names() -> {ok, []}.
names(_) -> {ok, []}.

%% RabbitMQ starts short-lived nodes of its own to look for others.
listen_port_please(Name, _) ->
    case text(Name) =:= os:getenv("NODE") of
        true -> {ok, list_to_integer(os:getenv("PEER_PORT"))};
        false -> {ok, 0}
    end.

port_please(Name, Host) -> port_please(Name, Host, infinity).
port_please(Name, _, _) ->
    case address(Name) of
        {_, Port} -> {port, Port, 5};
        none -> noport
    end.

address_please(Name, _, _) ->
    case address(Name) of
        {Host, Port} -> {ok, Host, Port, 5};
        none -> {error, nxdomain}
    end.

address(Name) ->
    Known = [string:split(Peer, "=") || Peer <- string:lexemes(os:getenv("PEERS"), " ")],
    case [Address || [One, Address] <- Known, One =:= text(Name)] of
        [Address | _] ->
            [Host, Port] = string:split(Address, ":"),
            {ok, Ip} = inet:getaddr(Host, inet),
            {Ip, list_to_integer(Port)};
        [] -> none
    end.

text(Name) -> lists:flatten(io_lib:format("~s", [Name])).
ERL
  erlc erl_epmd.erl || exit 1
  echo "$secret" >.erlang.cookie
  chmod 400 .erlang.cookie
  echo '[rabbitmq_management].' >enabled_plugins
  {
    echo "listeners.tcp = none
loopback_users = none
default_user = faultline
default_pass = $secret
management.tcp.ip = $host
management.tcp.port = $http
net_ticktime = 4
# For Mnesia. RabbitMQ 4.3 has only Khepri, which needs a majority anyway, and accepts this key without effect.
cluster_partition_handling = pause_minority
cluster_formation.peer_discovery_backend = classic_config
cluster_formation.target_cluster_size_hint = $#"
    number=0
    for node in "$@"; do
      number=$((number + 1))
      echo "cluster_formation.classic_config.nodes.$number = ${node%%=*}@localhost.localdomain"
    done
  } >rabbitmq.conf
fi
interface=$(echo "$host" | tr . ,)
export HOME="$directory" NODE="$name" PEERS="$*" PEER_PORT="$peer" \
  ERL_FLAGS="-start_epmd false -pa $directory +S 1:1 +sbwt none -kernel inet_dist_use_interface {$interface}" \
  RABBITMQ_USE_LONGNAME=true RABBITMQ_NODENAME="$name@localhost.localdomain" RABBITMQ_DIST_PORT="$peer" \
  RABBITMQ_MNESIA_BASE="$directory/data" RABBITMQ_LOG_BASE="$directory" RABBITMQ_LOGS=- RABBITMQ_PID_FILE="$directory/pid" \
  RABBITMQ_CONFIG_FILE="$directory/rabbitmq.conf" RABBITMQ_ENABLED_PLUGINS_FILE="$directory/enabled_plugins"
exec rabbitmq-server
