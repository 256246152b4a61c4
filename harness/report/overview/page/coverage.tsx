import { count, counted } from '../../../support/format.ts';
import { Scroll } from '../../page/scroll.tsx';
import type { RunDot } from '../overview.ts';
import type { CoverageCell, CoverageTable } from '../updates.ts';
import { Dot } from './run-link.tsx';

interface CoverageProps {
  readonly tables: readonly CoverageTable[];
  readonly runs: readonly RunDot[];
}

/** A row for each workload, and a column for each kind of fault. A run is in the column of each fault that it had. */
export function Coverage({ tables, runs }: CoverageProps) {
  const byId = new Map(runs.map((run) => [run.id, run]));
  return (
    <>
      {tables.map(({ system, faults, rows }) => (
        <Scroll key={system} label={`${system}: workloads and kinds of fault`}>
          <table class="coverage">
            <caption>{system}</caption>
            <thead>
              <tr>
                <th scope="col">Workload</th>
                {faults.map((fault) => (
                  <th key={fault} scope="col">
                    {fault === 'none' ? 'no faults' : fault}
                  </th>
                ))}
              </tr>
            </thead>
            <tbody>
              {rows.map(({ workload, cells }) => (
                <tr key={workload}>
                  <th scope="row">{workload}</th>
                  {cells.map((cell, at) => (
                    <Cell key={faults[at]} cell={cell} byId={byId} />
                  ))}
                </tr>
              ))}
            </tbody>
          </table>
        </Scroll>
      ))}
      <p class="muted">
        Each cell has the number of injections, and a mark for each run. A run that failed is marked under all of its
        faults; shrink it to learn which ones matter.
      </p>
    </>
  );
}

function Cell({ cell, byId }: { readonly cell: CoverageCell; readonly byId: ReadonlyMap<string, RunDot> }) {
  const { state, why, runs, injections, ids } = cell;
  const style = state.replace(' ', '-');
  if (runs === 0)
    return (
      <td class={style} title={why}>
        {state}
      </td>
    );
  const shown = ids.flatMap((id) => byId.get(id) ?? []);
  return (
    <td class={style} title={`${counted(injections, 'injection')} in ${counted(runs, 'run')}`}>
      {injections > 0 ? count(injections) : state}
      <div class="dots">
        {shown.map((run) => (
          <Dot key={run.id} run={run} />
        ))}
        {runs > shown.length && <small>+{count(runs - shown.length)}</small>}
      </div>
    </td>
  );
}
