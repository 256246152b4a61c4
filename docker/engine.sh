#!/usr/bin/env bash
# usage: sudo docker/engine.sh
# Does everything that needs root before faultline can use containers on this Debian or Ubuntu host, with or without
# systemd: installs and starts a Docker engine, and lets the caller of sudo use it.
set -euo pipefail

here=$(cd "$(dirname "$0")" && pwd)
log=/var/log/dockerd.log
socket=/var/run/docker.sock

fail() {
  echo "docker/engine.sh: $1" >&2
  exit 1
}

is_root() { [ "$(id -u)" = 0 ]; }
has() { command -v "$1" >/dev/null; }
server_version() { docker version --format '{{.Server.Version}}' 2>/dev/null; }

has_package_lists=false
update_package_lists() {
  $has_package_lists || apt-get update -qq -o Acquire::Retries=3
  has_package_lists=true
}

install_packages() {
  update_package_lists
  DEBIAN_FRONTEND=noninteractive apt-get install -qq -o Acquire::Retries=3 --no-install-recommends "$@" >/dev/null
}

start_engine() {
  is_root || fail 'only root can install and start an engine: sudo docker/engine.sh'
  if ! has dockerd || ! has docker || ! has iptables; then
    update_package_lists
    # Newer releases ship the client as a separate package.
    client=$(apt-cache pkgnames | grep -x docker-cli || true)
    install_packages docker.io iptables ${client:+"$client"}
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
}

grant_access() {
  local user=$1
  if [ ! -S "$socket" ] || runuser -u "$user" -- test -w "$socket"; then return; fi
  usermod -aG docker "$user"
  # A new group applies only from the next login.
  has setfacl || install_packages acl
  setfacl -m "user:$user:rw" "$socket" || echo "log in again to use the engine"
  echo "$user is now in the group docker, whose members have the privileges of root"
}

# Without a registry, only root can build a base image. The names are those of harness/environments/engine/base-image.ts.
provide_base_image() {
  local official=node:24-bookworm-slim node tag image
  node=$(PATH="$here/../node_modules/.bin:$PATH" command -v node) || return 0
  tag=faultline-base:node$("$node" -p 'parseInt(process.versions.node)')
  for image in faultline-base "$official" "$tag"; do
    if docker image inspect "$image" >/dev/null 2>&1; then return; fi
  done
  if docker pull --quiet "$official" 2>/dev/null; then return; fi
  echo "cannot fetch $official: building $tag from this host's packages, which takes a minute"
  "$here/base.sh" "$tag" "$node"
}

server_version >/dev/null || start_engine
version=$(server_version) || fail "the engine did not respond within a minute: see $log or journalctl -u docker"
if is_root && has apt-get; then
  has debootstrap || install_packages debootstrap
  if [ "${SUDO_USER:-root}" != root ]; then
    grant_access "$SUDO_USER"
    provide_base_image
  fi
fi
echo "Docker engine $version is running"
