/** Checks the shipped code that Biome and tsc do not read. The settings of the tools are in the root of the clone. */
import { execa } from 'execa';
import { expect, type TestContext, test } from 'vitest';
import { root } from '../../../harness/support/installation.ts';

async function filesOf(...patterns: string[]): Promise<string[]> {
  const args = ['ls-files', '--cached', '--others', '--exclude-standard', ...patterns];
  const { stdout } = await execa('git', args, { cwd: root, lines: true });
  const files = stdout.filter((path) => !path.startsWith('test/'));
  // Without files, some of the tools would read their input or check nothing.
  expect(files).not.toEqual([]);
  return files;
}

/** Without the tool, skips the test, or fails it if `CI` is set. */
async function expectClean(context: TestContext, tool: string, args: readonly string[]): Promise<void> {
  const { code, exitCode, all } = await execa(tool, args, { cwd: root, all: true, reject: false });
  if (code === 'ENOENT') {
    const message = `${tool} is not on the PATH: install it as .ci/prepare does`;
    if (process.env.CI !== undefined) throw new Error(message);
    console.warn(`skipped: ${message}`);
    context.skip(message);
  }
  expect(exitCode, all).toBe(0);
}

test('ruff accepts the Python files, and the format of the hooks', async (context) => {
  await expectClean(context, 'ruff', ['check', ...(await filesOf('*.py'))]);
  await expectClean(context, 'ruff', ['format', '--diff', ...(await filesOf('harness/*.py'))]);
});

test('mypy accepts the Python hooks', async (context) => {
  // It has the same module name as the package that it loads.
  const loader = 'harness/extensions/web-apps/race/hooks/python.py';
  const others = (await filesOf('harness/*.py')).filter((path) => path !== loader);
  await expectClean(context, 'mypy', others);
  await expectClean(context, 'mypy', [loader]);
});

test('RuboCop accepts the Ruby files', async (context) => {
  await expectClean(context, 'rubocop', ['--cache', 'false', ...(await filesOf('*.rb'))]);
});

test('ShellCheck accepts the shell scripts', async (context) => {
  await expectClean(context, 'shellcheck', await filesOf('*.sh', '.ci'));
});

test('clang-format leaves the C code as it is', async (context) => {
  await expectClean(context, 'clang-format-14', ['--dry-run', '--Werror', ...(await filesOf('*.c', '*.h'))]);
});
