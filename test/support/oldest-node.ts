import { spawnSync } from 'node:child_process';
import { delimiter, join } from 'node:path';
import type { TestContext } from 'vitest';

const installed = process.env
  .PATH!.split(delimiter)
  .map((directory) => join(directory, 'node'))
  .map((path) => {
    const [, major, minor] = /^v(\d+)\.(\d+)/.exec(`${spawnSync(path, ['--version']).stdout}`) ?? [];
    return { path, major: Number(major), minor: Number(minor) };
  })
  .filter(({ major, minor }) => major > 20 || minor >= 19)
  .sort((a, b) => a.minor - b.minor);

/** The oldest Node of a major version on the PATH that the package supports. */
export const oldestNode = (wanted: number): string | undefined => installed.find(({ major }) => major === wanted)?.path;

export const node20 = oldestNode(20);

export const noNode20 =
  'there is no Node 20.19 or later 20.x on the PATH: run micromamba create -p DIR -c conda-forge nodejs=20.19, and append DIR/bin';

/** Without Node 20, skips the test, or fails it if `CI` is set. */
export function needsNode20(context: TestContext): void {
  if (node20 !== undefined) return;
  if (process.env.CI !== undefined) throw new Error(noNode20);
  console.warn(`skipped: ${noNode20}`);
  context.skip(noNode20);
}
