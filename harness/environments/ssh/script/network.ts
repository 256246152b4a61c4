import { sh } from './sh.ts';

/**
 * Partitions and slow links. Packets are dropped on arrival, before address translation, so that the rules also apply to
 * containers with published ports.
 */
export const networkFunctions = sh`
require_plain() {
  for value; do case $value in '' | *[!0-9A-Za-z.:]*) fail "expected an address or a number, found '$value'" ;; esac; done
}
do_addresses() { ip -o address show scope global | awk '{ sub(/\/.*/, "", $4); print $4 }'; }
do_firewall() {
  if error=$(echo 'table inet faultline { chain cut { type filter hook prerouting priority -300; counter; }; }' | nft -c -f - 2>&1); then
    save tool nft
  elif error=$(iptables -w -t mangle -S PREROUTING 2>&1); then
    save tool iptables
  else fail "$error"; fi
  saved tool
}
# Replaces all rules. Each is five values: ACTION PEER SOURCE DESTINATION PORT, where ACTION is drop or pass, which count
# packets, use, which counts those that are not probes, or sport or dport, which exempt a TCP port.
do_rules() {
  require_plain "$@"
  save firewall yes
  if [ "$(saved tool)" = nft ]; then nft_rules "$@" | nft -f -; return; fi
  for program in iptables ip6tables; do
    rules=$(iptables_rules "$program" "$@")
    [ -n "$rules" ] || continue
    "$program" -w -t mangle -C PREROUTING -j FAULTLINE 2>/dev/null || rules="$rules
-I PREROUTING -j FAULTLINE"
    printf '*mangle\n:FAULTLINE - [0:0]\n%s\nCOMMIT\n' "$rules" | "$program-restore" --noflush --wait || return
  done
}
nft_rules() {
  printf 'table inet faultline\ndelete table inet faultline\ntable inet faultline {\nchain cut {\n'
  echo 'type filter hook prerouting priority -300;'
  while [ $# -gt 0 ]; do
    case $3 in *:*) match="ip6 saddr $3 ip6 daddr $4" ;; *) match="ip saddr $3 ip daddr $4" ;; esac
    case $1 in
      drop) echo "$match meta l4proto != 58 counter drop comment \"drop:$2\"" ;;
      pass) echo "$match meta l4proto != 58 counter comment \"pass:$2\"" ;;
      use) for traffic in 'meta l4proto 6' 'udp dport != 9'; do echo "$match $traffic counter comment \"use:$2\""; done ;;
      *) echo "$match tcp $1 $5 accept" ;;
    esac
    shift 5
  done
  printf '}\n}\n'
}
# Protocol 58, ICMPv6, is never dropped: without neighbor discovery, SSH between the hosts would fail too.
iptables_rules() {
  program=$1
  shift
  while [ $# -gt 0 ]; do
    case $program/$3/$1 in
      iptables/*:* | ip6tables/*.*) ;;
      */drop) echo "-A FAULTLINE -s $3 -d $4 ! -p 58 -m comment --comment drop:$2 -j DROP" ;;
      */pass) echo "-A FAULTLINE -s $3 -d $4 ! -p 58 -m comment --comment pass:$2" ;;
      */use) for traffic in tcp 'udp ! --dport 9'; do echo "-A FAULTLINE -s $3 -d $4 -p $traffic -m comment --comment use:$2"; done ;;
      *) echo "-A FAULTLINE -s $3 -d $4 -p tcp --$1 $5 -j RETURN" ;;
    esac
    shift 5
  done
}
# Prints ACTION:PEER PACKETS for each rule that counts.
do_counters() {
  if [ "$(saved tool)" = nft ]; then
    nft list table inet faultline | sed -n 's/.* packets \([0-9]*\) .* comment "\(.*\)"/\2 \1/p'
  else
    for program in iptables ip6tables; do "$program" -w -t mangle -nvxL FAULTLINE 2>/dev/null; done |
      sed -n 's,^ *\([0-9]*\) .*/\* \(.*\) \*/.*,\2 \1,p'
  fi
}
remove_rules() {
  [ -e "$dir/firewall" ] || return 0
  if [ "$(saved tool)" = nft ]; then
    printf 'table inet faultline\ndelete table inet faultline\n' | nft -f - || return
  else
    for program in iptables ip6tables; do
      "$program" -w -t mangle -S FAULTLINE >/dev/null 2>&1 || continue
      "$program" -w -t mangle -D PREROUTING -j FAULTLINE 2>/dev/null
      "$program" -w -t mangle -F FAULTLINE && "$program" -w -t mangle -X FAULTLINE || return
    done
  fi
  rm "$dir/firewall"
}
# Sends a packet to each address, so that a link can be measured while its nodes are silent. Port 9 is the discard port.
do_send() {
  require_plain "$@"
  if has bash; then bash -c 'for address; do echo >"/dev/udp/$address/9"; done' bash "$@"
  else for address; do ping -c 1 -W 1 "$address" & done; wait; fi >/dev/null 2>&1
  return 0
}

device_to() { ip -o route get "$1" | sed -n 's/.* dev \([^ ]*\).*/\1/p'; }
# The kernel's default qdiscs have the handle 0:, and come back when ours is deleted. ffff: is for incoming packets.
require_default_qdisc() {
  found=$(tc qdisc show dev "$1" | awk '$1 == "qdisc" && $3 != "0:" && $3 != "ffff:" { print $2; exit }')
  [ -z "$found" ] || fail "expected the default qdisc on $1, found $found"
}
do_netem() {
  require_plain "$@"
  has tc && has ping || fail 'tc or ping is not installed'
  { [ -d /sys/module/sch_netem ] || modprobe -qn sch_netem || unshare -n tc qdisc add dev lo root netem; } >/dev/null 2>&1 ||
    fail 'the kernel has no netem'
  for address; do require_default_qdisc "$(device_to "$address")"; done
}
# Replaces all shaping. Each entry is six values: 'slow' ADDRESS DELAY JITTER LOSS RATE, or sport or dport, ADDRESS PORT 0 0 0.
do_shape() {
  require_plain "$@"
  unshape || return
  band=3
  while [ $# -gt 0 ]; do
    device=$(device_to "$2")
    if ! grep -qsxF -e "$device" "$dir/shaped"; then
      require_default_qdisc "$device"
      echo "$device" >>"$dir/shaped"
      # The default priomap uses only the first three bands.
      tc qdisc add dev "$device" root handle fa17: prio bands 16 || return
    fi
    case $2 in *:*) protocol=ipv6 ip=ip6 order=2 ;; *) protocol=ip ip=ip order=1 ;; esac
    if [ "$1" = slow ]; then
      # prio has at most 16 bands, so any further addresses share the last one.
      [ "$band" -ge 16 ] || band=$((band + 1))
      class=fa17:$(printf %x "$band")
      tc qdisc replace dev "$device" parent "$class" netem delay "$3ms" "$4ms" loss "$5%" rate "$6bit" &&
        tc filter add dev "$device" parent fa17: protocol "$protocol" prio $((order + 2)) u32 match "$ip" dst "$2" flowid "$class"
    else
      tc filter add dev "$device" parent fa17: protocol "$protocol" prio "$order" u32 match "$ip" dst "$2" match "$ip" "$1" "$3" 0xffff flowid fa17:2
    fi || return
    shift 6
  done
}
unshape() {
  [ -e "$dir/shaped" ] || return 0
  while read -r device; do
    case $(tc qdisc show dev "$device") in *'prio fa17: root'*) tc qdisc del dev "$device" root || return ;; esac
  done <"$dir/shaped"
  rm "$dir/shaped"
}
# BYTES ADDRESS...: prints ADDRESS SEQUENCE MILLISECONDS. With a deadline, ping repeats until it gets a reply.
do_ping() {
  require_plain "$@"
  bytes=$1
  shift
  for address; do
    ping -n -c 1 -i 0.2 -w 3 -s "$bytes" "$address" 2>&1 |
      awk -v to="$address" '/ time=/ { sub(/.*seq=/, ""); seq = $1; sub(/.* time=/, ""); print to, seq, $1; exit }' &
  done
  wait
}
`;
