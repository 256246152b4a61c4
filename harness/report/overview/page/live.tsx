import { count, counted, seconds } from '../../../support/format.ts';
import type { RunDot } from '../overview.ts';
import type { LiveRun } from '../updates.ts';
import { RunLink } from './run-link.tsx';
import { nameOf } from './runs.tsx';

/** Shows the progress of the runs in progress. */
export function Live({ live, runs }: { readonly live: readonly LiveRun[]; readonly runs: readonly RunDot[] }) {
  if (live.length === 0) return null;
  const byId = new Map(runs.map((run) => [run.id, run]));
  return (
    <section aria-labelledby="live">
      <h2 id="live">Running now</h2>
      <ul class="live">
        {live.map((now) => {
          const run = byId.get(now.id);
          return run && <LiveRunItem key={now.id} now={now} run={run} />;
        })}
      </ul>
    </section>
  );
}

const phases: Readonly<Record<string, string>> = {
  start: 'starting the cluster',
  ready: 'waiting for the cluster',
  load: 'running the workload',
  progress: 'testing progress with a majority',
  recover: 'waiting for recovery',
  final: 'final operations',
  stop: 'checking',
};

function LiveRunItem({ now, run }: { readonly now: LiveRun; readonly run: RunDot }) {
  const { phase, atNs, loadNs = 0, timeLimitMs, operations, faults } = now;
  const { ok, failed, unknown } = operations;
  return (
    <li>
      <h3>
        <RunLink run={run}>{nameOf(run)}</RunLink> <small>seed {run.seed}</small>
      </h3>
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
    </li>
  );
}
