import { allPids, textOf } from '../../../support/process-scan.ts';
import type { OutsideAttempt } from '../../network/hosts/host-network.ts';
import { accepts } from '../../network/hosts/host-sockets.ts';
import { socketsOf } from '../../network/socket-owners.ts';
import { readSocketTable } from '../../network/socket-table.ts';

/** The only argument of a supervisor is its `SupervisorConfig`. */
const isSupervisor = (pid: number): boolean => textOf(`/proc/${pid}/cmdline`).includes('"harnessPid":');

/**
 * Parallel runs of a program with fixed ports relay the same ports. A node that starts before its peer then meets the
 * relay of another run, which is no server of the user. The supervisor cannot identify it, since it may not inspect its siblings.
 */
export function isRelayOfOtherRun({ protocol, isOnMachine, ...address }: OutsideAttempt): boolean {
  if (!isOnMachine) return false;
  const relays = allPids().filter(isSupervisor).flatMap(socketsOf);
  return readSocketTable(protocol, ({ localPort }) => localPort === address.port)
    .filter(({ local, remote }) => remote.port === 0 && accepts(local, address))
    .every(({ inode }) => relays.includes(inode));
}
