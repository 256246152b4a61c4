/**
 * The shell scripts that build and change the network. Each host has one cable to a hub, whose traffic control (tc)
 * forwards frames by their destination. The frames of a link with a fault go through a VXLAN tunnel to the switch instead.
 */
import type { Endpoint } from '../../../../system-under-test/contract/topology.ts';
import {
  addressOfHost,
  counterOf,
  ephemeralPortsOf,
  type HostLayout,
  hostsOf,
  macOf,
  mtu,
  nodeHostsOf,
  probeType,
  supervisorHost,
  tunnelEnds,
  unknownHost,
  vxlanPort,
} from './layout.ts';

export type Protocol = 'tcp' | 'udp';

/** Fits a frame with the headers of the tunnel. */
const tunnelMtu = mtu + 100;

/** Of routing rules. The kernel applies the lowest that matches. */
const priorities = { inbound: 1, ownAddress: 2, subnet: 3, port: 10, range: 20, unknown: 30, local: 100 };
/** Of filters. Those that divert a link have the number of its sender. */
const probePriority = 100;

const batch = (program: 'ip' | 'tc', commands: readonly string[]): string =>
  `${program} -batch - <<END\n${commands.join('\n')}\nEND`;

const setting = (name: string, value: string | number): string => `echo ${value} >/proc/sys/net/${name}`;
/** For a setting that an older kernel, or one without IPv6, lacks. */
const optionalSetting = (name: string, value: number): string =>
  `[ ! -e /proc/sys/net/${name} ] || ${setting(name, value)}`;

const cableOf = (host: number): string => `host${host}`;
/** Carries the frames to this host that pass through the switch. That of the supervisor carries those for the switch itself. */
const tunnelOf = (host: number): string => `tunnel${host}`;
const tableOf = (host: number): number => 100 + host;
const gatewayOf = (host: number): string => `169.254.0.${host + 1}`;
const redirectTo = (device: string): string => `action mirred egress redirect dev ${device}`;

/** Makes the socket tables of new namespaces small, and so quick to read. */
export const smallSocketTables = [
  optionalSetting('ipv4/tcp_child_ehash_entries', 4096),
  optionalSetting('ipv4/udp_child_hash_entries', 256),
].join('\n');

/** `pids` has a process in the namespace of each host. */
export function hubScript(layout: HostLayout, pids: readonly number[]): string {
  const hosts = hostsOf(layout);
  const nodes = nodeHostsOf(layout.nodes);
  const peersOf = (host: number): number[] => (host === supervisorHost ? [] : nodes.filter((node) => node !== host));
  const devices = hosts.flatMap((host) => [
    `link add ${cableOf(host)} mtu ${mtu} up type veth peer name eth0 address ${macOf(host)} mtu ${mtu} netns ${pids[host]}`,
    `link add ${tunnelOf(host)} mtu ${mtu} up type vxlan id ${host + 1} remote ${tunnelEnds.supervisor} dstport ${vxlanPort} nolearning`,
    ...peersOf(host).map((from) => `link add ${counterOf(from, host)} link ${cableOf(host)} up type macvlan`),
  ]);
  const filters = hosts.flatMap((host) => {
    const inbound = `filter add dev ${cableOf(host)} ingress protocol all priority 1 u32 match`;
    const pathTo = (to: number): string => (peersOf(host).includes(to) ? counterOf(host, to) : cableOf(to));
    const copies = peersOf(host).map((to) => `action mirred egress mirror dev ${counterOf(host, to)}`);
    return [
      `qdisc add dev ${cableOf(host)} clsact`,
      `qdisc add dev ${tunnelOf(host)} clsact`,
      ...hosts.map((to) => `${inbound} ether dst ${macOf(to)} ${redirectTo(pathTo(to))}`),
      `${inbound} ether dst ${macOf(unknownHost)} ${redirectTo(tunnelOf(supervisorHost))}`,
      // The lowest bit of the destination's first byte marks multicast and broadcast.
      ...(copies.length > 0 ? [`${inbound} u8 1 1 at -14 ${copies.join(' ')}`] : []),
      `filter add dev ${tunnelOf(host)} ingress protocol all u32 match u32 0 0 ${redirectTo(cableOf(host))}`,
      `filter add dev ${cableOf(host)} egress protocol ${probeType} priority ${probePriority} u32 match u32 0 0 ${redirectTo(tunnelOf(supervisorHost))}`,
    ];
  });
  return [
    // The hub itself must send nothing, or the counters would show traffic.
    optionalSetting('ipv6/conf/default/disable_ipv6', 1),
    batch('ip', [
      `link add uplink mtu ${tunnelMtu} up type veth peer name switch mtu ${tunnelMtu} netns ${pids[supervisorHost]}`,
      `address add ${tunnelEnds.hub}/30 dev uplink`,
      ...devices,
    ]),
    batch('tc', filters),
  ].join('\n');
}

