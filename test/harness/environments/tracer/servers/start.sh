#!/bin/sh
# Usage: start.sh LANGUAGE [HOST PORT DIRECTORY BUG]. Builds the server on first use. With only a language, it then exits.
set -eu
cd "$(dirname "$0")"
language=$1
shift
# A run has its own TMPDIR.
cache=/tmp/faultline-log-servers-$(id -u)
built=$cache/$language-$(cat server.go Server.java | cksum | cut -d' ' -f1)
mkdir -p "$cache"
[ -O "$cache" ] || { echo "$cache belongs to another user" >&2; exit 1; }

if [ ! -d "$built" ]; then
  mkdir "$built.$$"
  case $language in
    go) CGO_ENABLED=0 GOCACHE=$cache/go go build -o "$built.$$/server" server.go ;;
    java) javac -XDstringConcat=inline -d "$built.$$" Server.java ;;
  esac
  # Another run may have finished its build first.
  mv -T "$built.$$" "$built" || rm -r "$built.$$"
fi

[ $# -gt 0 ] || exit 0
case $language in
  go) exec "$built/server" "$@" ;;
  java) exec java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Dsun.net.httpserver.nodelay=true -cp "$built" Server "$@" ;;
  python) exec python3 -BS server.py "$@" ;;
esac
