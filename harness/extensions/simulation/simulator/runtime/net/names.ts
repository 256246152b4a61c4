/** Resolves the names of the simulated machine, and refuses every other use of the resolver. */
import dns from 'node:dns';
import { currentProcess } from '../current.ts';
import { isLoopback, routingAdvice } from './addresses.ts';
import { binding } from './bindings.ts';
import { currentHost } from './host.ts';
import { intercept, refuseCalls } from './intercept.ts';

interface LookupRequest {
  oncomplete(status: number, addresses: string[]): void;
}

export function patchNames(): void {
  const resolver = binding<{ ChannelWrap: { prototype: object } }>('cares_wrap');
  // Below `dns.lookup`, so that Node still validates the options and formats the result.
  intercept(resolver, 'getaddrinfo', (_, args) => {
    const [request, name, family] = args as [LookupRequest, string, number];
    const process = currentProcess()!;
    const address = addressOf(name, family);
    process.request(() => request.oncomplete(0, [address]));
    return 0;
  });
  // This form may have kept the real `getaddrinfo`.
  intercept(dns.promises, 'lookup', (_, [name, options]) => {
    const { promise, settle } = lookupResult();
    dns.lookup(name as string, (options ?? {}) as dns.LookupOptions, settle);
    return promise;
  });
  const { prototype } = resolver.ChannelWrap;
  const queries = Object.getOwnPropertyNames(prototype).filter((name) => /^query|^getHostByAddr$/.test(name));
  refuseCalls(
    prototype,
    queries,
    (_, [, name]) => `queries a name server for ${name} (dns.resolve or dns.reverse)`,
    'use dns.lookup',
  );
  // gRPC clients look for a service configuration.
  intercept(prototype, 'queryTxt', (channel, args, refuse) => {
    const [request, name] = args as [{ oncomplete(code: string): void }, string];
    if (!isLoopback(name)) return refuse.apply(channel, args);
    currentProcess()!.request(() => request.oncomplete('ENODATA'));
    return 0;
  });
  refuseCalls(
    resolver,
    ['getnameinfo'],
    (_, [, address]) => `looks up ${address} (dns.lookupService)`,
    'use the address itself',
  );
  refuseCalls(
    dns.promises,
    ['lookupService'],
    (_, [address]) => `looks up ${address} (dns.lookupService)`,
    'use the address itself',
  );
}

function addressOf(name: string, family: number): string {
  if (isLoopback(name)) return family === 6 ? '::1' : '127.0.0.1';
  const { network, process } = currentHost()!;
  const routed = network.ports.routedAddress(name);
  if (routed === undefined)
    return process.refuse(`looks up ${name}, outside the cluster (dns.lookup)`, routingAdvice(name));
  return family === 6 ? process.refuse(`looks up an IPv6 address of ${name} (dns.lookup)`, 'allow IPv4') : routed;
}

type Settle = (error: Error | null, address: string | dns.LookupAddress[], family?: number) => void;

/** The call stays outside the promise's executor, because invalid options throw synchronously. */
function lookupResult(): { promise: Promise<unknown>; settle: Settle } {
  let settle!: Settle;
  const promise = new Promise((resolve, reject) => {
    settle = (error, address, family) =>
      error === null ? resolve(Array.isArray(address) ? address : { address, family }) : reject(error);
  });
  return { promise, settle };
}
