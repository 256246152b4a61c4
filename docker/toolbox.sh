#!/bin/sh
# Runs in the node image. Fills the volume at /.faultline with faultline's code, the tracer, and the programs that they
# call. Each program starts through the volume's own dynamic loader, so it needs nothing from the image that mounts it.
set -eu
box=/.faultline
exec 9>"$box/lock"
flock 9
[ ! -e "$box/complete" ] || exit 0

mkdir -p "$box/bin" "$box/lib" "$box/libexec"
cp -rL /usr/lib/*/xtables /usr/local/lib/faultline/. "$box"
cp -rT /faultline "$box/code"
for name in node sh env cp date du mkfifo setpriv tar \
  iptables-nft-save iptables-nft-restore iptables-legacy-save iptables-legacy-restore; do
  cp -L "$(command -v "$name")" "$box/libexec/$name"
  printf '#!%s/ld.so %s/libexec/sh\nexec %s/ld.so %s/libexec/%s "$@"\n' "$box" "$box" "$box" "$box" "$name" \
    >"$box/bin/$name"
  chmod 755 "$box/bin/$name"
done
ldd "$box"/libexec/* | awk '$2 == "=>" { print $3 }' | sort -u | xargs cp -L -t "$box/lib"
cp -L "$(ldd /bin/sh | awk '$1 ~ /^\// { print $1 }')" "$box/ld.so"
chmod -R a+rX "$box"
touch "$box/complete"
