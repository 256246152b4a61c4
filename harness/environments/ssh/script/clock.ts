import { sh } from './sh.ts';

/** Clock faults. The true time is kept as an offset from the uptime, which setting the clock does not change. */
export const clockFunctions = sh`
in_container() {
  [ -e /.dockerenv ] || [ -e /run/.containerenv ] || [ -e /run/systemd/container ] || [ -n "\${KUBERNETES_SERVICE_HOST-}" ] ||
    grep -qas '^container=' /proc/1/environ || systemd-detect-virt --quiet --container 2>/dev/null ||
    # The initial PID namespace has a fixed number: PROC_PID_INIT_INO in linux/proc_ns.h.
    [ "$(readlink /proc/self/ns/pid)" != 'pid:[4026531836]' ]
}
do_boot() { cat /proc/sys/kernel/random/boot_id; }
# BOOT_ID, that of the harness.
do_allow_clock() {
  [ "$(do_boot)" != "$1" ] || fail 'it shares its kernel, and so its clock, with faultline'
  ! in_container || fail 'it is a container, whose clock belongs to another machine'
  has adjtimex || fail 'adjtimex is not installed'
  save clock-allowed yes
}
uptime_now() { read -r up _ </proc/uptime; echo "$up"; }
calculate() { awk -v a="$1" -v b="$2" -v factor="\${3:-1}" 'BEGIN { printf "%.6f\n", a + b * factor }'; }
do_time() { date +%s.%N; }
remember_clock() {
  [ -e "$dir/clock-allowed" ] || fail 'clock changes are not allowed'
  [ -e "$dir/epoch" ] || save epoch "$(calculate "$(do_time)" "$(uptime_now)" -1)"
}
do_jump() { remember_clock; date -s "@$(calculate "$(do_time)" "$1" 0.001)" >/dev/null; }
do_rate() {
  remember_clock
  reset_rate || return
  tick=$(adjtimex --print | awk '$1 == "tick:" { print $2 }')
  [ -n "$tick" ] || fail 'adjtimex --print reported no tick'
  save rate "$tick $1 $(uptime_now)"
  adjtimex --tick "$(awk -v tick="$tick" -v rate="$1" 'BEGIN { printf "%.0f", tick * rate }')"
}
# The uptime has drifted too, so the offset is corrected for that.
reset_rate() {
  [ -e "$dir/rate" ] || return 0
  read -r tick rate since <"$dir/rate"
  adjtimex --tick "$tick" || return
  save epoch "$(calculate "$(saved epoch)" "$(calculate "$(uptime_now)" "$since" -1)" "$(awk -v rate="$rate" 'BEGIN { print 1 / rate - 1 }')")"
  rm "$dir/rate"
}
reset_clock() {
  [ -e "$dir/epoch" ] || return 0
  reset_rate && date -s "@$(calculate "$(saved epoch)" "$(uptime_now)")" >/dev/null && rm "$dir/epoch"
}
do_reset() { reset_clock; }
`;
