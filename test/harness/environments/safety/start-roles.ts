import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { defineSystem } from '../../../../harness/config/define-system.ts';
import { localEnvironment } from '../../../../harness/environments/local/local.ts';
import { serviceProvider } from '../../../../harness/environments/services/provide.ts';
import type { System } from '../../../../system-under-test/contract/system.ts';
import { managedNodes } from '../../../../system-under-test/contract/topology.ts';

type Defer = (cleanUp: () => void | Promise<void>) => void;

export function scratchDirectory(defer: Defer): string {
  const directory = mkdtempSync(join(tmpdir(), 'faultline-test-'));
  defer(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

/** Starts the roles, and then an application that runs `program`. Its `url` of `db` leads through the proxies. */
export async function startRoles(defer: Defer, roles: Record<string, object>, program = '', fields = {}) {
  const directory = scratchDirectory(defer);
  let url = '';
  const app = {
    dependsOn: Object.keys(roles),
    start({ urls, port }: { urls: { db?: string }; port: number }) {
      url = urls.db ?? '';
      const command = [process.execPath, '-e', `${program}; net.createServer().listen(${port}, '127.0.0.1')`];
      return { command, environment: { DATABASE_URL: url } };
    },
  };
  const definition = { name: 'shop', connect: () => 1, operations: {}, clientsUse: 'app', roles: { ...roles, app } };
  const system = serviceProvider({ nodes: 'processes' })(
    defineSystem({ ...definition, ...fields } as never) as unknown as System,
  );
  const topology = system.topology!;
  const plan = { system, nodes: managedNodes(topology), options: {}, bugs: [], seed: 1, clientProcesses: 0 };
  const where = { runDirectory: directory, storeDirectory: directory };
  const running = await localEnvironment().start({ ...plan, ...where }, new AbortController().signal);
  defer(() => running.stop());
  return { url, running, topology };
}
