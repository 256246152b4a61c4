/** The TCP sockets of this network namespace. */
import type { Endpoint } from '../../../../system-under-test/contract/topology.ts';
import { readSocketTable } from '../../network/socket-table.ts';

export interface Sockets {
  readonly listening: readonly Endpoint[];
  /** The remote ends of open and recently closed connections. */
  readonly remote: readonly Endpoint[];
}

export async function readSockets(): Promise<Sockets> {
  const rows = readSocketTable('tcp');
  return {
    listening: distinct(rows.filter(({ state }) => state === 'listening').map(({ local }) => local)),
    remote: distinct(rows.filter(({ state }) => state !== 'listening').map(({ remote }) => remote)),
  };
}

const distinct = (endpoints: readonly Endpoint[]): Endpoint[] => [
  ...new Map(endpoints.map((endpoint) => [`${endpoint.host} ${endpoint.port}`, endpoint])).values(),
];
