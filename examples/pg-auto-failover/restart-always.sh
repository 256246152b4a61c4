#!/bin/sh
# Restarts a command whenever it exits, as the systemd unit of pg_auto_failover does.
# A database node depends on that, because it exits if it starts while the monitor is down.
trap 'kill $child; wait; exit 0' TERM
while :; do
  "$@" &
  child=$!
  wait $child
  sleep 0.1
done
