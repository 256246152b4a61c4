/** What has changed since a commit that is already checked. */
import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync } from 'node:fs';

/** `.ci/run` creates a file here for each commit that it has passed. */
const passedCommits = '/var/cache/faultline-ci/passed';

export interface Changes {
  /** The commit, and why it was chosen. */
  readonly base: string;
  /** Includes deleted, uncommitted and untracked files, and both names of a renamed one. */
  readonly paths: readonly string[];
}

interface ChangesOptions {
  readonly root: string;
  /** A revision that replaces the search for a base. */
  readonly since?: string | undefined;
  readonly passed?: readonly string[];
}

/** Returns the reason if there is no known base. */
export function findChanges({ root, since, passed = passedHere() }: ChangesOptions): Changes | string {
  const git = (...args: string[]): string[] => gitIn(root, args);
  const changedSince = (commit: string): string[] => [
    ...git('diff', '--name-only', '--no-renames', '-z', commit, '--'),
    ...git('ls-files', '--others', '--exclude-standard', '-z'),
  ];
  const commonAncestor = (revision: string): string | undefined => {
    try {
      return git('merge-base', '--end-of-options', revision, 'HEAD')[0];
    } catch {
      return undefined;
    }
  };
  if (commonAncestor('HEAD') === undefined) return 'this is not a git repository with a commit';
  const changes = (commit: string, why: string): Changes => ({
    base: `${commit.slice(0, 8)} (${why})`,
    paths: changedSince(commit),
  });

  if (since) {
    const commit = commonAncestor(since);
    if (commit === undefined) return `FAULTLINE_BASE names '${since}', which shares no history with HEAD in this clone`;
    return changes(commit, 'FAULTLINE_BASE');
  }
  // A clean clone of main is at origin/main. That is the commit to check, and not one that was checked.
  const upstream = commonAncestor('origin/main');
  const isUpstreamOlder = upstream !== undefined && changedSince(upstream).length > 0;
  for (const commit of git('rev-list', 'HEAD')) {
    if (passed.includes(commit)) return changes(commit, 'passed .ci/run on this machine');
    if (isUpstreamOlder && commit === upstream) return changes(commit, 'origin/main');
  }
  return 'no earlier commit is known to be checked; to name one, set FAULTLINE_BASE, for example to HEAD';
}

const passedHere = (): string[] => (existsSync(passedCommits) ? readdirSync(passedCommits) : []);

const gitIn = (root: string, args: readonly string[]): string[] =>
  execFileSync('git', args, { cwd: root, encoding: 'utf8', stdio: 'pipe', maxBuffer: 2 ** 28 })
    .split(args.includes('-z') ? '\0' : '\n')
    .filter((line) => line !== '');
