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
  const one = useDetails(a);
  const other = useDetails(b);
  return (
    <>
      <h1>Compare two runs</h1>
      {a === '' || b === '' ? (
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
            {one && other && comparisonOf(one, other).map((part) => <Part key={part.title} {...part} />)}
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

/** Undefined while loading; empty if the run does not exist. */
function useDetails(id: string): RunDetails | undefined {
  const [details, setDetails] = useState<RunDetails>();
  useEffect(() => {
    if (id === '') return;
    let isCurrent = true;
    void detailsOf(id).then((found) => {
      if (isCurrent) setDetails(found);
    });
    return () => {
      isCurrent = false;
    };
  }, [id]);
  return details;
}

async function detailsOf(id: string): Promise<RunDetails> {
  const response = await fetch(`/records/${id.split('/').map(encodeURIComponent).join('/')}`);
  return response.ok ? ((await response.json()) as RunDetails) : {};
}
