import { counted } from '../../../support/format.ts';
import { Command } from '../../page/command.tsx';
import { type FailureGroup, overviewOf, type RunDot } from '../overview.ts';
import { linkTo } from './route.ts';
import { describeRun, formatMinute, RunLink } from './run-link.tsx';

interface FailuresProps {
  readonly runs: readonly RunDot[];
  readonly campaign?: string | undefined;
  /** Show when each failure was first and last seen. */
  readonly overTime?: boolean;
}

/** Distinct failures, the most frequent first, each with its smallest example and the command that repeats it. */
export function Failures({ runs, campaign, overTime = false }: FailuresProps) {
  return (
    <ol class="failures">
      {overviewOf(runs).groups.map((group) => (
        <Group
          key={`${group.system} ${group.kind} ${group.fault}`}
          group={group}
          campaign={campaign}
          overTime={overTime}
        />
      ))}
    </ol>
  );
}

function Group({ group, campaign, overTime }: { readonly group: FailureGroup } & Omit<FailuresProps, 'runs'>) {
  const { system, kind, fault, runs, smallest, isSecondary } = group;
  const filter = isSecondary ? { also: kind } : { kind, fault };
  return (
    <li>
      <h3>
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
      <Command what="Repeat it:" command={smallest.command} />
    </li>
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
