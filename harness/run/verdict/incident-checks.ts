/** The conditions that an incident leaves unmet, apart from those of the run's phases. */
import { type CoverageCheck, condition } from '../../store/conditions.ts';
import type { Incident, Observations } from '../../store/observations.ts';

export const everyReplayedFault = 'every replayed fault';

export const incidentChecks = ({ incidents }: Observations): CoverageCheck[] =>
  incidents.flatMap((incident) => {
    const about = conditionOf(incident);
    return about === undefined ? [] : { ...about, ok: false, what: incident.what };
  });

function conditionOf(incident: Incident): Omit<CoverageCheck, 'ok' | 'what'> | undefined {
  switch (incident.kind) {
    case 'needs-restart':
      return { ...condition('recovered'), name: 'recovered by itself', doubt: 'needs-restart' };
    case 'unfinished-start':
      return { ...condition('recovered'), name: 'afterStart succeeded' };
    case 'failed-repair':
      return { ...condition('recovered'), name: 'repair succeeded', doubt: 'failed-repair' };
    case 'final-stall':
      return { ...condition('recovered'), name: 'final operations without a stall', doubt: 'outage' };
    case 'unconverged':
      return { ...condition('recovered'), name: 'replicas converged', doubt: 'no-convergence' };
    case 'outside-server':
      return { ...condition('fault-effect', 'every fault'), doubt: 'outside-server' };
    case 'unread-assertions':
      return condition('assertions');
    case 'unrecorded-call':
      return condition('mock-calls');
    case 'missed-roles':
      return { ...condition('fault-effect', everyReplayedFault), doubt: 'missed-role' };
    case 'missed-fault':
      return { ...condition('fault-effect', `replayed ${incident.subject ?? 'faults'}`), cause: 'missed' };
    default:
      return undefined;
  }
}
