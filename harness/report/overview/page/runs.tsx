import { count, counted } from '../../../support/format.ts';
import { Scroll } from '../../page/scroll.tsx';
import { type FilterName, filterRuns, valuesOf } from '../filter.ts';
import { type RunDot, stateOf } from '../overview.ts';
import { formatMinute, seedOrRaces } from '../summaries.ts';
import { linkTo, navigate, type Route } from './route.ts';
import { Dot, RunLink } from './run-link.tsx';

const pageSize = 100;

interface RunsProps {
  readonly runs: readonly RunDot[];
  readonly query: Route['query'];
  /** Whether runs can be selected for comparison. */
  readonly comparable: boolean;
}

/** The list of runs, newest first. Its filters and its length are kept in the URL. */
export function Runs({ runs, query, comparable }: RunsProps) {
  const rows = Math.max(pageSize, Number(query.rows) || 0);
  const showMore = (): void => navigate(linkTo('runs', { ...query, rows: String(rows + pageSize) }), { quietly: true });
  const found = filterRuns(runs, query);
  const compared = runs.find(({ id }) => id === query.compare);
  return (
    <>
      <h1>Runs</h1>
      <Filters runs={runs} query={query} />
      {compared && (
        <p class="notice">
          Comparing {nameOf(compared)}, {seedOrRaces(compared)}. Select the other run below, or{' '}
          <a href={linkTo('runs', { ...query, compare: undefined })}>cancel</a>.
        </p>
      )}
      <p role="status">
        {found.length === runs.length
          ? counted(runs.length, 'run')
          : `${count(found.length)} of ${counted(runs.length, 'run')}`}
      </p>
      <Scroll label="Runs">
        <table class="runs">
          <thead>
            <tr>
              <th scope="col">Verdict</th>
              <th scope="col">Run</th>
              <th scope="col">Summary</th>
              <th scope="col">Started (UTC)</th>
              {comparable && <th scope="col">Compare</th>}
            </tr>
          </thead>
          <tbody>
            {found.slice(0, rows).map((run) => (
              <Row key={run.id} run={run} query={query} comparable={comparable} />
            ))}
          </tbody>
        </table>
      </Scroll>
      {found.length > rows && (
        <button type="button" onClick={showMore}>
          Show {count(Math.min(pageSize, found.length - rows))} more
        </button>
      )}
    </>
  );
}

export const nameOf = ({ system, workload, nemesis }: RunDot): string =>
  `${system} · ${workload} · ${nemesis === 'none' ? 'no faults' : nemesis}`;

function Row({ run, query, comparable }: { readonly run: RunDot } & Omit<RunsProps, 'runs'>) {
  const { id, verdict, headline, startedAt, bugs, commit, missing } = run;
  const compare = query.compare;
  return (
    <tr>
      <td class="verdict">
        <Dot run={run} /> {stateOf(run)}
      </td>
      <td class="prose">
        <RunLink run={run}>{nameOf(run)}</RunLink>
        <small>
          {seedOrRaces(run)}
          {bugs.length > 0 && ` · planted bug ${bugs.join(', ')}`}
          {commit !== undefined && ` · ${commit}`}
          {missing && ' · its files were deleted'}
        </small>
      </td>
      <td class="prose what">{verdict !== 'pass' && <span title={headline}>{headline}</span>}</td>
      <td>{formatMinute(startedAt)}</td>
      {comparable && (
        <td>
          {!missing && id !== compare && (
            <a
              href={compare ? linkTo('compare', { a: compare, b: id }) : linkTo('runs', { ...query, compare: id })}
              aria-label={`${compare ? 'Compare with' : 'Compare'} ${nameOf(run)}, ${seedOrRaces(run)}`}
            >
              {compare ? 'with this' : 'compare'}
            </a>
          )}
        </td>
      )}
    </tr>
  );
}

const labels: Readonly<Record<FilterName, string>> = {
  verdict: 'Verdict',
  system: 'System',
  workload: 'Workload',
  nemesis: 'Faults',
  kind: 'Failure',
  also: 'Other failure',
  fault: 'Associated fault',
  date: 'Date (UTC)',
  commit: 'Commit',
  campaign: 'Campaign',
  bug: 'Planted bug',
};

function Filters({ runs, query }: Pick<RunsProps, 'runs' | 'query'>) {
  return (
    <search class="tools">
      {(Object.keys(labels) as FilterName[]).map((name) => (
        <FilterSelect key={name} name={name} runs={runs} query={query} />
      ))}
      <label>
        Search
        <input
          type="search"
          value={query.text ?? ''}
          onInput={({ currentTarget }) =>
            navigate(linkTo('runs', { ...query, text: currentTarget.value }), { quietly: true })
          }
        />
      </label>
    </search>
  );
}

/** Hidden unless there are several values or the filter is set. */
function FilterSelect({ name, runs, query }: { readonly name: FilterName } & Pick<RunsProps, 'runs' | 'query'>) {
  const chosen = query[name] ?? '';
  const values = new Set(runs.flatMap((run) => valuesOf(run, name)));
  if (chosen !== '') values.add(chosen);
  if (values.size < 2 && chosen === '') return null;
  return (
    <label>
      {labels[name]}
      <select
        value={chosen}
        onChange={({ currentTarget }) => navigate(linkTo('runs', { ...query, [name]: currentTarget.value }))}
      >
        <option value="">any</option>
        {[...values].sort().map((value) => (
          <option key={value} value={value}>
            {name === 'nemesis' && value === 'none' ? 'no faults' : value}
          </option>
        ))}
      </select>
    </label>
  );
}
