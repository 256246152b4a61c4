/** The node runs unprivileged: no server should need more. */
export const nodeUser = { uid: 1000, gid: 1000 };
