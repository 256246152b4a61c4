import { sh } from './sh.ts';

/**
 * Faults on the node's program. Each kind (process, unit, container) has the same functions. `KIND_state` prints the
 * state and an id of the incarnation. A marker file is written before each fault, so that `do_heal` can undo it.
 */
export const nodeFunctions = sh`
# Prints PID PARENT STATE START NAME for each live process; see proc_pid_stat(5).
process_table() {
  grep -asH '' /proc/[0-9]*/stat | awk '{
    split($0, path, "/"); rest = $0; sub(/^.*\) /, "", rest); split(rest, field, " ")
    name = substr($0, index($0, "(") + 1); name = substr(name, 1, length(name) - length(rest) - 2)
    if (field[20] != "" && field[1] != "Z") print path[3], field[2], field[1], field[20], name
  }'
}
# Prints PID START NAME for a process and its descendants.
process_tree() {
  process_table | awk -v root="$1" '{ parent[$1] = $2; line[$1] = $1 " " $4 " " $5 }
    END { for (pid in parent) for (up = pid; up in parent; up = parent[up]) if (up == root) { print line[pid]; break } }' | sort -n
}
pid_state() {
  { read -r stat <"/proc/$1/stat"; } 2>/dev/null || { echo gone; return; }
  set -- "$1" \${stat##*) }
  case $2 in Z | X) echo gone ;; T) echo "stopped $1:\${21}" ;; *) echo "running $1:\${21}" ;; esac
}
# Signals the processes that process_tree listed in a file, unless their ids have been reused.
signal_listed() {
  while read -r pid started _; do
    case $(pid_state "$pid") in *" $pid:$started") kill "-$1" "$pid" 2>/dev/null ;; esac
  done <"$2"
  return 0
}
# Rescans until the tree is stable, to catch children forked during the scan.
stop_tree() {
  previous=
  while tree=$(process_tree "$1"); [ "$tree" != "$previous" ]; do
    printf '%s\n' "$tree" >>"$2"
    signal_listed STOP "$2"
    previous=$tree
  done
}
require_harmless() {
  [ "$1" -gt 1 ] && [ -n "$(tr -d '\0' <"/proc/$1/cmdline")" ] &&
    process_tree "$1" | awk -v own=$$ '$1 == own || $3 ~ /^(sshd|dropbear)/ { exit 1 }' ||
    fail "refusing to harm $kind '$name': it is process 1 or a kernel thread, or includes an SSH server"
}
refuse_kill() { fail "refusing to kill $kind '$name': $1."; }
is() { case $("\${kind}_state") in "$1"*) ;; *) return 1 ;; esac; }
is_not() { ! is "$1"; }
await() {
  deadline=$(($(seconds) + \${wait_seconds:-15}))
  until "$@"; do [ "$(seconds)" -lt "$deadline" ] || return 1; sleep 0.05; done
}

container_field() { docker container inspect --format "$1" -- "$name"; }
container_state() {
  state=$(container_field '{{.State.Status}} {{.State.StartedAt}}') || return
  case $state in running*) echo "$state" ;; paused*) echo "stopped \${state#* }" ;; *) echo gone ;; esac
}
container_check() {
  is running || fail "expected container '$name' to be running"
  process_tree "$(container_field '{{.State.Pid}}')" | awk -v own=$$ '$1 == own { exit 1 }' ||
    fail "refusing to harm container '$name': it runs this SSH session"
}
container_restartable() {
  [ "$(container_field '{{.HostConfig.AutoRemove}}')" = false ] ||
    refuse_kill 'it was started with --rm, so it could not be restarted'
}
# Docker does not apply the restart policy after 'docker kill'.
container_kill() { docker kill -- "$name" >/dev/null; }
container_start() { docker start -- "$name" >/dev/null; }
container_pause() { docker pause -- "$name" >/dev/null; }
container_resume() { is_not stopped || docker unpause -- "$name" >/dev/null; }
container_log() { docker logs --since "$(saved since)" -- "$name" 2>&1; }

# KIND NAME LOG START...
do_select() {
  save kind "$1"; save name "$2"; save log "$3"; save since "$(date +%s)"
  kind=$1 name=$2
  shift 3
  [ $# = 0 ] || printf '%s\n' "$@" >"$dir/start"
  "\${kind}_check"
  save offset "$(stat -L -c %s -- "$(saved log)" 2>/dev/null || echo 0)"
  do_state
}
do_restartable() { "\${kind}_restartable"; }
do_state() { enable_watchdogs_if_safe; "\${kind}_state"; }
do_kill() {
  if is_not gone; then
    [ "$kind" != process ] || { require_harmless "$(process_id)"; process_record "$(process_id)"; }
    do_restartable
    save killed yes
    "\${kind}_kill" && await is gone || fail "cannot kill $kind '$name'"
    rm -f "$dir/paused"
  fi
  do_state
}
do_start() {
  if [ -e "$dir/killed" ] || is gone; then
    reset_clock
    "\${kind}_start" || fail "$kind '$name' did not start again"
    rm -f "$dir/killed"
  fi
  do_state
}
do_pause() {
  if is running; then
    [ "$kind" != process ] || require_harmless "$(process_id)"
    do_pausable
    : >>"$dir/paused"
    suspend_watchdogs && "\${kind}_pause" && await is_not running || fail "cannot pause $kind '$name'"
  fi
  do_state
}
do_resume() {
  if [ -e "$dir/paused" ]; then
    note_last_ping
    "\${kind}_resume" || fail "cannot resume $kind '$name'"
    rm -f "$dir/paused"
  fi
  do_state
}
# Prints what the node has logged since do_select, without the first BYTES.
logged() {
  log=$(saved log) offset=$(saved offset)
  if [ -f "$log" ]; then
    [ "$(stat -L -c %s -- "$log")" -ge "$offset" ] || offset=0
    tail -c "+$((offset + $1 + 1))" -- "$log"
  else "\${kind}_log" | tail -c "+$(($1 + 1))"; fi
}
# BYTES
do_log() { logged 0 2>&1 | tail -c "$1" | base64; }
do_log_size() { logged 0 2>/dev/null | wc -c; }
# OFFSET BYTES
do_log_from() { logged "$1" 2>/dev/null | head -c "$2" | base64; }
`;
