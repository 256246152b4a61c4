import assert from 'node:assert/strict';
import {
  type ComposeProject,
  type DefinedOperations,
  defineSystem,
  type Leases,
  type SystemDefinition,
} from 'faultline';

const leases: Leases = { min: '5s', max: '30s', quietRelease: true };
const compose: ComposeProject = { file: 'compose.yaml', port: { a: 80, b: 81 }, directory: '/data' };
const operations: DefinedOperations<string> = { acquire: () => ({ token: String(2n ** 60n) }), release: () => true };
const definition: SystemDefinition<string> = {
  name: 'locks',
  start: { image: 'locks', clientPort: 80, directory: '/data' },
  connect: ({ host, port }) => `${host}:${port}`,
  excludeFaults: ['clock'],
  compose,
  leases,
  operations,
};
assert.equal(defineSystem(definition).name, 'locks');

export const portOf = ({ port }: ComposeProject): number | undefined => (typeof port === 'object' ? port.a : port);

// @ts-expect-error a port is not text
export const wrongPort: ComposeProject = { port: '80' };
// @ts-expect-error a token is not a flag
export const wrongToken: DefinedOperations<string> = { acquire: () => ({ token: true }) };
// @ts-expect-error a command is a list
export const wrongCommand: SystemDefinition<string>['start'] = { command: 'locks' };
