/** Checks that the workload brought about the situations that it exists to test. */
import { type CoverageCheck, condition } from '../../store/conditions.ts';
import type { Guarantees, Observations, ProcessEvent } from '../../store/observations.ts';
import { count as formatCount } from '../../support/format.ts';
import { setting } from '../../support/settings.ts';
import type { Restart } from '../../workloads/situations/situation.ts';
import { phaseOf, type RecordedRun } from './recorded-run.ts';

interface SituationInput extends Pick<RecordedRun, 'history' | 'run' | 'workload'> {
  readonly observations: Pick<Observations, 'processes'> & { readonly guarantees: Pick<Guarantees, 'situations'> };
}

export function situationChecks({ history, run, observations, workload }: SituationInput): CoverageCheck[] {
  const load = phaseOf(run, 'load');
  if (load === undefined) return [];
  const restarts = restartsIn(observations.processes).filter(
    ({ exitNs }) => exitNs > load.fromNs && exitNs < load.toNs,
  );
  return (workload.situations ?? [])
    .filter(({ name }) => observations.guarantees.situations?.includes(name))
    .filter(({ needsRestart }) => !needsRestart || restarts.length > 0)
    .map((situation) => {
      const { name, isMain, needsTwoClients, remedy } = situation;
      const count = situation.count(history, restarts);
      const about = { ...condition('situation', name), count };
      if (count > 0) return { ...about, ok: true, what: `${name}: ${formatCount(count)}` };
      const excuse =
        needsTwoClients && run.concurrency === 1
          ? `they need ${setting('concurrency', '2')} or more`
          : situation.whyImpossible?.(history, restarts);
      const what = `there were no ${name}`;
      return excuse === undefined
        ? { ...about, ok: !isMain, what: remedy === undefined ? what : `${what} (${remedy})` }
        : { ...about, ok: true, what: `${what} (${excuse})` };
    });
}

/** What a pass did not test. */
export const situationNotes = (checks: readonly CoverageCheck[]): string[] =>
  checks.filter(({ kind, count }) => kind === 'situation' && count === 0).map(({ what }) => `not tested: ${what}`);

export function restartsIn(events: readonly ProcessEvent[]): Restart[] {
  const exits = new Map<string, number>();
  return events.flatMap(({ node, event, atNs }) => {
    const exitNs = exits.get(node);
    if (event === 'exit') exits.set(node, atNs);
    else exits.delete(node);
    return event === 'start' && exitNs !== undefined ? [{ exitNs, startNs: atNs }] : [];
  });
}
