/** Resolves the names of the simulated machine, and refuses every other use of the resolver. */
import dns from 'node:dns';
import { currentProcess } from '../current.ts';
import { isLoopback } from './addresses.ts';
import { binding } from './bindings.ts';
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
    if (!isLoopback(name)) process.refuse(`looks up ${name}, outside the cluster (dns.lookup)`);
    process.request(() => request.oncomplete(0, [family === 6 ? '::1' : '127.0.0.1']));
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
  refuseCalls(prototype, queries, (_, [, name]) => `queries a name server for ${name} (dns.resolve or dns.reverse)`);
  refuseCalls(resolver, ['getnameinfo'], (_, [, address]) => `looks up ${address} (dns.lookupService)`);
  refuseCalls(dns.promises, ['lookupService'], (_, [address]) => `looks up ${address} (dns.lookupService)`);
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
