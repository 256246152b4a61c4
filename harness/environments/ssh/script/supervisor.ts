import { sh } from './sh.ts';

/**
 * Finds what manages a process. After a kill, a supervisor starts a second copy, or gives up and loses track of ours. So
 * an ancestor counts as a supervisor unless it is known not to be one.
 */
export const supervisorFunctions = sh`
# PID NUMBER, as in proc_pid_stat(5).
stat_field() { awk -v number="$2" '{ sub(/^.*\) /, ""); print $(number - 2) }' "/proc/$1/stat"; }
# Prints the line of /proc/PID/cgroup that names the systemd unit of a process, if it has one.
unit_cgroup() {
  [ ! -d "$units" ] || grep -E '^(0:|[0-9]+:name=systemd):.*\.(service|scope)(/|$)' "/proc/$1/cgroup" | head -n 1
}
innermost_unit() { printf '%s\n' "$1" | tr / '\n' | grep -E '\.(service|scope)$' | tail -n 1; }
# Prints the commands of a shell: its -c argument or its script. Fails if the shell reads them from its input.
shell_source() {
  operands=$(tr '\0' '\n' <"/proc/$1/cmdline" | sed 1d | grep -v '^[-+]') || return
  printf '%s\n' "$operands"
  # bash and dash keep their script open as these descriptors.
  for fd in 255 10; do
    path=$(readlink "/proc/$1/fd/$fd" || as_reader readlink "/proc/$1/fd/$fd")
    [ ! -f "$path" ] || head -c 1000000 -- "$path"
  done 2>/dev/null
}
has_loop() { grep -av '^[[:space:]]*#' | grep -aqE '(^|[;&|({[:space:]])((while|until|for)[[:space:](]|exec +"?\$0)'; }
# The children of process 1 in its session. Others are orphans that it has adopted.
init_children() {
  process_table | awk '$2 == 1 { print $4, $1 }' | sort -n -k 1,1 -k 2,2 | while read -r _ pid; do
    [ "$1" != any ] && [ "$(stat_field "$pid" 6)" != "$(stat_field 1 6)" ] || echo "$pid"
  done 2>/dev/null
}
# CHILD NAME; succeeds if process 1, which has that name, reacts to the child's exit.
init_supervises() {
  case $2 in
    systemd | sshd | dropbear | sleep | tail | pause) return 1 ;;
    init) grep -v '^#' /etc/inittab 2>/dev/null | grep :respawn: | grep -qF -e "$name" ;;
    tini* | dumb-init | docker-init | catatonit) [ "$(init_children any | head -n 1)" = "$1" ] ;;
    sh | ash | dash | bash) [ "$(init_children)" = "$1" ] || { init_children | grep -qx "$1" && shell_source 1 | has_loop; } ;;
    *) init_children | grep -qx "$1" ;;
  esac
}
# Prints why a process must not be killed, if something manages it.
supervisor_obstacle() {
  cgroup=$(unit_cgroup "$1")
  owner=$(innermost_unit "$cgroup") main=
  case $cgroup:$owner in
    */user@*.service/*:*.service) echo "the systemd user unit '$owner' manages it"; return ;;
    *.service) main=$(systemctl show --value -p MainPID -- "$owner") ;;
  esac
  top=$1
  while :; do
    if [ "$top" = "$main" ]; then echo "systemd manages it. Replace ssh.process with 'unit: $owner'"; return; fi
    parent=$(stat_field "$top" 4)
    [ "$parent" != 0 ] || break
    read -r program <"/proc/$parent/comm"
    reason="'$program' (process $parent) started it, and may restart it or exit with it. Start it with 'setsid -f', or use ssh.unit"
    if [ "$parent" = 1 ]; then
      ! init_supervises "$top" "$program" || { echo "$reason"; return; }
      break
    fi
    # A script has the name of its file.
    interpreter=$(tr '\0' '\n' <"/proc/$parent/cmdline" | sed -n '1 { s,.*/,,; s/^-//; p; }')
    case $interpreter in sh | ash | dash | bash | ksh | zsh | fish) program=sh ;; esac
    case $program in
      systemd | sshd* | dropbear | tmux* | screen | SCREEN | login | sleep | tail) break ;;
      sudo | su | runuser | setsid | time) ;;
      sh)
        if ! commands=$(shell_source "$parent"); then
          # An interactive shell gives each job a process group.
          [ "$(stat_field "$parent" 5)" != "$(stat_field "$top" 5)" ] ||
            warn "a shell (process $parent) waits for process '$name'. If it restarts it in a loop, a kill leaves two copies"
          break
        fi
        ! printf '%s\n' "$commands" | has_loop || { echo "a shell script with a loop $(echo "$reason" | sed 's/^[^(]*//')"; return; }
        ;;
      *) echo "$reason"; return ;;
    esac
    top=$parent
  done
  case $owner in '' | init.scope | session-*.scope) return ;; esac
  # A unit without a main process ends with its last process.
  [ "$(grep -lsxF -e "$cgroup" /proc/[0-9]*/cgroup | wc -l)" -gt "$(process_tree "$top" | wc -l)" ] ||
    echo "systemd manages it: the unit '$owner' would end with it"
}
`;
