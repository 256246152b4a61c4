import { sh } from './sh.ts';

/** A node that is a plain process. It is restarted from what /proc shows of it. */
export const processFunctions = sh`
# A child with its parent's name is a worker of the same node.
process_find() {
  process_table | NAME=$name awk '{ name = $0; sub(/^[^ ]+ [^ ]+ [^ ]+ [^ ]+ /, "", name) }
    name == substr(ENVIRON["NAME"], 1, 15) || name ~ /^(node-)?MainThread$/ { print $1, $2, name }' | while read -r pid parent comm; do
    ! has_name "$pid" "$comm" 2>/dev/null || echo "$pid $parent"
  done | awk '{ parent[$1] = $2 } END { for (pid in parent) if (!(parent[pid] in parent)) print pid }'
}
# PID COMM. The kernel keeps 15 bytes of a name. Node.js 24 and later replace it with that of their main thread.
has_name() {
  case $2 in
    "$name") [ \${#name} -lt 15 ] && return ;;
    *MainThread) tr '\0' '\n' <"/proc/$1/cmdline" | sed '1!{/^-/d;}' | sed -n '1,2 { s,.*/,,; p; }' | grep -qxF -e "$name"; return ;;
  esac
  tr '\0/' '\n\n' <"/proc/$1/cmdline" | grep -qxF -e "$name"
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
# Without CAP_SYS_PTRACE, most of /proc/PID is readable only with the same user and capabilities.
as_reader() {
  "$@" 2>/dev/null && return
  caps=$(list_difference "$(attribute 'ambient capabilities')" '' +cap_)
  setpriv $(owner_options) \${caps:+--inh-caps=$caps --ambient-caps=$caps} -- "$@"
}
# Lists are saved with one item on each line, and with the byte 1 for a newline within an item.
process_record() {
  record_attributes "$1"
  as_reader readlink "/proc/$1/cwd" >"$dir/directory" || fail "cannot read the working directory of process '$name'"
  as_reader cat "/proc/$1/environ" | tr '\n\0' '\1\n' >"$dir/environ"
  grep -a = "$dir/environ" >"$dir/environment"
  tr '\n\0' '\1\n' <"/proc/$1/cmdline" >"$dir/cmdline"
  save executable "$(as_reader readlink "/proc/$1/exe")"
  # A script gets its own name only if it is executed directly. Its first line names the interpreter and up to one option.
  first=1
  if [ "$(cut -c 1-15 "/proc/$1/comm")" = "$(printf %.15s "$name")" ] && [ "$(sed '1!d; s,.*/,,' "$dir/cmdline")" != "$name" ]; then
    first=$(sed 's,.*/,,; 3q' "$dir/cmdline" | grep -anxF -e "$name" | sed 's/:.*//; q')
  fi
  if [ -s "$dir/start" ]; then cp "$dir/start" "$dir/command"; else tail -n "+\${first:-1}" "$dir/cmdline" >"$dir/command"; fi
  [ -s "$dir/start" ] || find_start_directory
  for fd in 1 2; do
    path=$(as_reader readlink "/proc/$1/fd/$fd")
    save "stream$fd" "$path"
    [ -f "$path" ] || path=
    save "output$fd" "$path"
    save "inode$fd" "$(stat -c %d:%i -- "$path" 2>/dev/null)"
  done
}
# A program that has changed its directory may have arguments that are relative to the one it was started in.
find_start_directory() {
  original=$(sed -n 's/^PWD=//p' "$dir/environment") present=$(saved directory)
  [ -d "$original" ] || return 0
  while IFS= read -r item; do
    if [ -f "$original/$item" ] && [ ! -e "$present/$item" ] && [ "\${item#/}" = "$item" ]; then save directory "$original"; fi
  done <"$dir/cmdline"
}
# Root opens the file, so it must still be the one that the process had open.
process_output() {
  if [ "$(stat -c %d:%i -- "$(saved "output$1")" 2>/dev/null || echo none)" = "$(saved "inode$1")" ]; then saved "output$1"; else echo /dev/null; fi
}
# Prints the file that the process would execute for a command name.
resolve_program() {
  search=$(sed -n 's/^PATH=//p' "$dir/environment")
  (cd "$(saved directory)" && path=$(PATH=\${search:-/bin:/usr/bin} && command -v -- "$1") && [ -x "$path" ] && readlink -f -- "$path")
}
# A title replaces the program's name, or is padded with empty arguments.
has_title() {
  executable=$(saved executable)
  [ "$(resolve_program "$(saved cmdline)")" != "\${executable% (deleted)}" ] || [ "$(tail -n 2 "$dir/cmdline" | tr '\n' .)" = .. ]
}
process_restartable() {
  [ -d "$(saved directory)" ] || refuse_kill "its working directory no longer exists: $(saved directory)"
  # The full check would delay every kill.
  [ "$(saved checked)" = "$(saved incarnation)" ] || check_incarnation "$(process_id)"
  resolve_program "$(saved command)" >/dev/null ||
    refuse_kill "expected a program that restarts it, found '$(saved command)'. Set ssh.start"
}
check_incarnation() {
  obstacle=$(supervisor_obstacle "$1")
  [ -z "$obstacle" ] || refuse_kill "$obstacle"
  if [ ! -s "$dir/start" ]; then
    for link in root ns/mnt ns/net ns/user ns/ipc ns/uts; do
      [ "$(as_reader readlink "/proc/$1/$link")" = "$(readlink "/proc/self/$link")" ] ||
        refuse_kill "its root directory or a namespace ($link) differs from that of the SSH session. Set ssh.start"
    done
    ! has_title ||
      refuse_kill "its arguments may be lost: expected a command line that runs $executable, found '$(tr '\n' ' ' <"$dir/cmdline" | sed 's/ *$//')'. Set ssh.start"
  fi
  obstacle=$(attribute_obstacle)
  [ -z "$obstacle" ] || refuse_kill "$obstacle"
  save checked "$(saved incarnation)"
  [ ! -e "$dir/lost-core" ] ||
    warn "after a kill, the hard limit on core files of process '$name' is 0 instead of $(saved lost-core): this session cannot raise it"
  ! grep -aqv = "$dir/environ" || warn "process '$name' has overwritten its environment: after a kill, it has only the variables that remain, or that ssh.start sets"
  case $(saved executable) in *' (deleted)') warn "the program of process '$name' has been replaced on disk: after a kill, the new one runs" ;; esac
  case $(saved stream1)$(saved stream2) in *pipe:* | *socket:* | */dev/pts/* | */dev/tty*)
    warn "process '$name' writes to a pipe or terminal: after a kill, that output is discarded" ;;
  esac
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
    exec >>"$(process_output 1)" 2>>"$(process_output 2)"
    exec_with_attributes "$@"
  ) && await process_settled && save checked "$(saved incarnation)"
}
# A daemon changes its process id while it starts.
process_settled() { first=$(process_state); sleep 0.2; [ "$first" != gone ] && [ "$first" = "$(process_state)" ]; }
process_pause() { stop_tree "$(process_id)" "$dir/paused"; }
process_resume() { signal_listed CONT "$dir/paused"; }
process_log() { :; }
`;
