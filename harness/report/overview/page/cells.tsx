import { splitFaults } from '../../../../nemesis/fault-list.ts';
import { Scroll } from '../../page/scroll.tsx';
import { type Cell, overviewOf, type RunDot } from '../overview.ts';
import { isFailure, summarizeCell } from '../summaries.ts';
import { linkTo } from './route.ts';
import { Dot } from './run-link.tsx';

interface CellsProps {
  readonly runs: readonly RunDot[];
  /** The number of most recent runs to show per cell. */
  readonly last?: number;
  /** Added as a filter to the cells' links. */
  readonly campaign?: string | undefined;
}

/** One table per system, with a row per workload and a column per nemesis. */
export function Cells({ runs, last = Number.POSITIVE_INFINITY, campaign }: CellsProps) {
  const cells = overviewOf(runs).cells.map((cell) => ({ ...cell, runs: cell.runs.slice(-last) }));
  const systems = [...new Set(cells.map(({ system }) => system))];
  return (
    <>
      {systems.map((system) => (
        <SystemCells key={system} cells={cells.filter((cell) => cell.system === system)} campaign={campaign} />
      ))}
    </>
  );
}

function SystemCells({ cells, campaign }: { readonly cells: readonly Cell[]; readonly campaign: string | undefined }) {
  const { system } = cells[0]!;
  const workloads = [...new Set(cells.map(({ workload }) => workload))].sort();
  const nemeses = [...new Set(cells.map(({ nemesis }) => nemesis))].sort(byLength);
  const byName = new Map(cells.map((cell) => [`${cell.workload} ${cell.nemesis}`, cell]));
  return (
    <Scroll label={`${system}: workloads and faults`}>
      <table class="cells">
        <caption>{system}</caption>
        <thead>
          <tr>
            <th scope="col">Workload</th>
            {nemeses.map((nemesis) => (
              <th key={nemesis} scope="col">
                {nemesis === 'none' ? 'no faults' : splitFaults(nemesis).join(', ')}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {workloads.map((workload) => (
            <tr key={workload}>
              <th scope="row">{workload}</th>
              {nemeses.map((nemesis) => (
                <CellOf key={nemesis} cell={byName.get(`${workload} ${nemesis}`)} campaign={campaign} />
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </Scroll>
  );
}

const byLength = (a: string, b: string): number =>
  Number(b === 'none') - Number(a === 'none') || splitFaults(a).length - splitFaults(b).length || (a < b ? -1 : 1);

/** In a cell with more runs, passes are only counted. */
const maxDots = 40;

function CellOf({ cell, campaign }: { readonly cell: Cell | undefined; readonly campaign: string | undefined }) {
  if (cell === undefined) return <td class="empty" />;
  const { system, workload, nemesis, runs } = cell;
  const visible = runs.length <= maxDots ? runs : runs.filter(({ verdict }) => verdict !== 'pass').slice(-maxDots);
  return (
    <td class={runs.some(isFailure) ? 'has-failure' : ''}>
      <a href={linkTo('runs', { system, workload, nemesis, campaign })}>{summarizeCell(runs)}</a>
      <div class="dots">
        {visible.map((run) => (
          <Dot key={run.id} run={run} />
        ))}
      </div>
    </td>
  );
}
