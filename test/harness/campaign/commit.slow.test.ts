import { join } from 'node:path';
import { expect, test } from 'vitest';
import { commitIn, writeProject } from '../../support/project.ts';
import { commitsOfCampaign } from './commit.ts';

const launcher = join(import.meta.dirname, '../../../harness/cli/faultline.js');

test("a clone's CLI records the commit of the project in which it runs", async () => {
  const project = writeProject({});
  const commit = commitIn(project);
  expect(await commitsOfCampaign(launcher, project)).toEqual([commit, commit]);
});

test('a project without git has no commit', async () => {
  expect(await commitsOfCampaign(launcher, writeProject({}))).toEqual([]);
});
