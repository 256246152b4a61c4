#!/usr/bin/env bash
# usage: docker/base.sh [TAG] [NODE]
# Builds a base image (default: faultline-base) from this host's Debian or Ubuntu mirror and a Node binary
# (default: the one in node_modules), for hosts that cannot reach an image registry.
set -euo pipefail
tag=${1:-faultline-base}
here=$(cd "$(dirname "$0")/.." && pwd)

fail() {
  echo "docker/base.sh: $1" >&2
  exit 1
}

[ "$(id -u)" = 0 ] || fail "only root can build a base image: sudo docker/base.sh"
command -v debootstrap >/dev/null || fail 'debootstrap is missing: sudo apt-get install debootstrap'
node=$(readlink -f "${2:-$here/node_modules/.bin/node}") && [ -x "$node" ] || fail 'Node is missing in node_modules: npm ci'
docker version >/dev/null 2>&1 || fail 'cannot reach a Docker engine: sudo docker/engine.sh'

suite=$(. /etc/os-release && echo "${VERSION_CODENAME:-}")
sources() { apt-get indextargets --format "$1" 'Identifier: Packages' "Release: $suite"; }
# shellcheck disable=SC2016 # a field of apt
mirror=$(sources '$(REPO_URI)' | head -n 1)
[ -n "$mirror" ] || fail "apt has no source for '$suite', the release of this host: add one to /etc/apt/sources.list.d"
# shellcheck disable=SC2016 # a field of apt
components=$(sources '$(COMPONENT)' | sort -u | paste -sd,)

scratch=$(mktemp -d)
trap 'rm -rf --one-file-system "$scratch"' EXIT
# Without this trap, bash would exit on a signal and leave debootstrap running. With it, bash waits first.
trap 'exit 1' HUP INT TERM
root=$scratch/root

debootstrap --variant=minbase --components="$components" --include=iptables,iproute2,libfaketime,libstdc++6,strace \
  "$suite" "$root" "$mirror" >"$scratch/log" 2>&1 || {
  tail -n 5 "$scratch/log" >&2
  fail "debootstrap could not install '$suite' from this host's mirror"
}
install "$node" "$root/usr/local/bin/node"
# Debug symbols make up a seventh of the binary.
if command -v strip >/dev/null; then strip "$root/usr/local/bin/node"; fi

# Remove files that nodes never read. Keep the dpkg database, which the Dockerfile queries.
rm -rf "$root"/usr/share/{doc,info,locale,man,zoneinfo} "$root"/var/{cache,lib}/apt/* "$root"/var/log/*

tar -C "$root" -c . | docker import --change 'LABEL faultline=base' - "$tag" >/dev/null
echo "$tag: $suite with Node $("$node" -p process.versions.node), $(docker image inspect -f '{{.Size}}' "$tag" | numfmt --to=si)B"
