import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { Project } from '../../../../harness/cli/init/project.ts';
import { testCommand } from '../../../../harness/cli/init/test-command.ts';
import { temporaryStore } from '../../../support/command-line.ts';

test.each([
  [[], { test: 'jest' }, 'npm test'],
  [[], { test: 'jest', 'test:e2e': 'jest -c e2e.json' }, 'npm run test:e2e'],
  [[], { test: 'echo "Error: no test specified" && exit 1' }, undefined],
  [['manage.py'], {}, 'python3 manage.py test'],
  [['manage.py', 'pytest.ini'], {}, 'python3 -m pytest'],
  [['conftest.py', 'uv.lock'], {}, 'uv run python -m pytest'],
])('the test command of %j with the scripts %j', (files, scripts, command) => {
  const { path, remove } = temporaryStore();
  onTestFinished(remove);
  for (const file of files) writeFileSync(join(path, file), '');
  expect(testCommand(new Project(path), scripts)).toBe(command);
});
