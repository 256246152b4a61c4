import { join } from 'node:path';
import { expect, test } from 'vitest';
import { projectCommit } from '../../../harness/config/project-commit.ts';
import { commitIn, writeProject } from '../../support/project.ts';

test("finds the commit of a project from a subdirectory, and none without git or in faultline's clone", async () => {
  const project = writeProject({ 'service/server.mjs': '' });
  expect(await projectCommit(project)).toBeUndefined();
  const commit = commitIn(project);
  expect(await projectCommit(join(project, 'service'))).toBe(commit);
  expect(await projectCommit(import.meta.dirname)).toBeUndefined();
});
