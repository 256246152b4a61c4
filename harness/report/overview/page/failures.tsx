import { counted } from '../../../support/format.ts';
import { Command } from '../../page/command.tsx';
import { filterOfGroup } from '../filter.ts';
import { type FailureGroup, isReplayable, nextCommand, overviewOf, type RunDot, withRunPath } from '../overview.ts';
import { describeRestated, formatMinute } from '../summaries.ts';
import { linkTo } from './route.ts';
import { describeRun, RunLink } from './run-link.tsx';

interface FailuresProps {
  readonly runs: readonly RunDot[];
  readonly campaign?: string | undefined;
  /** See `OverviewState`. */
  readonly storePath: string | undefined;
  /** Show when each failure was first and last seen. */
  readonly overTime?: boolean;
}

/** Distinct failures, the most frequent first, each with its smallest example and the command that repeats it. */
export function Failures({ runs, ...shown }: FailuresProps) {
  const { groups, restated } = overviewOf(runs);
  return (
    <>
      <ol class="failures">
        {groups.map((group) => (
          <Group key={`${group.system} ${group.kind} ${group.fault}`} group={group} {...shown} />
        ))}
      </ol>
      {restated.length > 0 && <p>{describeRestated(restated)}</p>}
    </>
  );
}

function Group({
  group,
  campaign,
  storePath,
  overTime,
}: { readonly group: FailureGroup } & Omit<FailuresProps, 'runs'>) {
  const { system, kind, fault, runs, smallest, isSecondary } = group;
  const pathOf = (id: string): string => (storePath === undefined ? id : `${storePath}/${id}`);
  return (
    <li>
      <h3>
        {smallest.whyNew !== undefined && 'new: '}
        {isSecondary ? `also ${kind}` : kind}
        {fault && <span class="under"> with {fault}</span>}
      </h3>
      <p class="where">
        <a href={linkTo('runs', { ...filterOfGroup(group), campaign })}>{counted(runs.length, 'run')}</a>
        {` · ${system} · ${[...new Set(runs.map(({ workload }) => workload))].join(', ')}`}
      </p>
      {overTime && <Seen runs={runs} />}
      <p class="example">
        Smallest example: <RunLink run={smallest}>{smallest.headline}</RunLink>
        <span class="muted"> · {describeRun(smallest)}</span>
      </p>
      {smallest.whyNew !== undefined && !isSecondary && <p>Why it is new: {smallest.whyNew}.</p>}
      <Account run={smallest} isSecondary={isSecondary === true} pathOf={pathOf} />
      <Command what="Repeat it:" command={withRunPath(smallest.command, smallest.id, pathOf(smallest.id))} />
    </li>
  );
}

interface AccountProps {
  readonly run: RunDot;
  readonly isSecondary: boolean;
  readonly pathOf: (id: string) => string;
}

/** The story, what shrinking has shown, and the replay. */
function Account({ run, isSecondary, pathOf }: AccountProps) {
  const { shrunk } = run;
  const story = (shrunk?.id === undefined ? run.story : shrunk.story) ?? [];
  const command = nextCommand(run, pathOf, isSecondary);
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
