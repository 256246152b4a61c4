/** Finds the node that a redirect points to. */
import type { RequestTarget } from '../../system-under-test/contract/http.ts';
import { clientNodes, type Topology } from '../../system-under-test/contract/topology.ts';

/** For each node that serves clients: every `host:port` that it may advertise, also while it is down. */
export type AddressBook = Readonly<Record<string, readonly string[]>>;

/** Nodes of other roles are left out, because the headers of a request may hold credentials that are not for them. */
export const addressBookOf = (
  plan: { readonly system: { readonly topology?: Topology }; readonly nodes: readonly string[] },
  addressesOf: (node: string) => readonly string[],
): AddressBook =>
  Object.fromEntries(clientNodes(plan.system.topology, plan.nodes).map((node) => [node, addressesOf(node)]));

export const combinations = (hosts: readonly string[], ports: readonly number[]): string[] =>
  hosts.flatMap((host) => ports.map((port) => `${/^[^[].*:|^:/.test(host) ? `[${host}]` : host}:${port}`));

/** The client's own route to a node. */
interface Route {
  readonly host: string;
  readonly port: number;
  readonly tls?: object;
  readonly base?: string;
}

const defaultPorts: Readonly<Record<string, number>> = { 'http:': 80, 'ws:': 80, 'https:': 443, 'wss:': 443 };
const namesOfThisHost = ['localhost', '[::1]', '0.0.0.0', '[::]'];

/** Undefined if `location`, in a response to `from`, does not name exactly one node. No name is ever resolved. */
export function locate(
  location: string,
  from: RequestTarget,
  book: AddressBook,
  routeTo: (node: string) => Route | undefined,
): RequestTarget | undefined {
  if (!Object.hasOwn(book, from.node)) return undefined;
  const { tls, base = '' } = routeTo(from.node) ?? {};
  // The node may have lost its address since it responded, so a placeholder stands for it.
  const sameNode = 'same-node.invalid';
  const url = parse(location, `http${tls ? 's' : ''}://${sameNode}${base}${from.path.replace(/^\/?/, '/')}`);
  if (url === undefined || !Object.hasOwn(defaultPorts, url.protocol)) return undefined;

  const addressesOf = (node: string): string[] => {
    const route = routeTo(node);
    const all = [...book[node]!, ...(route === undefined ? [] : combinations([route.host], [route.port]))];
    return all.flatMap((address) => parse(`http://${address}`) ?? []).map(endpointOf);
  };
  const isRelative = url.hostname === sameNode;
  const wanted = isRelative ? addressesOf(from.node) : [endpointOf(url)];
  // Nodes behind one gateway differ only in their path prefixes.
  const matches = Object.keys(book)
    .filter((node) => (isRelative && node === from.node) || addressesOf(node).some((one) => wanted.includes(one)))
    .map((node) => ({ node, base: routeTo(node)?.base ?? '' }))
    .filter((match) => `${url.pathname}/`.startsWith(`${match.base}/`))
    .filter((match) => !isRelative || match.node === from.node || match.base !== base)
    .sort((a, b) => b.base.length - a.base.length);
  const [best, second] = matches;
  if (best === undefined || best.base === second?.base) return undefined;
  return { node: best.node, path: (url.pathname.slice(best.base.length) || '/') + url.search };
}

const parse = (text: string, base?: string): URL | undefined =>
  URL.canParse(text, base) ? new URL(text, base) : undefined;

const endpointOf = ({ protocol, hostname, port }: URL): string =>
  `${namesOfThisHost.includes(hostname) ? '127.0.0.1' : hostname}:${port || defaultPorts[protocol]}`;
