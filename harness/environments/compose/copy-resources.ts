/** Gives a copy of a Compose project its own volumes, networks, container names and host ports. */
import { combinations } from '../../client/address-book.ts';
import {
  boundDirectory,
  type Config,
  type ConfiguredService,
  containerIn,
  type Port,
  parseMount,
  type Resource,
} from '../../config/compose-config.ts';
import { type ShareList, sharesResource } from '../../config/compose-sharing.ts';

/** The container label with the host addresses at which the files publish a port. */
export const publishedLabel = (port: number | string): string => `faultline.published.${port}`;

export function withOwnResources(config: Config, share: ShareList): Config {
  const written = writableSources(config);
  const volumes = mapValues(config.volumes ?? {}, (volume, key) =>
    written.includes(key) && !sharesResource(share, config, 'volumes', key) ? ownVolume(volume) : volume,
  );
  const networks = mapValues(config.networks ?? {}, (network, key) =>
    sharesResource(share, config, 'networks', key) ? network : unnamed(network),
  );
  const services = mapValues(config.services, (service) =>
    withFreePorts(withoutContainerNames(service, config), share),
  );
  return { ...config, services, volumes, networks };
}

export const mapValues = <Value>(
  record: Readonly<Record<string, Value>>,
  change: (value: Value, key: string) => Value,
): Record<string, Value> => Object.fromEntries(Object.entries(record).map(([key, value]) => [key, change(value, key)]));

/** The paths and the keys of volumes that some service mounts without `:ro`. */
export const writableSources = ({ services }: Config): string[] =>
  Object.values(services)
    .flatMap(({ volumes = [] }) => volumes.map(parseMount))
    .flatMap(({ source, read_only }) => (source === undefined || read_only ? [] : source));

/** Compose then creates it, under a name that it derives from the project's. */
function unnamed(resource: Resource | null): Resource {
  const { name: _name, external: _external, ...rest } = resource ?? {};
  return rest;
}

/** A driver's options may name storage that exists, such as an NFS export. A bound directory is copied later. */
function ownVolume(volume: Resource | null): Resource {
  const options = volume?.driver_opts;
  return options === undefined || options.type === 'tmpfs' || boundDirectory(volume) ? unnamed(volume) : {};
}

/** Other services still reach the container by its name, which becomes an alias. */
function withoutContainerNames(
  { container_name: alias, ...service }: ConfiguredService,
  config: Config,
): ConfiguredService {
  const byService = (reference: string, prefix = 'service:'): string => {
    const container = containerIn(reference);
    const [owner] =
      Object.entries(config.services).find(([, one]) => container && one.container_name === container) ?? [];
    return owner === undefined ? reference : reference.replace(`container:${container}`, `${prefix}${owner}`);
  };
  const { network_mode, pid, ipc, volumes_from, networks = { default: null } } = service;
  return {
    ...service,
    ...(network_mode && { network_mode: byService(network_mode) }),
    ...(pid && { pid: byService(pid) }),
    ...(ipc && { ipc: byService(ipc) }),
    ...(volumes_from && { volumes_from: volumes_from.map((reference) => byService(reference, '')) }),
    ...(alias !== undefined &&
      network_mode === undefined && {
        networks: mapValues(networks, (network) => ({
          ...network,
          aliases: [...new Set([...(network?.aliases ?? []), alias])],
        })),
      }),
  };
}

function withFreePorts(service: ConfiguredService, share: ShareList): ConfiguredService {
  if (service.ports === undefined) return service;
  const labels = { ...service.labels };
  const ports = service.ports.map((port) => {
    const { host, published, target, protocol } = parsePort(port);
    if (published === '' || share.some((one) => `${one}` === published)) return port;
    if (protocol === 'tcp' && /^\d+$/.test(published)) {
      const label = publishedLabel(target);
      labels[label] = [labels[label] ?? [], combinations([host || '0.0.0.0'], [Number(published)])].flat().join(',');
    }
    return `127.0.0.1::${target}/${protocol}`;
  });
  return { ...service, labels, ports: [...new Set(ports)] };
}

/** Compose 1 prints some ports as `[IP:][PUBLISHED:]TARGET[/PROTOCOL]`, where IP may have colons. */
function parsePort(port: Port): Record<'host' | 'published' | 'target' | 'protocol', string> {
  if (typeof port === 'object') {
    const { host_ip = '', published = '', target, protocol = 'tcp' } = port;
    return { host: host_ip, published: `${published}`, target: `${target}`, protocol };
  }
  const [address = '', protocol = 'tcp'] = `${port}`.split('/');
  const [target = '', published = '', ...host] = address.split(':').reverse();
  return { host: host.reverse().join(':'), published, target, protocol };
}
