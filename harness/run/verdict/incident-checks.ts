/** The conditions that an incident leaves unmet, apart from those of the run's phases. */
import { type CoverageCheck, condition } from '../../store/conditions.ts';
import { type Incident, incidentIn, type Observations } from '../../store/observations.ts';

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
  const { allowed = [], unmet = [] } = Object.groupBy(all, (check) => (isAllowed(check) ? 'allowed' : 'unmet'));
  const { lasting = [], others = [] } = Object.groupBy(allowed, ({ doubt }) =>
    doubt === 'no-convergence' ? 'lasting' : 'others',
  );
  return { checks: [...unmet, ...lasting.map(asPermitted)], notes: others.map(({ what }) => permitted(what)) };
}

const permitted = (what: string): string => `${what}; 'allowDoubts' permits that`;

/** Part of the final state is then unchecked, so the headline of a pass states it. */
export const asPermitted = ({ doubt: _, ...check }: CoverageCheck): CoverageCheck => ({
  ...check,
  ok: true,
  weak: true,
  what: permitted(check.what),
});

/** Whether the system declares that it may need an operator. A failure of the harness is no such case. */
export const mayNeedOperator = (observations: Observations): boolean =>
  observations.guarantees.allowDoubts?.includes('no-recovery') === true &&
  incidentIn(observations, 'heal-failed', 'stopped-early', 'interrupted') === undefined;

function conditionOf(incident: Incident): Omit<CoverageCheck, 'ok' | 'what'> | undefined {
  switch (incident.kind) {
    case 'needs-restart':
      return { ...condition('recovered'), name: 'recovered by itself', doubt: 'needs-restart' };
    case 'unconverged':
      return { ...condition('recovered'), name: 'replicas converged', doubt: 'no-convergence' };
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
