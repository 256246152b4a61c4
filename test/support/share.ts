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
