import type { System } from '../../system-under-test/contract/system.ts';

/**
 * Whether the local processes of a system are kept from the machine's files and servers. The reference systems are
 * faultline's own code, which uses only the directory and the addresses that it is given.
 */
export const needsGuard = ({ guard, processes }: System): boolean =>
  guard?.isEnabled !== false && processes?.fixedPorts !== undefined;
