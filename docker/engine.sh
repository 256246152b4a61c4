#!/usr/bin/env bash
# usage: docker/engine.sh
# Ensures that a Docker engine is running on this Debian or Ubuntu host, with or without systemd. Installs and
# starts it if necessary.
set -euo pipefail

log=/var/log/dockerd.log

fail() {
  echo "docker/engine.sh: $1" >&2
  exit 1
}

server_version() { docker version --format '{{.Server.Version}}' 2>/dev/null; }

if ! server_version >/dev/null; then
  [ "$(id -u)" = 0 ] || fail 'only root can install and start an engine: sudo docker/engine.sh'
  if ! command -v dockerd >/dev/null || ! command -v docker >/dev/null || ! command -v iptables >/dev/null; then
    apt-get update -qq -o Acquire::Retries=3
    # Newer releases ship the client as a separate package.
    client=$(apt-cache pkgnames | grep -x docker-cli || true)
    # shellcheck disable=SC2086 # without that package, there must be no argument
    apt-get install -qq -o Acquire::Retries=3 --no-install-recommends docker.io iptables $client >/dev/null
  fi
  if [ -d /run/systemd/system ]; then
    systemctl start docker || fail 'the engine failed to start: see journalctl -u docker'
  else
    # Bypass the init script, which fails if it cannot raise ulimits, as is common in containers.
    setsid dockerd >>"$log" 2>&1 </dev/null &
  fi
  for _ in $(seq 60); do
    if server_version >/dev/null; then break; fi
    sleep 1
  done
fi
version=$(server_version) || fail "the engine did not respond within a minute: see $log or journalctl -u docker"
echo "Docker engine $version is running"
