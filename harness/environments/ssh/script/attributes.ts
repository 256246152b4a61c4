import { sh } from './sh.ts';

/**
 * The attributes that a process inherits from the program that starts it. They are recorded as lines of `NAME: VALUE`.
 * A trial start of `cat` shows whether they can be restored, before the process is harmed.
 */
export const attributeFunctions = sh`
attribute_files='status limits stat oom_score_adj cgroup'
own_attribute_files() { printf '/proc/self/%s ' $attribute_files; }
# Reads the concatenated attribute_files. A signal counts as blocked only if every SigBlk line has it.
parse_attributes() {
  awk 'function count(key, hex,   at, digit, bit) {
      samples[key]++
      for (at = 0; at < length(hex); at++) {
        digit = index("0123456789abcdef", substr(hex, length(hex) - at, 1)) - 1
        for (bit = 0; bit < 4; bit++) { if (digit % 2) set[key, 4 * at + bit]++; digit = int(digit / 2) }
      }
    }
    # The C library reserves the signals 32 and 33.
    function list(label, key, first,   bit, text) {
      for (bit = 0; bit < 64; bit++)
        if (samples[key] && set[key, bit] == samples[key] && !(first && (bit == 31 || bit == 32))) text = text "," (bit + first)
      print label ": " (text == "" ? "none" : substr(text, 2))
    }
    /^(Sig(Ign|Blk)|Cap(Inh|Bnd|Amb)):/ { count(substr($1, 1, 6), $2) }
    $1 == "Umask:" { print "umask: " $2 }
    $1 == "Uid:" { print "user: " $2 }
    $1 == "Gid:" { print "group: " $2 }
    $1 == "Groups:" { OFS = ","; $1 = ""; print "groups: " (NF > 1 ? substr($0, 2) : "none"); next }
    $1 == "NoNewPrivs:" { print "no_new_privs: " $2 }
    $1 == "Cpus_allowed_list:" { print "CPU affinity: " $2 }
    /^Max / {
      split("cpu time=cpu,file size=fsize,data size=data,stack size=stack,core file size=core,resident set=rss," \
        "processes=nproc,open files=nofile,locked memory=memlock,address space=as,file locks=locks,pending signals=sigpending," \
        "msgqueue size=msgqueue,nice priority=nice,realtime priority=rtprio,realtime timeout=rttime", limits, ",")
      split(substr($0, 27), value, " ")
      for (at in limits) { split(limits[at], pair, "="); if (index($0, "Max " pair[1]) == 1) print "limit " pair[2] ": " value[1] ":" value[2] }
    }
    /^[0-9]+ \(/ { sub(/^.*\) /, ""); print "niceness: " $17; print "scheduling policy: " $39 " " $38; next }
    /^-?[0-9]+$/ { print "OOM score adjustment: " $0 }
    /^[0-9]+:[^:]*:\// { split($0, part, ":"); sub(/^[^:]*:[^:]*:/, ""); print "cgroup " (part[2] == "" ? "v2" : part[2]) ": " $0 }
    END {
      list("ignored signals", "SigIgn", 1); list("blocked signals", "SigBlk", 1)
      list("inheritable capabilities", "CapInh", 0); list("ambient capabilities", "CapAmb", 0); list("bounding set", "CapBnd", 0)
    }'
}
# Programs block signals briefly, or in some threads. An inherited mask is in all threads, all the time.
record_attributes() {
  (cd "/proc/$1" && cat $attribute_files && for _ in 1 2; do sleep 0.01; grep -hs ^SigBlk task/*/status; done) |
    parse_attributes >"$dir/attributes"
  save io "$(ionice -p "$1" 2>/dev/null)"
  # sudo lowers this hard limit to 0, and root in a container cannot raise it. With a soft limit of 0, little is lost.
  core=$(attribute 'limit core')
  if [ "\${core%:*}" = 0 ] && ! prlimit "--core=$core" true 2>/dev/null; then
    save lost-core "\${core#*:}"
    sed -i 's/^limit core: .*/limit core: 0:0/' "$dir/attributes"
  fi
}
attribute() { sed -n "s/^$1: //p" "$dir/\${2:-attributes}"; }
# Prints the comma-separated items of the first list that the second lacks, each with a prefix.
list_difference() {
  items=
  for item in $(echo "$1" | tr , ' '); do case ,none,$2, in *,$item,*) ;; *) items=$items,$3$item ;; esac; done
  echo "\${items#,}"
}
# Moves the calling subshell. The trial start reports a failure.
join_cgroups() {
  grep '^cgroup ' "$dir/changes" | while read -r _ controllers path; do
    CGROUP=$path awk -v controller="\${controllers%%[,:]*}" '{ root = $4 == "/" ? "" : $4; path = ENVIRON["CGROUP"] }
      (controller == "v2" ? / - cgroup2 / : / - cgroup / && index("," $NF ",", "," controller ",")) && index(path "/", root "/") == 1 {
        print $5 substr(path, length(root) + 1) "/cgroup.procs"; exit
      }' /proc/self/mountinfo
  done >"$dir/cgroups"
  while IFS= read -r file; do { echo 0 >"$file"; } 2>/dev/null; done <"$dir/cgroups"
}
# IGNORED BLOCKED PROGRAM...; for hosts whose env is older than coreutils 8.31.
signals_in_perl='use POSIX; my ($ignored, $blocked) = map { [grep { $_ ne "none" } split /,/] } splice @ARGV, 0, 2;
  sub handle { my $action = POSIX::SigAction->new(shift); sigaction($_, $action) for @_ }
  handle("DEFAULT", 1 .. 31, 34 .. 64); handle("IGNORE", @$ignored);
  sigprocmask(SIG_SETMASK, POSIX::SigSet->new(@$blocked)); exec { $ARGV[0] } @ARGV'
# Replaces the calling subshell. The arguments are those of 'env -i': variables, and then a command.
exec_with_attributes() {
  [ -n "$(attribute user)" ] || fail "the user of process '$name' was not recorded"
  cat $(own_attribute_files) | parse_attributes >"$dir/inherited"
  grep -vxF -f "$dir/inherited" "$dir/attributes" >"$dir/changes"
  join_cgroups
  score=$(attribute 'OOM score adjustment' changes)
  [ -z "$score" ] || { echo "$score" >/proc/self/oom_score_adj; } 2>/dev/null

  # A shell cannot reset the signals that it inherited as ignored, as every background job does SIGINT and SIGQUIT.
  ignored=$(attribute 'ignored signals') blocked=$(attribute 'blocked signals')
  set -- -i -- "$@"
  if env --default-signal true 2>/dev/null; then
    [ "$ignored" = none ] || set -- "--ignore-signal=$ignored" "$@"
    [ "$blocked" = none ] || set -- "--block-signal=$blocked" "$@"
    set -- env --default-signal "$@"
  elif has perl; then
    # Before an exec, Perl restores the disposition of SIGFPE that it inherited.
    case ,$ignored, in *,8,*) trap '' FPE ;; esac
    set -- perl -e "$signals_in_perl" "$ignored" "$blocked" env "$@"
  else set -- env "$@"; fi

  set -- -- "$@"
  [ "$(attribute no_new_privs changes)" != 1 ] || set -- --no-new-privs "$@"
  caps=$(list_difference "$(attribute 'bounding set' inherited)" "$(attribute 'bounding set')" -cap_)
  [ -z "$caps" ] || set -- "--bounding-set=$caps" "$@"
  for caps_kind in inh:inheritable ambient:ambient; do
    wanted=$(attribute "\${caps_kind#*:} capabilities") present=$(attribute "\${caps_kind#*:} capabilities" inherited)
    caps=$(list_difference "$wanted" '' +cap_),$(list_difference "$present" "$wanted" -cap_)
    caps=\${caps#,}
    [ -z "$caps" ] || set -- "--\${caps_kind%:*}-caps=\${caps%,}" "$@"
  done
  set -- setpriv $(owner_options) "$@"

  limits=$(sed -n 's/^limit \(.*\): /--\1=/p' "$dir/changes")
  [ -z "$limits" ] || set -- prlimit $limits -- "$@"
  cpus=$(attribute 'CPU affinity' changes)
  [ -z "$cpus" ] || set -- taskset -c "$cpus" "$@"
  policy=$(attribute 'scheduling policy' changes)
  case $policy in 0*) flag=-o ;; 1*) flag=-f ;; 2*) flag=-r ;; 3*) flag=-b ;; 5*) flag=-i ;; *) flag= ;; esac
  [ -z "$flag" ] || set -- chrt "$flag" "\${policy#* }" "$@"
  niceness=$(attribute niceness changes)
  [ -z "$niceness" ] || set -- nice -n $((niceness - $(attribute niceness inherited))) "$@"
  io=$(saved io)
  case $io in
    '' | "$(ionice 2>/dev/null)") ;;
    none* | idle*) set -- ionice -c "\${io%%:*}" "$@" ;;
    *) set -- ionice -c "\${io%%:*}" -n "\${io##* }" "$@" ;;
  esac
  mask=$(attribute umask)
  umask "\${mask:-022}"
  exec "$@" </dev/null 9<&-
}
owner_options() {
  awk -F ': ' '$1 == "user" { print "--reuid=" $2 } $1 == "group" { print "--regid=" $2 }
    $1 == "groups" { print ($2 == "none" ? "--clear-groups" : "--groups=" $2) }' "$dir/attributes"
}
# Prints why a new process would not have the recorded attributes. A login session's cgroup ends with its last process.
attribute_obstacle() {
  trial=$(cd / && exec_with_attributes "$(command -v cat)" $(own_attribute_files) 2>"$dir/trial") ||
    { echo "its limits, priority or user cannot be restored: $(tail -n 1 "$dir/trial")"; return; }
  printf '%s\n' "$trial" | parse_attributes >"$dir/trial"
  awk -F ': ' 'NR == FNR { found[$1] = $2; next }
    $2 "" != found[$1] "" && !/^cgroup .*\/session-[^\/]*\.scope$/ {
      print "its " $1 " cannot be restored: expected " $2 ", but a trial start had " found[$1]; exit
    }' "$dir/trial" "$dir/attributes"
}
`;
