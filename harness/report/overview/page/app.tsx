import { useContext, useLayoutEffect } from 'preact/hooks';
import { counted } from '../../../support/format.ts';
import { isLiveSoak } from '../soak.ts';
import { isFailure } from '../summaries.ts';
import { Campaign, Legend } from './campaign.tsx';
import { Cells } from './cells.tsx';
import { Compare } from './compare.tsx';
import { Failures } from './failures.tsx';
import { useKeptPlace } from './place.ts';
import { linkTo, type Route, useRoute } from './route.ts';
import { Runs } from './runs.tsx';
import { Soaks } from './soaks.tsx';
import { type OverviewState, Store } from './state.ts';
import { useStoreUpdates } from './use-updates.ts';

/** The number of runs per cell in the matrix view. */
const lastRuns = 20;

const noRuns = 'This store has no runs yet.';

const views = [
  { view: '', name: 'Campaign', served: false },
  { view: 'soaks', name: 'Soaks', served: true },
  { view: 'matrix', name: 'Matrix', served: true },
  { view: 'failures', name: 'Failures', served: true },
  { view: 'runs', name: 'Runs', served: false },
];

export function ServedApp() {
  const state = useStoreUpdates();
  return state === undefined ? <p>Loading …</p> : <App state={state} />;
}

export function App({ state }: { readonly state: OverviewState }) {
  const route = useRoute();
  const { served } = useContext(Store);
  const { view } = route;
  useKeptPlace(view, state.behind === 0);
  useLayoutEffect(() => {
    document.title = `${document.querySelector('h1')?.textContent} · faultline`;
  });
  return (
    <>
      <nav aria-label="Views">
        {views
          .filter((entry) => served || !entry.served)
          .filter((entry) => entry.view !== 'soaks' || state.soaks.length > 0)
          .map((entry) => (
            <a key={entry.view} href={linkTo(entry.view)} aria-current={entry.view === view ? 'page' : undefined}>
              {entry.name}
            </a>
          ))}
      </nav>
      {state.connectionError && (
        <p class="notice" role="alert">
          {state.connectionError}
        </p>
      )}
      {state.behind > 0 && <p class="notice">Still loading: {counted(state.behind, 'older record')} remaining.</p>}
      {view === '' && state.soaks.some(isLiveSoak) && (
        <p class="notice">
          <a href={linkTo('soaks', { soak: state.soaks.find(isLiveSoak)?.id })}>A soak is running</a>.
        </p>
      )}
      <View state={state} route={route} served={served} />
    </>
  );
}

function View({
  state,
  route,
  served,
}: {
  readonly state: OverviewState;
  readonly route: Route;
  readonly served: boolean;
}) {
  const { view, query } = route;
  const { runs } = state;
  switch (view) {
    case 'runs':
      return <Runs runs={runs} query={query} comparable={served} />;
    case 'soaks':
      return <Soaks soaks={state.soaks} id={query.soak} />;
    case 'matrix':
      return (
        <>
          <h1>The last {lastRuns} runs of each configuration</h1>
          {runs.length === 0 && <p>{noRuns}</p>}
          <Cells runs={runs} last={lastRuns} />
          {runs.length > 0 && <Legend runs={runs} />}
        </>
      );
    case 'failures':
      return (
        <>
          <h1>Failures across all campaigns</h1>
          {!runs.some(isFailure) && <p>{runs.length === 0 ? noRuns : 'No run in this store has failed.'}</p>}
          <Failures runs={runs} storePath={state.storePath} overTime />
        </>
      );
    case 'compare':
      return <Compare a={query.a ?? ''} b={query.b ?? ''} runs={runs} />;
    default:
      return <Campaign state={state} id={query.campaign} />;
  }
}
