/** A copy keeps a fixed subnet, because services may have its addresses in their settings. */
import { BlockList, isIP } from 'node:net';
import type Docker from 'dockerode';
import type { Config } from '../../config/compose-config.ts';
import { composeLabels } from '../../config/compose-services.ts';
import { UsageError } from '../../support/errors.ts';

/**
 * `config` is that of the copy, and `project` the name of the original.
 * @throws UsageError if the engine would refuse to create one of its networks
 */
export async function requireFreeSubnets(engine: Docker, config: Config, project: string): Promise<void> {
  const existing = await engine.listNetworks();
  // Swarm's networks and other IPAM drivers have their own address spaces.
  const local = existing.filter(({ Scope, IPAM }) => Scope !== 'swarm' && isDefaultDriver(IPAM?.Driver));
  for (const key of usedNetworks(config)) {
    const { name, external, ipam } = config.networks?.[key] ?? {};
    if (external || existing.some(({ Name }) => Name === name) || !isDefaultDriver(ipam?.driver)) continue;
    for (const { subnet = '' } of ipam?.config ?? []) {
      const other = local.find(({ IPAM }) => IPAM?.Config?.some(({ Subnet = '' }) => overlap(subnet, Subnet)));
      if (other === undefined) continue;
      throw new UsageError(
        `a copy of the Compose project '${project}' cannot get its network '${key}', because the fixed subnet ${subnet} overlaps that of the network '${other.Name}': ${remedyFor(other, project)}`,
      );
    }
  }
}

const isDefaultDriver = (driver: string | undefined): boolean => !driver || driver === 'default';

const usedNetworks = ({ services }: Config): Set<string> =>
  new Set(
    Object.values(services).flatMap(({ network_mode, networks = { default: null } }) =>
      network_mode === undefined ? Object.keys(networks) : [],
    ),
  );

/** A stopped project keeps its networks, so `stop` is not enough. */
function remedyFor({ Labels }: Docker.NetworkInspectInfo, project: string): string {
  const owner = Labels?.[composeLabels.project];
  if (owner === undefined) return 'remove that network, or change the subnet';
  if (owner === project)
    return "stop the project with 'docker compose down', or set compose.join to test its running containers";
  return `wait until the Compose project '${owner}' has ended, stop it with 'docker compose down', or change the subnet`;
}

/** Two subnets are either disjoint or nested. */
const overlap = (one: string, other: string): boolean => containsStart(one, other) || containsStart(other, one);

/** False for an invalid subnet, which Compose reports. */
function containsStart(outer: string, inner: string): boolean {
  const [address = '', prefix] = outer.split('/');
  const [start = ''] = inner.split('/');
  const version = isIP(address);
  const bits = Number(prefix);
  const isValid = version !== 0 && Number.isInteger(bits) && bits >= 0 && bits <= (version === 4 ? 32 : 128);
  if (!isValid || isIP(start) !== version) return false;
  const family = version === 4 ? 'ipv4' : 'ipv6';
  const list = new BlockList();
  list.addSubnet(address, bits, family);
  return list.check(start, family);
}
