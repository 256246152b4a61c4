import { randomInt } from 'node:crypto';
import net from 'node:net';
import { UsageError } from '../../support/errors.ts';
import type { ClusterPlan } from '../cluster/environment.ts';

const host = '127.0.0.1';

/** @throws UsageError if a port derived from `basePort` is unavailable. Nothing has been started at that point. */
export async function assertPortsAvailable({ basePort, nodes }: ClusterPlan): Promise<void> {
  if (basePort === undefined) return;
  const last = basePort + nodes.length - 1;
  if (last > 65_535)
    throw new UsageError(`--base-port ${basePort}: ${nodes.length} nodes would need ports up to ${last}`);
  const used = await portsInUse(nodes.map((_, index) => basePort + index));
  if (used.length === 0) return;
  const conflicts = used.map((port) => `port ${port} (for ${nodes[port - basePort]})`).join(', ');
  throw new UsageError(`--base-port ${basePort}: ${conflicts} cannot be used; choose another port or omit the option`);
}

/** Below Linux's ephemeral range (32768), so that a port is not reassigned while its node is down. */
const lowest = 20_000;
const highest = 32_000;

/**
 * Finds unused ports for systems that need fixed ones. On Linux they stay reserved against other runs until this
 * process exits, even while their node is down.
 */
export async function freePorts(count: number): Promise<readonly number[]> {
  const found = new Set<number>();
  while (found.size < count) {
    const port = randomInt(lowest, highest);
    if (!found.has(port) && (await isFree(port)) && (await claim(`port-${port}`))) found.add(port);
  }
  return [...found];
}

/** The first three bytes of addresses that no other run has, until this process exits. */
export async function freeSubnet(): Promise<string> {
  for (;;) {
    const subnet = `127.${randomInt(64, 255)}.${randomInt(256)}`;
    if (await claim(`subnet-${subnet}`)) return subnet;
  }
}

/** @throws UsageError if the machine cannot listen on them at a node's address. Clients could then reach another server. */
export async function assertStockPortsAvailable(
  address: string,
  ports: Readonly<Record<string, number | undefined>>,
): Promise<void> {
  for (const [field, port] of Object.entries(ports)) {
    const code = port === undefined ? undefined : await bindError(port, address);
    if (code === 'EADDRINUSE')
      throw new UsageError(
        `start.${field}: another program listens on port ${port} at every address of this machine; stop it, or choose another port`,
      );
    if (code !== undefined && field === 'clientPort')
      throw new UsageError(
        `start.${field}: faultline cannot listen on port ${port} for its clients (${code}); choose one from 1024 on`,
      );
  }
}

/** Reserves a name with an abstract socket (unix(7)), which disappears with this process. False if already reserved. */
function claim(name: string): Promise<boolean> {
  if (process.platform !== 'linux') return Promise.resolve(true);
  return new Promise((resolve) => {
    const server = net.createServer().unref();
    server.once('error', () => resolve(false));
    server.listen(`\0faultline-${name}`, () => resolve(true));
  });
}

async function portsInUse(ports: readonly number[]): Promise<number[]> {
  const free = await Promise.all(ports.map((port) => isFree(port)));
  return ports.filter((_, index) => free[index] !== true);
}

const isFree = async (port: number): Promise<boolean> => (await bindError(port, host)) === undefined;

function bindError(port: number, address: string): Promise<string | undefined> {
  return new Promise((resolve) => {
    const server = net.createServer();
    server.once('error', ({ code, message }: NodeJS.ErrnoException) => resolve(code ?? message));
    server.listen({ host: address, port, exclusive: true }, () => server.close(() => resolve(undefined)));
  });
}
