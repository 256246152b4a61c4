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
is() { case $("\${kind}_state") in "$1"*) ;; *) return 1 ;; esac; }
is_not() { ! is "$1"; }
await() {
  deadline=$(($(seconds) + 15))
  until "$@"; do [ "$(seconds)" -lt "$deadline" ] || return 1; sleep 0.05; done
}

# A child with its parent's name is a worker of the same node. The kernel keeps 15 bytes of a name.
process_find() {
  process_table | NAME=$name awk '{ name = $0; sub(/^[^ ]+ [^ ]+ [^ ]+ [^ ]+ /, "", name) }
    name == substr(ENVIRON["NAME"], 1, 15) { parent[$1] = $2 }
    END { for (pid in parent) if (!(parent[pid] in parent)) print pid }' | while read -r pid; do
    [ \${#name} -lt 15 ] || tr '\0/' '\n\n' <"/proc/$pid/cmdline" | grep -qxF -e "$name" && echo "$pid"
  done
}
process_state() {
  known=$(saved incarnation)
  state=$(pid_state "\${known%:*}")
  if [ "\${state#* }" != "$known" ]; then
    set -- $(process_find)
    if [ $# = 1 ]; then state=$(pid_state "$1"); save incarnation "\${state#* }"; else state=gone; fi
  fi
  echo "$state"
}
process_id() { known=$(saved incarnation); echo "\${known%:*}"; }
process_check() {
  set -- $(process_find)
  [ $# = 1 ] || fail "expected one process named '$name', found $#"
  require_harmless "$1"
  save incarnation "$(pid_state "$1" | cut -d ' ' -f 2)"
  process_record "$1"
  [ "$(as_reader readlink "/proc/$1/ns/pid")" = "$(readlink /proc/self/ns/pid)" ] ||
    fail "process '$name' runs in a container: use ssh.container"
  [ -n "$(saved log)" ] || save log "$(saved output2)"
}
as_owner() {
  if [ -n "$(saved groups)" ]; then set -- --groups "$(saved groups)" -- "$@"; else set -- --clear-groups -- "$@"; fi
  setpriv --reuid "$(saved uid)" --regid "$(saved gid)" "$@"
}
# Without CAP_SYS_PTRACE, only the owner can read most of /proc/PID.
as_reader() { "$@" 2>/dev/null || as_owner "$@"; }
status_field() { awk -v key="$2:" '$1 == key { print $2 }' "/proc/$1/status"; }
# Lists are saved with one item on each line, and with the byte 1 for a newline within an item.
process_record() {
  save uid "$(status_field "$1" Uid)"
  save gid "$(status_field "$1" Gid)"
  save umask "$(status_field "$1" Umask)"
  save groups "$(awk -v OFS=, '$1 == "Groups:" { $1 = ""; print substr($0, 2) }' "/proc/$1/status")"
  save files "$(awk '/^Max open files/ { print $4 }' "/proc/$1/limits")"
  as_reader readlink "/proc/$1/cwd" >"$dir/directory" || fail "cannot read the working directory of process '$name'"
  as_reader cat "/proc/$1/environ" | tr '\n\0' '\1\n' | grep -a = >"$dir/environment"
  tr '\n\0' '\1\n' <"/proc/$1/cmdline" >"$dir/command"
  # A script gets its own name only if it is executed directly.
  script=$(sed -n 2p "$dir/command")
  if [ "\${script##*/}" = "$name" ] && [ "$(as_reader readlink "/proc/$1/exe" | sed 's,.*/,,')" != "$name" ]; then sed -i 1d "$dir/command"; fi
  [ ! -s "$dir/start" ] || cp "$dir/start" "$dir/command"
  for fd in 1 2; do
    path=$(as_reader readlink "/proc/$1/fd/$fd")
    [ -f "$path" ] || path=
    save "output$fd" "$path"
    save "inode$fd" "$(stat -c %d:%i -- "$path" 2>/dev/null)"
  done
}
# Root opens the file, so it must still be the one that the process had open.
process_output() {
  if [ "$(stat -c %d:%i -- "$(saved "output$1")" 2>/dev/null || echo none)" = "$(saved "inode$1")" ]; then saved "output$1"; else echo /dev/null; fi
}
process_restartable() {
  program=$(saved command)
  search=$(sed -n 's/^PATH=//p' "$dir/environment")
  (cd "$(saved directory)" && PATH=\${search:-/bin:/usr/bin} && [ -x "$(command -v -- "$program")" ]) ||
    fail "process '$name' could not be restarted: expected a program, found '$program'. Set ssh.start."
}
process_kill() {
  stop_tree "$(process_id)" "$dir/paused"
  signal_listed KILL "$dir/paused"
}
process_start() {
  is gone || return 0
  [ -z "$(process_find)" ] || fail "expected at most one process named '$name', found several"
  (
    set --
    for list in environment command; do
      [ $list = environment ] || set -- "$@" "$(command -v setsid)" -f --
      while IFS= read -r item || [ -n "$item" ]; do
        case $item in *"$newline_mark"*) item=$(printf '%s.' "$item" | tr '\1' '\n'); item=\${item%.} ;; esac
        set -- "$@" "$item"
      done <"$dir/$list"
    done
    cd "$(saved directory)" || exit
    umask "$(saved umask)"
    ulimit -n "$(saved files)" 2>/dev/null
    as_owner env -i -- "$@" </dev/null >>"$(process_output 1)" 2>>"$(process_output 2)" 9<&-
  ) && await process_settled
}
# A daemon changes its process id while it starts.
process_settled() { first=$(process_state); sleep 0.2; [ "$first" != gone ] && [ "$first" = "$(process_state)" ]; }
process_pause() { stop_tree "$(process_id)" "$dir/paused"; }
process_resume() { signal_listed CONT "$dir/paused"; }
process_log() { :; }

unit_property() { systemctl show --value -p "$1" -- "$name"; }
unit_state() { main=$(unit_property MainPID) && pid_state "$main"; }
unit_check() {
  # systemctl expands patterns.
  case $name in *[!A-Za-z0-9:_.@\\-]*) fail "expected the name of one unit, found '$name'" ;; esac
  is running || fail "expected unit '$name' to be running, found it $(unit_property ActiveState)"
  require_harmless "$(unit_property MainPID)"
  [ "$(unit_property NeedDaemonReload)" != yes ] || fail "unit '$name' has changed on disk: run systemctl daemon-reload"
  save name "$(unit_property Id)"
}
unit_restartable() { :; }
# 'systemctl stop' would also prevent a restart, but lets the program shut down cleanly.
unit_kill() {
  mkdir -p -m 755 "$units/$name.d" &&
    (umask 022; printf '[Service]\nRestart=no\nRestartForceExitStatus=\n' >"$units/$name.d/zz-faultline.conf") &&
    systemctl daemon-reload && { systemctl kill --signal=KILL -- "$name" || is gone; }
}
unit_start() {
  # Restoring Restart= while systemd is still stopping the unit would schedule a restart.
  is_not gone || await unit_stopped
  rm -f "$units/$name.d/zz-faultline.conf"
  rmdir "$units/$name.d" 2>/dev/null
  systemctl daemon-reload || return
  systemctl reset-failed -- "$name" 2>/dev/null
  systemctl start --no-block -- "$name" && await is_not gone
}
unit_stopped() { [ "$(unit_property ActiveState)" != deactivating ]; }
unit_pause() { systemctl kill --signal=STOP -- "$name"; }
unit_resume() { is gone || systemctl kill --signal=CONT -- "$name"; }
unit_log() { journalctl --quiet --no-pager --output=short-iso-precise "--unit=$name" "--since=@$(saved since)"; }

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
    fail "container '$name' could not be restarted: it was started with --rm"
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
do_state() { "\${kind}_state"; }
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
    : >>"$dir/paused"
    "\${kind}_pause" && await is_not running || fail "cannot pause $kind '$name'"
  fi
  do_state
}
do_resume() {
  if [ -e "$dir/paused" ]; then
    "\${kind}_resume" || fail "cannot resume $kind '$name'"
    rm -f "$dir/paused"
  fi
  do_state
}
# Prints the last BYTES of what the node has logged since do_select.
do_log() {
  log=$(saved log) offset=$(saved offset)
  if [ -f "$log" ]; then
    [ "$(stat -L -c %s -- "$log")" -ge "$offset" ] || offset=0
    tail -c "+$((offset + 1))" -- "$log"
  else "\${kind}_log"; fi 2>&1 | tail -c "$1" | base64
}
`;
