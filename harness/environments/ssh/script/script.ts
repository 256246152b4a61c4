/**
 * The POSIX shell script that runs on each host. Its text is fixed: values arrive as lines on stdin, and are never
 * evaluated.
 *
 * A request is a line with a count, followed by that many lines: an operation and its arguments. The reply is the
 * operation's output, followed by a line `@faultline STATUS`. Every request is a heartbeat.
 *
 * A worker process serves requests. Its parent never uses the connection, so it cannot block on it. The parent undoes
 * all faults when the worker exits, on a signal, or after 30 s without a heartbeat.
 */
import { attributeFunctions } from './attributes.ts';
import { clockFunctions } from './clock.ts';
import { networkFunctions } from './network.ts';
import { nodeFunctions } from './node.ts';
import { processFunctions } from './process.ts';
import { sh } from './sh.ts';
import { supervisorFunctions } from './supervisor.ts';
import { unitFunctions } from './unit.ts';
import { watchdogFunctions } from './watchdog.ts';

/** Replies with `SSH_CONNECTION`, which sudo would remove, and whether sudo is needed. It then waits for the script. */
export const login = sh`if [ "$(id -u)" = 0 ]; then printf '\n%s root\n@faultline 0\n' "$SSH_CONNECTION"; else printf '\n%s sudo\n@faultline 0\n' "$SSH_CONNECTION"; exec sudo -n sh; fi
`;

const common = sh`
newline_mark=$(printf '\001')
fail() { printf '%s\n' "$1" >&2; exit 1; }
warn() { printf '%s\n' "$1" >&2; }
has() { command -v "$1" >/dev/null; }
save() { printf '%s\n' "$2" >"$dir/$1"; }
saved() { value=; { IFS= read -r value <"$dir/$1"; } 2>/dev/null; printf '%s\n' "$value"; }
seconds() { IFS=. read -r up _ </proc/uptime; echo "$up"; }
load() { { IFS= read -r kind <"$dir/kind" && IFS= read -r name <"$dir/name"; } 2>/dev/null; }

# Undoes every fault, even if one step fails, and prints what it found.
do_heal() {
  load
  result=0
  for step in firewall:remove_rules shaped:unshape epoch:reset_clock paused:do_resume watchdogs:restore_watchdogs killed:do_start; do
    [ -e "$dir/\${step%:*}" ] || continue
    if ("\${step#*:}" >/dev/null); then echo "\${step%:*}"; else result=1; fi
  done
  return $result
}
# Also forgets the settings of an earlier run.
do_recover() { do_heal && find "$dir" -type f ! -name heartbeat -exec rm -f {} +; }

serve() {
  printf '\n@faultline 0\n'
  while read -r count; do
    set --
    while [ $# -lt "$count" ]; do IFS= read -r line || return; set -- "$@" "$line"; done
    # Without the parent, nothing would undo a fault.
    kill -0 $$ 2>/dev/null || return
    seconds >"$dir/heartbeat"
    (load; operation=$1; shift; "do_$operation" "$@") </dev/null 2>&1
    printf '\n@faultline %s\n' $?
  done
}

main() {
  for program in awk base64 flock ip setpriv setsid; do has "$program" || fail "$program is not installed"; done
  umask 077
  cd / || exit
  for attempt in 1 2 3; do
    mkdir -p "$dir" && exec 9<"$dir" || exit
    flock -w 3 9 || fail 'another faultline run is using this host'
    # The previous holder removes the directory before it releases the lock.
    [ "$dir" -ef /proc/self/fd/9 ] && break
    [ "$attempt" != 3 ] || fail "cannot lock $dir"
  done
  ending=
  trap 'ending=yes' HUP INT TERM PIPE USR1
  last=$(seconds)
  exec 3<&0
  { (serve); kill -USR1 $$; } <&3 3<&- 9<&- &
  worker=$!
  exec 3<&- </dev/null >/dev/null 2>&1
  rm -f "$dir/heartbeat"
  while [ -z "$ending" ] && kill -0 "$worker" && [ $(($(seconds) - last)) -lt 30 ]; do
    sleep 1 9<&- &
    wait $! || kill $!
    heartbeat=$(saved heartbeat)
    # The shell reads byte by byte, so it gets only the first digits if the worker rewrites the file meanwhile.
    [ "\${heartbeat:-0}" -le "$last" ] || last=$heartbeat
  done
  # An operation in progress must not inject its fault after the heal.
  : >"$dir/worker"
  stop_tree "$worker" "$dir/worker"
  signal_listed KILL "$dir/worker"
  do_heal || do_heal || exit 3
  rm -r "$dir"
}
`;

/** Expects the variables `dir`, for its state, and `units`, for systemd's runtime settings. */
export const functions = [
  common,
  nodeFunctions,
  processFunctions,
  attributeFunctions,
  supervisorFunctions,
  unitFunctions,
  watchdogFunctions,
  networkFunctions,
  clockFunctions,
].join('');

/** Only root can write to /run, and a reboot empties it, as it ends the faults. */
export const script =
  functions +
  sh`
export LC_ALL=C PATH="$PATH:/usr/local/sbin:/usr/sbin:/sbin"
dir=/run/faultline units=/run/systemd/system
main; exit
`;