export function hostScript(layout: HostLayout, host: number): string {
  const own = addressOfHost(layout, host);
  const subnet = `${layout.subnet}.0/24`;
  const others = hostsOf(layout).filter((other) => other !== host);
  // Without ARP, a cut link is silent instead of unreachable, and works again at once.
  const neighbour = (address: string, of: number): string =>
    `neighbour add ${address} lladdr ${macOf(of)} dev eth0 nud permanent`;
  const tunnel = [`address add ${tunnelEnds.supervisor}/30 dev switch`, 'link set switch up'];
  return [
    ...['all', 'eth0'].flatMap((device) => [
      setting(`ipv4/conf/${device}/route_localnet`, 1),
      setting(`ipv4/conf/${device}/accept_local`, 1),
      setting(`ipv4/conf/${device}/rp_filter`, 0),
    ]),
    optionalSetting('ipv6/conf/eth0/disable_ipv6', 1),
    setting('ipv4/ip_unprivileged_port_start', 0),
    // The kernel does this by default on a loopback device.
    setting('ipv4/tcp_tw_reuse', 1),
    // A reset needs a reply to each wrong segment.
    setting('ipv4/tcp_invalid_ratelimit', 0),
    ...(layout.sharesLoopback ? portRangeSettings(ephemeralPortsOf(layout, host)) : []),
    batch('ip', [
      'link set lo up',
      'link set eth0 gso_max_segs 1 up',
      `address add ${own}/24 broadcast + dev eth0 scope global`,
      ...(host === supervisorHost ? tunnel : []),
      ...others.map((other) => neighbour(addressOfHost(layout, other), other)),
      neighbour(gatewayOf(unknownHost), unknownHost),
      `route add default via ${gatewayOf(unknownHost)} dev eth0 onlink src ${own}`,
      `route add 224.0.0.0/4 dev eth0 src ${own}`,
      // The table `local` claims all of 127.0.0.0/8, so other rules must come before it.
      `rule add priority ${priorities.local} lookup local`,
      'rule delete priority 0',
      `rule add priority ${priorities.inbound} iif eth0 lookup local`,
      `rule add priority ${priorities.ownAddress} to ${own} lookup local`,
      `rule add priority ${priorities.ownAddress} to ${layout.subnet}.255 lookup local`,
      `rule add priority ${priorities.subnet} to ${subnet} lookup main`,
      ...(layout.sharesLoopback ? sharedLoopback(layout, host, neighbour) : []),
    ]),
  ].join('\n');
}

const portRangeSettings = ([first, last]: readonly [number, number]): string[] => [
  setting('ipv4/ip_local_port_range', `${first} ${last}`),
  // Closed connections must not use up so small a range.
  setting('ipv4/tcp_max_tw_buckets', Math.floor((last - first) / 2)),
];

function sharedLoopback(
  layout: HostLayout,
  host: number,
  neighbour: (address: string, of: number) => string,
): string[] {
  const hosts = hostsOf(layout);
  const rule = (priority: number, match: string, table: number | 'local'): string =>
    `rule add priority ${priority} to 127.0.0.0/8 ${match} lookup ${table}`;
  return [
    ...hosts.map((to) => neighbour(gatewayOf(to), to)),
    ...[...hosts, unknownHost].map(
      (to) => `route add default via ${gatewayOf(to)} dev eth0 onlink src 127.0.0.1 table ${tableOf(to)}`,
    ),
    ...hosts.flatMap((to) => {
      const table = to === host ? 'local' : tableOf(to);
      return [
        ...(layout.ports[to - 1] ?? []).map((port) => rule(priorities.port + 1, `dport ${port}`, table)),
        rule(priorities.range, `dport ${ephemeralPortsOf(layout, to).join('-')}`, table),
      ];
    }),
    rule(priorities.unknown, '', tableOf(unknownHost)),
  ];
}

export interface PortRoute extends Endpoint {
  readonly protocol: Protocol;
  /** The host that gets the packets. */
  readonly to: number;
}

/** Replaces the routes of a host to the ports that nodes have chosen themselves. No socket gets a `reserved` port by chance. */
export function portRoutesScript(
  host: number,
  { removed, added }: Readonly<Record<'removed' | 'added', readonly PortRoute[]>>,
  reserved: readonly number[],
): string {
  const describe = ({ protocol, host: address, port, to }: PortRoute): string =>
    `priority ${priorities.port} to ${address} ipproto ${protocol === 'tcp' ? 6 : 17} dport ${port} lookup ${to === host ? 'local' : tableOf(to)}`;
  return [
    ...(reserved.length > 0 ? [setting('ipv4/ip_local_reserved_ports', reserved.join(','))] : []),
    batch('ip', [
      ...added.map((route) => `rule add ${describe(route)}`),
      ...removed.map((route) => `rule delete ${describe(route)}`),
    ]),
  ].join('\n');
}

export type HostPair = readonly [from: number, to: number];

/** Takes links off their direct path, or puts them back. */
export function divertScript(diverted: readonly HostPair[], restored: readonly HostPair[]): string {
  const place = ([from, to]: HostPair): string => `dev ${cableOf(to)} egress protocol all priority ${from}`;
  return batch('tc', [
    ...diverted.map(
      (link) => `filter add ${place(link)} u32 match ether src ${macOf(link[0])} ${redirectTo(tunnelOf(link[1]))}`,
    ),
    ...restored.map((link) => `filter delete ${place(link)}`),
  ]);
}

/** Uses each feature of the kernel and its tools that the network needs, and prints the path of `nsenter`. */
export const trialScript = [
  setting('ipv4/conf/all/route_localnet', 1),
  batch('ip', [
    'link add one type veth peer name two',
    'link add three link one type macvlan',
    `link add four type vxlan id 1 dstport ${vxlanPort}`,
    'rule add ipproto 6 dport 1 lookup local',
  ]),
  batch('tc', [
    'qdisc add dev one clsact',
    `filter add dev one ingress protocol all u32 match u32 0 0 ${redirectTo('two')}`,
  ]),
  'command -v nsenter',
].join('\n');
