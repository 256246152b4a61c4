/** Turns a role's `mock` into the command that starts it. */
import { fileURLToPath } from 'node:url';
import type { Command, NodeLaunch } from '../../contract/nodes.ts';
import type { Compiler, Context } from '../compiler.ts';
import type { Field } from '../source.ts';
import { compileRoutes, type MockRoutes } from './routes.ts';
import type { MockConfig } from './server.ts';

/** @throws the source's error for an invalid template */
export function mockStarter(
  field: Field,
  routes: MockRoutes,
  compiler: Compiler,
): (launch: NodeLaunch, globals: Context) => Promise<Command> {
  compileRoutes(field, routes, compiler);
  const usesSecrets = /\bsecrets\b/.test(JSON.stringify(routes));
  return async ({ cluster, host, clientPort, dataDirectory, dependencies = {} }, { options, secrets }) => {
    const config: MockConfig = {
      routes,
      globals: { options, ...(usesSecrets && { secrets }) },
      run: cluster,
      host,
      port: clientPort,
      directory: dataDirectory,
      addresses: dependencies,
    };
    return {
      program: process.execPath,
      arguments: [fileURLToPath(new URL('./main.ts', import.meta.url))],
      environment: { FAULTLINE_MOCK: JSON.stringify(config) },
    };
  };
}
