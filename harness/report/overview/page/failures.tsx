import { useContext } from 'preact/hooks';
import { counted } from '../../../support/format.ts';
import { Command } from '../../page/command.tsx';
import { type FailureGroup, isReplayable, nextCommand, overviewOf, type RunDot } from '../overview.ts';
import { describeRestated } from '../summaries.ts';
import { linkTo } from './route.ts';
import { describeRun, formatMinute, RunLink } from './run-link.tsx';
import { Store } from './state.ts';

interface FailuresProps {
  readonly runs: readonly RunDot[];
  readonly campaign?: string | undefined;
  /** Show when each failure was first and last seen. */
  readonly overTime?: boolean;
}

/** Distinct failures, the most frequent first, each with its smallest example and the command that repeats it. */
export function Failures({ runs, campaign, overTime = false }: FailuresProps) {
  const { groups, restated } = overviewOf(runs);
  return (
    <>
      <ol class="failures">
        {groups.map((group) => (
          <Group
            key={`${group.system} ${group.kind} ${group.fault}`}
            group={group}
            campaign={campaign}
            overTime={overTime}
          />
        ))}
      </ol>
      {restated.length > 0 && <p>{describeRestated(restated)}</p>}
    </>
  );
}

function Group({ group, campaign, overTime }: { readonly group: FailureGroup } & Omit<FailuresProps, 'runs'>) {
  const { system, kind, fault, runs, smallest, isSecondary } = group;
  const filter = isSecondary ? { also: kind } : { kind, fault };
  return (
    <li>
      <h3>
        {smallest.whyNew !== undefined && 'new: '}
        {isSecondary ? `also ${kind}` : kind}
        {fault && <span class="under"> with {fault}</span>}
      </h3>
      <p class="where">
        <a href={linkTo('runs', { system, ...filter, campaign })}>{counted(runs.length, 'run')}</a>
        {` · ${system} · ${[...new Set(runs.map(({ workload }) => workload))].join(', ')}`}
      </p>
      {overTime && <Seen runs={runs} />}
      <p class="example">
        Smallest example: <RunLink run={smallest}>{smallest.headline}</RunLink>
        <span class="muted"> · {describeRun(smallest)}</span>
      </p>
      {smallest.whyNew !== undefined && !isSecondary && <p>Why it is new: {smallest.whyNew}.</p>}
      <Account run={smallest} isSecondary={isSecondary === true} />
      <Command what="Repeat it:" command={smallest.command} />
    </li>
  );
}

/** The story, what shrinking has shown, and the replay. */
function Account({ run, isSecondary }: { readonly run: RunDot; readonly isSecondary: boolean }) {
  const { path } = useContext(Store);
  const { shrunk } = run;
  const story = (shrunk?.id === undefined ? run.story : shrunk.story) ?? [];
  const command = nextCommand(run, (id) => (path === undefined ? id : `${path}/${id}`), isSecondary);
  return (
    <>
      {story.length > 0 && <pre class="short-story">{story.join('\n')}</pre>}
      {shrunk !== undefined && (
        <ul class="needs">
          {shrunk.results.map((result) => (
            <li key={result}>{result}</li>
          ))}
          {shrunk.id !== undefined && (
            <li>
              <RunLink run={{ ...run, id: shrunk.id }}>Report of the shrunk run</RunLink>
            </li>
          )}
        </ul>
      )}
      {isReplayable(run) && (
        <Command what={shrunk?.id === undefined ? 'Replay and shrink it:' : 'Try a fix:'} command={command} />
      )}
    </>
  );
}

function Seen({ runs }: { readonly runs: readonly RunDot[] }) {
  const first = runs[0]!;
  const last = runs.at(-1)!;
  const at = ({ startedAt, commit }: RunDot): string =>
    `${formatMinute(startedAt)}${commit === undefined ? '' : ` at ${commit}`}`;
  return (
    <p class="seen">
      First seen {at(first)}; last seen {at(last)}
    </p>
  );
}
