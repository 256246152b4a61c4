import { useContext } from 'preact/hooks';
import { count, counted } from '../../../support/format.ts';
import { Command } from '../../page/command.tsx';
import { clockTime, isLiveSoak, type SoakGroupView, type SoakView } from '../soak.ts';
import { formatMinute } from '../summaries.ts';
import { linkTo, navigate } from './route.ts';
import { reportOf, Store } from './state.ts';

/** Shows the selected soak, or else the latest. */
export function Soaks({ soaks, id }: { readonly soaks: readonly SoakView[]; readonly id: string | undefined }) {
  const soak = soaks.find((known) => known.id === id) ?? soaks[0];
  if (soak === undefined) return <h1>No soaks yet</h1>;
  const { groups, doubts } = soak;
  return (
    <div class="soak">
      <h1 class={soak.failed > 0 ? 'violation' : ''}>{headlineOf(soak)}</h1>
      <p class="muted">{nameOf(soak)}</p>
      {soaks.length > 1 && <SoakSelect soaks={soaks} id={soak.id} />}
      {soak.state === 'silent' && (
        <p class="notice" role="alert">
          Not updated since {formatMinute(soak.updatedAt)} UTC. If its process has ended, repeat the command with{' '}
          <code>--resume</code>.
        </p>
      )}
      <Figures soak={soak} />
      {groups.length > 0 && (
        <section aria-labelledby="failures">
          <h2 id="failures">Failures</h2>
          <ol class="failures">
            {groups.map((group) => (
              <Group key={`${group.workload} ${group.checker} ${group.kind}`} group={group} />
            ))}
          </ol>
        </section>
      )}
      {doubts.length > 0 && (
        <section aria-labelledby="doubts">
          <h2 id="doubts">Undecided</h2>
          <ul>
            {doubts.map(({ title, text, repeat }) => (
              <li key={`${title} ${text}`}>
                <strong>{title}</strong>: {text} {repeat && <code>{repeat}</code>}
              </li>
            ))}
          </ul>
        </section>
      )}
      <Workers soak={soak} />
      <MachineFailures failures={soak.machineFailures} />
    </div>
  );
}

const nameOf = ({ system, title, startedAt }: SoakView): string =>
  `${system} ${title} · started ${formatMinute(startedAt)} UTC`;

function headlineOf(soak: SoakView): string {
  const seeds = counted(soak.seeds, 'seed');
  const soFar = isLiveSoak(soak) ? ' so far' : '';
  if (soak.failed > 0) return `${count(soak.failed)} of ${seeds} failed${soFar}`;
  if (soak.verdict === 'pass') return `${seeds} passed`;
  return `No failure in ${seeds}${soFar || ', but undecided'}`;
}

function SoakSelect({ soaks, id }: { readonly soaks: readonly SoakView[]; readonly id: string }) {
  return (
    <div class="tools">
      <label>
        Soak
        <select value={id} onChange={({ currentTarget }) => navigate(linkTo('soaks', { soak: currentTarget.value }))}>
          {soaks.map((soak) => (
            <option key={soak.id} value={soak.id}>
              {nameOf(soak)}
            </option>
          ))}
        </select>
      </label>
    </div>
  );
}

function Figures({ soak }: { readonly soak: SoakView }) {
  const { state, durationMs, elapsedMs } = soak;
  const figures = {
    State: state === 'silent' ? 'not updated' : state,
    ...(state === 'ended' ? { Duration: clockTime(elapsedMs) } : { 'Time left': clockTime(durationMs - elapsedMs) }),
    Seeds: count(soak.seeds),
    'Seeds per minute': count(soak.seedsPerMinute),
    'Kinds of failure': count(soak.groups.length),
  };
  return (
    <dl class="figures">
      {Object.entries(figures).map(([name, value]) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}

function Group({ group }: { readonly group: SoakGroupView }) {
  const { kind, workload, checker, firstSeeds, seed, headline, command, shrunk } = group;
  const report = reportOf(useContext(Store).base, { id: shrunk?.run ?? '' });
  const label = shrunk?.isPartial ? 'Partly shrunk example' : 'Smallest example';
  return (
    <li>
      <h3>{kind}</h3>
      <p class="where">
        {counted(group.count, 'seed')} · {workload} · {checker}
        <span class="muted"> · first: {firstSeeds.join(', ')}</span>
      </p>
      <p class="example">
        {shrunk ? label : 'Example'}: {report ? <a href={report}>{headline}</a> : headline}
        <span class="muted">{` · seed ${seed} · ${shrunk?.size ?? 'not shrunk'}`}</span>
      </p>
      {command && <Command what="Repeat it:" command={command} />}
    </li>
  );
}

function Workers({ soak }: { readonly soak: SoakView }) {
  const isLive = isLiveSoak(soak);
  return (
    <section aria-labelledby="workers">
      <h2 id="workers">{isLive ? 'Workers' : 'Workers at the last update'}</h2>
      {soak.workers.length === 0 ? (
        <p class={isLive ? 'notice' : 'muted'}>No worker is connected.</p>
      ) : (
        <table class="workers">
          <thead>
            <tr>
              <th scope="col">Worker</th>
              {['Slots', 'Busy', 'Finished'].map((name) => (
                <th key={name} scope="col" class="number">
                  {name}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {soak.workers.map(({ name, slots, busy, finished, refusal }) => (
              <tr key={name}>
                <td class="name">
                  {name} {refusal && <small>Refuses this work: {refusal}</small>}
                </td>
                <td class="number">{count(slots)}</td>
                <td class="number">{count(busy)}</td>
                <td class="number">{count(finished)}</td>
              </tr>
            ))}
          </tbody>
        </table>
      )}
    </section>
  );
}

function MachineFailures({ failures }: { readonly failures: SoakView['machineFailures'] }) {
  const { count: total, latest } = failures;
  if (total === 0) return null;
  return (
    <section aria-labelledby="machines">
      <h2 id="machines">{counted(total, 'machine failure')}</h2>
      <p class="muted">They say nothing about the system.{total > latest.length && ` The latest ${latest.length}:`}</p>
      <ul>
        {latest.map(({ unit, worker, why, isFinal }, at) => (
          <li key={at}>{`${unit} on ${worker}: ${why} (${isFinal ? 'given up' : 'retried'})`}</li>
        ))}
      </ul>
    </section>
  );
}
