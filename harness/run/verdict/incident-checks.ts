/** The conditions that an incident leaves unmet, apart from those of the run's phases. */
import { type CoverageCheck, condition } from '../../store/conditions.ts';
import type { Incident, Observations } from '../../store/observations.ts';

export const everyReplayedFault = 'every replayed fault';

interface IncidentResult {
  readonly checks: readonly CoverageCheck[];
  /** About the incidents that the system declares as its normal behavior. */
  readonly notes: readonly string[];
}

export function checkIncidents({ incidents, guarantees }: Observations): IncidentResult {
  const all = incidents.flatMap((incident) => {
    const about = conditionOf(incident);
    return about === undefined ? [] : { ...about, ok: false, what: incident.what };
  });
  const isAllowed = ({ doubt = 'incomplete' }: CoverageCheck): boolean => !!guarantees.allowDoubts?.includes(doubt);
  return {
    checks: all.filter((check) => !isAllowed(check)),
    notes: all.filter(isAllowed).map(({ what }) => `${what}; 'allowDoubts' permits that`),
  };
}

function conditionOf(incident: Incident): Omit<CoverageCheck, 'ok' | 'what'> | undefined {
  switch (incident.kind) {
    case 'needs-restart':
      return { ...condition('recovered'), name: 'recovered by itself', doubt: 'needs-restart' };
    case 'outside-server':
      return { ...condition('fault-effect', 'every fault'), doubt: 'outside-server' };
    case 'missed-roles':
      return { ...condition('fault-effect', everyReplayedFault), doubt: 'missed-role' };
    case 'missed-fault':
      return { ...condition('fault-effect', `replayed ${incident.subject ?? 'faults'}`), cause: 'missed' };
    default:
      return undefined;
  }
}
