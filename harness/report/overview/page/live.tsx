import { count, counted, seconds } from '../../../support/format.ts';
import type { RunDot } from '../overview.ts';
import { seedOrRaces } from '../summaries.ts';
import type { LiveRun } from '../updates.ts';
import { RunLink } from './run-link.tsx';
import { nameOf } from './runs.tsx';

/** Shows the progress of the runs in progress. */
export function Live({ live, runs }: { readonly live: readonly LiveRun[]; readonly runs: readonly RunDot[] }) {
  const running = runs.filter(({ isRunning }) => isRunning).reverse();
  if (running.length === 0) return null;
  const byId = new Map(live.map((now) => [now.id, now]));
  return (
    <section aria-labelledby="live">
      <h2 id="live">Running now</h2>
      <ul class="live">
        {running.map((run) => (
          <li key={run.id}>
            <h3>
              <RunLink run={run}>{nameOf(run)}</RunLink> {!run.races && <small>{seedOrRaces(run)}</small>}
            </h3>
            <Progress now={byId.get(run.id)} />
          </li>
        ))}
      </ul>
    </section>
  );
}

const phases: Readonly<Record<string, string>> = {
  start: 'starting the cluster',
  ready: 'waiting for the cluster',
  load: 'running the workload',
  progress: 'testing progress with a majority',
  repair: 'repairing the nodes',
  recover: 'waiting for recovery',
  final: 'final operations',
  stop: 'checking',
};

/** Races have no history, which would show their progress. */
function Progress({ now }: { readonly now: LiveRun | undefined }) {
  if (now === undefined) return null;
  const { phase, atNs, loadNs = 0, timeLimitMs, operations, faults } = now;
  const { ok, failed, unknown } = operations;
  return (
    <>
      <p>
        <progress
          aria-label="Workload progress"
          max={timeLimitMs * 1e6}
          value={phase === 'start' ? 0 : atNs - loadNs}
        />{' '}
        {seconds(atNs)}, {phases[phase] ?? phase}
      </p>
      <p>
        {counted(ok + failed + unknown, 'operation')}: {count(ok)} ok, {count(failed)} failed, {count(unknown)} unknown
      </p>
      <p class={faults.length > 0 ? 'active' : 'muted'}>
        {faults.length === 0
          ? 'no fault is active'
          : faults.map(({ text, fromNs }) => `${text} since ${seconds(fromNs)}`).join(', ')}
      </p>
    </>
  );
}
