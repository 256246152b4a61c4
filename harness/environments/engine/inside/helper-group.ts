/** Distinguishes faultline's processes and connections from those of a node, which may have any uid. */
export const helperGid = 64917;

/** An iptables match. --socket-exists exempts the last packets of faultline's closed sockets, which have no owner. */
export const ofNode = `-m owner --socket-exists ! --gid-owner ${helperGid}`;
