import { serviceRoles, type Topology } from '../../../system-under-test/contract/topology.ts';

/** The note for a system with services whose nodes could use another database server unnoticed. */
export const unwatchedNotes = (topology: Topology | undefined, where: string): string[] =>
  serviceRoles(topology).length === 0
    ? []
    : [`connections to database servers outside the run are not watched ${where}`];
