import { spawnSync } from 'node:child_process';

const { stdout } = spawnSync('git', ['rev-parse', 'HEAD'], { cwd: import.meta.dirname, encoding: 'utf8' });
const commit = Number.parseInt(stdout?.slice(0, 6), 16);

/** Whether tests run all their cases, without shortcuts. */
export const runsAll = Boolean(process.env.FAULTLINE_ALL);

/**
 * Every `parts`-th case, for cases that repeat one code path. The commit selects the first, so that all cases run over
 * time; `shift` selects another share of the same commit. All cases if `runsAll`, or without a commit.
 */
export function shareOf<Case>(cases: readonly Case[], parts: number, shift = 0): readonly Case[] {
  if (runsAll || Number.isNaN(commit)) return cases;
  return cases.filter((_, at) => (at + commit + shift) % Math.min(parts, cases.length) === 0);
}

/** For one expensive test: true on every `parts`-th commit. Tests with different `turn`s alternate. */
export const isInTurn = (turn: number, parts: number): boolean =>
  shareOf([...Array(parts).keys()], parts).includes(turn);

/** End-to-end files, in two groups of about equal cost. Each group installs and uses the package. */
const alternating = [
  `docs/tutorial docs/pictures ssh/restore plug-in/etcd plug-in/databases plug-in/ready-to-run cli/exit-and-heal
    cli/control-characters queue/commands queue/schedules ci/docs docs/first-example schedule/command-line
    yaml/bound-roles plug-in/renames plug-in/upgrade cli/resume cli/existing-clusters`,
  `docs/commands package/package package/applications environments/docker environments/compose-network
    environments/roles compose/project compose/race plug-in/leases system-check/system-check work/other-code
    runtime/contract-versions run/applications report/page overview/page environments/external
    environments/npm-registries ssh/ssh`,
];

/** The files that this commit leaves out. Its first digit decides, so the choice is independent of `shareOf`. */
export function filesOutOfTurn(): string[] {
  if (!process.env.FAULTLINE_ALTERNATE || runsAll || Number.isNaN(commit)) return [];
  return alternating[(commit >> 20) % 2]!.split(/\s+/).map((name) => `test/**/${name}.slow.test.ts`);
}
