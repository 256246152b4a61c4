#!/bin/sh
# Usage: node.sh DATABASE CLIENT-REMOTE CONTROL-SOCKET OWN-ADDRESS [ADDRESS-TO-JOIN...]
set -e
database=$1 remote=$2 control=$3 address=$4
shift 4
if [ ! -e "$database" ]; then
  rm -f "$database.new"
  if [ $# = 0 ]; then
    ovsdb-tool create-cluster "$database.new" test.ovsschema "$address"
  else
    ovsdb-tool join-cluster "$database.new" test "$address" "$@"
  fi
  mv "$database.new" "$database"
  sync "$(dirname "$database")"
fi
exec ovsdb-server --remote="$remote" --unixctl="$control" "$database"
