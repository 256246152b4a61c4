import { useEffect, useState } from 'preact/hooks';
import { Scroll } from '../../page/scroll.tsx';
import { comparisonOf } from '../comparison.ts';
import type { RunDot } from '../overview.ts';
import { seedOrRaces } from '../summaries.ts';
import type { RunDetails } from '../updates.ts';
import { linkTo } from './route.ts';
import { Dot, RunLink } from './run-link.tsx';
import { nameOf } from './runs.tsx';

interface CompareProps {
  readonly a: string;
  readonly b: string;
  readonly runs: readonly RunDot[];
}

/** Shows two runs side by side and highlights the differences. */
export function Compare({ a, b, runs }: CompareProps) {
  const one = useDetails(a, runs);
  const other = useDetails(b, runs);
  const problems = [one, other].filter((details) => typeof details === 'string');
  return (
    <>
      <h1>Compare two runs</h1>
      {problems.map((problem) => (
        <p key={problem} class="notice" role="alert">
          {problem}
        </p>
      ))}
      {a === '' || b === '' || problems.length > 0 ? (
        <p>
          Select two runs in the <a href={linkTo('runs')}>list of runs</a>.
        </p>
      ) : (
        <Scroll label="Comparison">
          <table class="compare">
            <thead>
              <tr>
                <td />
                <Head run={runs.find(({ id }) => id === a)} id={a} />
                <Head run={runs.find(({ id }) => id === b)} id={b} />
              </tr>
            </thead>
            {typeof one === 'object' &&
              typeof other === 'object' &&
              comparisonOf(one, other).map((part) => <Part key={part.title} {...part} />)}
          </table>
        </Scroll>
      )}
    </>
  );
}

function Head({ run, id }: { readonly run: RunDot | undefined; readonly id: string }) {
  return (
    <th scope="col">
      {run === undefined ? (
        id
      ) : (
        <>
          <Dot run={run} />{' '}
          <RunLink run={run}>
            {nameOf(run)}, {seedOrRaces(run)}
          </RunLink>
        </>
      )}
    </th>
  );
}

function Part({ title, lines }: ReturnType<typeof comparisonOf>[number]) {
  return (
    <tbody>
      <tr>
        <th scope="rowgroup" colSpan={3}>
          {title}
        </th>
      </tr>
      {lines.map(({ what, values: [one, other] }) => (
        <tr key={what} class={one === other ? 'same' : 'differs'}>
          <th scope="row">{what}</th>
          <td>{one}</td>
          <td>{other}</td>
        </tr>
      ))}
    </tbody>
  );
}

/** The records of a run, or the reason why there are none. Undefined while loading. */
function useDetails(id: string, runs: readonly RunDot[]): RunDetails | string | undefined {
  const [loaded, setLoaded] = useState<{ id: string; details: RunDetails | string }>();
  const isRunning = runs.some((run) => run.id === id && run.isRunning);
  useEffect(() => {
    if (id === '') return;
    let isCurrent = true;
    void detailsOf(id).then((details) => {
      if (isCurrent) setLoaded({ id, details });
    });
    return () => {
      isCurrent = false;
    };
  }, [id, isRunning]);
  return loaded?.id === id ? loaded.details : undefined;
}

async function detailsOf(id: string): Promise<RunDetails | string> {
  const response = await fetch(`/records/${id.split('/').map(encodeURIComponent).join('/')}`).catch(() => undefined);
  if (response?.ok) return (await response.json()) as RunDetails;
  return response?.status === 404 ? `This store has no run ${id}.` : `The run ${id} could not be loaded.`;
}
