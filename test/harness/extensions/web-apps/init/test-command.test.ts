import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { Project } from '../../../../../harness/extensions/web-apps/init/project.ts';
import { testCommand } from '../../../../../harness/extensions/web-apps/init/test-command.ts';
import { temporaryStore } from '../../../../support/command-line.ts';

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

test('without a test script, the runner is found in the dependencies or by its files', () => {
  const { path, remove } = temporaryStore();
  onTestFinished(remove);
  mkdirSync(join(path, 'app'));
  writeFileSync(join(path, 'app/conftest.py'), '');
  expect(testCommand(new Project(path), {}, ['pg', 'vitest'])).toBe('npx --no -- vitest run');
  expect(testCommand(new Project(path), {})).toBe('python3 -m pytest');
});
