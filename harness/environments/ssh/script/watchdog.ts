import { sh } from './sh.ts';

/**
 * systemd's watchdog would abort a paused service. A running service keeps its WatchdogSec= across a reload, so the only
 * switch is the one for all services of the host. The marker file has the unit, and the time of its last ping.
 */
export const watchdogFunctions = sh`
# Prints the node's systemd unit if a watchdog is active for it.
watched_unit() {
  case $kind in
    unit) watched=$name ;;
    process) watched=$(innermost_unit "$(unit_cgroup "$(process_id)" | grep -v /user@)") ;;
    *) return 1 ;;
  esac
  case $watched in *.service) ;; *) return 1 ;; esac
  case $(systemctl show --value -p WatchdogUSec -- "$watched") in '' | 0 | infinity) return 1 ;; esac
  echo "$watched"
}
do_pausable() {
  if watched=$(watched_unit); then
    systemctl service-watchdogs >/dev/null 2>&1 || fail "refusing to pause $kind '$name': cannot suspend the watchdog of '$watched'"
    warn "'$watched' has a watchdog: during a pause, systemd's service watchdogs are suspended on this host"
  elif [ "$kind" = process ] && unit_cgroup "$(process_id)" | grep -q '/user@.*\.service/' && grep -aq ^WATCHDOG_USEC= "$dir/environment"; then
    fail "refusing to pause process '$name': the watchdog of its systemd user unit would abort it"
  fi
}
suspend_watchdogs() {
  watched=$(watched_unit) || return 0
  [ -e "$dir/watchdogs" ] || [ "$(systemctl show --value -p ServiceWatchdogs)" = yes ] || return 0
  save watchdogs "$watched"
  systemctl service-watchdogs no
}
last_ping() { systemctl show --value -p WatchdogTimestampMonotonic -- "$(saved watchdogs)"; }
note_last_ping() { [ ! -e "$dir/watchdogs" ] || save ping "$(last_ping)"; }
has_pinged() { [ "$(last_ping)" != "$(saved ping)" ] || is gone; }
enable_watchdogs() { systemctl service-watchdogs yes && rm "$dir/watchdogs"; }
# Until its next ping, the service's deadline still includes the pause.
enable_watchdogs_if_safe() { [ ! -e "$dir/watchdogs" ] || [ -e "$dir/paused" ] || ! has_pinged || enable_watchdogs; }
# An overdue ping follows the resume at once. If there is none, the deadline is not near.
restore_watchdogs() { wait_seconds=3; await has_pinged; enable_watchdogs; }
`;
