import { execFileSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { findChanges } from './support/changes.ts';
import { commitIn, writeProject } from './support/project.ts';

const gitIn =
  (cwd: string) =>
  (...args: string[]) =>
    execFileSync('git', args, { cwd, encoding: 'utf8', stdio: 'pipe' }).trim();

/** A repository whose files are committed, and a function that commits more. */
function repository() {
  const root = writeProject({ '.gitignore': 'ignored\n' });
  commitIn(root);
  const git = gitIn(root);
  const commit = (files: Record<string, string>): string => {
    writeProject(files, root);
    git('add', '--all');
    commitIn(root);
    return git('rev-parse', 'HEAD');
  };
  return { root, git, commit, first: commit({ old: 'text', gone: 'other' }) };
}

describe('the base', () => {
  test('is unknown in a clean clone, whose origin/main is the commit to check', () => {
    const { root, git, commit } = repository();
    git('update-ref', 'refs/remotes/origin/main', commit({ a: '' }));
    expect(findChanges({ root, passed: [] })).toMatch(/^no earlier commit is known/);
  });

  test('is where the branch left origin/main, so that every commit since counts', () => {
    const { root, git, commit, first } = repository();
    git('update-ref', 'refs/remotes/origin/main', commit({ upstream: '' }));
    git('reset', '--hard', first);
    commit({ a: '' });
    commit({ b: '' });
    expect(findChanges({ root, passed: [] })).toMatchObject({ paths: ['a', 'b'] });
  });

  test('is the newest ancestor that has passed', () => {
    const { root, git, commit, first } = repository();
    const abandoned = commit({ a: '', b: '' });
    git('reset', '--hard', first);
    const second = commit({ a: '' });
    commit({ b: '' });
    expect(findChanges({ root, passed: [first, second, abandoned] })).toMatchObject({ paths: ['b'] });
  });

  test('can be named, and is unknown after a typo or without a repository', () => {
    const { root, commit, first } = repository();
    const passed = [commit({ a: '' })];
    expect(findChanges({ root, passed, since: first })).toMatchObject({ paths: ['a'] });
    expect(findChanges({ root, passed, since: 'mian' })).toContain("'mian'");
    rmSync(join(root, '.git'), { recursive: true });
    expect(findChanges({ root, passed })).toContain('not a git repository');
  });
});

test('uncommitted, untracked, deleted and renamed files are changes, whatever their names', () => {
  const { root, git } = repository();
  git('mv', 'old', 'new');
  rmSync(join(root, 'gone'));
  writeProject({ 'größe 1.md': '', ignored: '' }, root);
  expect(findChanges({ root, since: 'HEAD' })).toMatchObject({ paths: ['gone', 'new', 'old', 'größe 1.md'] });
});
