import { count, seconds } from '../../support/format.ts';
import type { Report } from '../data/report.ts';
import { Scroll } from './scroll.tsx';

export function Environment({ report }: { readonly report: Report }) {
  const { run } = report;
  if (run === undefined) return null;
  const facts: readonly (readonly [string, string | undefined])[] = [
    ['faultline', run.faultline.version],
    ['commit', run.commit],
    ['tested', run.tested?.map(({ name, digest }) => `${name} (${digest})`).join(' · ')],
    ['environment', run.environment],
    ['network', run.network],
    ['nodes', run.nodes.join(', ')],
    ['clients', String(run.concurrency)],
    ['requested rate', run.rate === undefined ? 'as fast as possible' : `${count(run.rate)} per second`],
    ['time limit', `${run.timeLimitMs / 1000} s`],
    ["the nodes' clocks", run.speed === undefined ? undefined : `${run.speed} times as fast as the times shown here`],
    ['seed', String(run.seed)],
    ['planted bugs', run.bugs.length === 0 ? 'none' : run.bugs.join(', ')],
    ...Object.entries(run.options).map(([name, value]) => [`option ${name}`, value] as const),
    [
      'phases',
      run.phases
        .map(
          ({ name, startNs, endNs }) => `${name} ${seconds(startNs)} – ${endNs === undefined ? '…' : seconds(endNs)}`,
        )
        .join(' · '),
    ],
    [
      'harness event loop lag',
      run.loopLag && `median ${run.loopLag.p50Ms} ms, p99 ${run.loopLag.p99Ms} ms, max ${run.loopLag.maxMs} ms`,
    ],
    ['checked in', report.verdict && `${(report.verdict.checkMs / 1000).toFixed(2)} s`],
  ];
  return (
    <details>
      <summary>Environment and options</summary>
      <dl class="facts">
        {facts.map(
          ([name, text]) =>
            text !== undefined && text !== '' && [<dt key={`${name}?`}>{name}</dt>, <dd key={name}>{text}</dd>],
        )}
      </dl>
      {run.changedFiles !== undefined && <ChangedFiles files={run.changedFiles} />}
      {run.clocks !== undefined && run.clocks.length > 0 && <ClockRange clocks={run.clocks} />}
      {run.nodeInfo !== undefined && Object.keys(run.nodeInfo).length > 0 && (
        <details>
          <summary>Status reported by the nodes</summary>
          <Scroll label="Node status">
            <pre>{JSON.stringify(run.nodeInfo, null, 2)}</pre>
          </Scroll>
        </details>
      )}
    </details>
  );
}

function ChangedFiles({ files }: { readonly files: NonNullable<NonNullable<Report['run']>['changedFiles']> }) {
  const unlisted = files.count - files.paths.length;
  return (
    <details>
      <summary>Files changed outside the nodes' directories, and discarded: {count(files.count)}</summary>
      <Scroll label="Changed files">
        <pre>{[...files.paths, ...(unlisted > 0 ? [`and ${count(unlisted)} more`] : [])].join('\n')}</pre>
      </Scroll>
    </details>
  );
}

function ClockRange({ clocks }: { readonly clocks: NonNullable<NonNullable<Report['run']>['clocks']> }) {
  const nodes = [...new Set(clocks.map((sample) => sample.node))].sort();
  return (
    <Scroll label="Wall clocks">
      <table>
        <caption>Wall clock offsets from the harness, in milliseconds</caption>
        <thead>
          <tr>
            <th>node</th>
            <th class="number">samples</th>
            <th class="number">min</th>
            <th class="number">max</th>
            <th class="number">uncertainty ±</th>
          </tr>
        </thead>
        <tbody>
          {nodes.map((node) => {
            const samples = clocks.filter((sample) => sample.node === node);
            const offsets = samples.map((sample) => sample.wallOffsetMs);
            return (
              <tr key={node}>
                <td>{node}</td>
                <td class="number">{samples.length}</td>
                <td class="number">{Math.min(...offsets).toFixed(1)}</td>
                <td class="number">{Math.max(...offsets).toFixed(1)}</td>
                <td class="number">{Math.max(...samples.map((sample) => sample.uncertaintyMs)).toFixed(2)}</td>
              </tr>
            );
          })}
        </tbody>
      </table>
    </Scroll>
  );
}
