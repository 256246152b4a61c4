import { sh } from './sh.ts';

/**
 * A node that is a systemd unit. During a kill, a drop-in makes SIGKILL a clean exit after which the unit stays active.
 * systemd therefore neither restarts the unit nor starts its OnFailure= units, and units that depend on it keep running.
 */
export const unitFunctions = sh`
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
unit_restartable() {
  # The first three prevent a restart. A restart would trigger the others.
  setting=$(systemctl show -p LoadState -p RefuseManualStart -p RefuseManualStop -p OnSuccess -p SuccessAction -- "$name" |
    grep -vE '=(loaded|no|none|)$' | head -n 1)
  [ -z "$setting" ] || refuse_kill "it has $setting"
}
# The restart of a unit that is still active would run ExecStop=, which a crash does not.
unit_drop_in='[Service]
SuccessExitStatus=SIGKILL
RemainAfterExit=yes
ExecStop=
KillSignal=SIGKILL'
unit_kill() {
  [ "$(unit_property Transient)" != yes ] || await unit_started || return
  mkdir -p -m 755 "$units/$name.d" && (umask 022; echo "$unit_drop_in" >"$units/$name.d/zz-faultline.conf") &&
    systemctl daemon-reload || return
  [ "$(unit_property RemainAfterExit)" = yes ] || fail "another drop-in of unit '$name' overrides RemainAfterExit="
  # Any exit before a unit is ready is a failure, unless systemd is stopping the unit.
  unit_started || systemctl stop --job-mode=ignore-dependencies -- "$name" || return
  systemctl kill --signal=KILL -- "$name" 2>/dev/null || await is gone
}
unit_started() { [ "$(unit_property ActiveState)" != activating ]; }
unit_start() {
  started=0
  if is gone; then
    # reset-failed also resets the counter for StartLimitBurst=.
    systemctl reset-failed -- "$name" 2>/dev/null
    if [ "$(unit_property ActiveState)" = active ]; then set -- restart --job-mode=ignore-dependencies; else set -- start; fi
    systemctl "$@" --no-block -- "$name" && await is_not gone && systemctl reset-failed -- "$name" || started=1
  fi
  if [ -e "$dir/killed" ]; then
    rm -f "$units/$name.d/zz-faultline.conf"
    rmdir "$units/$name.d" 2>/dev/null
    systemctl daemon-reload || return
  fi
  return $started
}
unit_pause() { systemctl kill --signal=STOP -- "$name"; }
unit_resume() { is gone || systemctl kill --signal=CONT -- "$name"; }
unit_log() { journalctl --quiet --no-pager --output=short-iso-precise "--unit=$name" "--since=@$(saved since)"; }
`;
