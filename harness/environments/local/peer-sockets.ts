import { canIdentifySocketOwners, socketsOf } from '../network/socket-owners.ts';
import { readSocketTable } from '../network/socket-table.ts';

/** Whether a node has a UDP socket, or a TCP connection to another node. `pids` has the processes of each node. */
export async function havePeerSockets(pids: readonly (readonly number[])[]): Promise<boolean> {
  if (!canIdentifySocketOwners) return false;
  const owners = new Map(pids.flatMap((own, node) => own.flatMap(socketsOf).map((inode) => [inode, node] as const)));
  if (readSocketTable('udp', ({ inode }) => owners.has(inode)).length > 0) return true;
  const own = readSocketTable('tcp', ({ inode }) => owners.has(inode));
  const listeners = own.filter(({ state }) => state === 'listening');
  return own.some(({ remote, inode }) =>
    listeners.some((one) => one.local.port === remote.port && owners.get(one.inode) !== owners.get(inode)),
  );
}
