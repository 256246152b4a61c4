import { captures, type Project } from './project.ts';
import { pythonOf } from './python.ts';

/** Those that are likelier to use a database come first. */
const scriptNames = ['test:e2e', 'test:integration', 'test:api', 'test'];

/** By package, for a project without a test script. */
const runnerCommands = { jest: 'jest', vitest: 'vitest run', mocha: 'mocha' };

/** The shell command that runs the project's API tests. `scripts` and `dependencies` are those of its package.json. */
export function testCommand(
  project: Project,
  scripts: Readonly<Record<string, unknown>>,
  dependencies: readonly string[] = [],
): string | undefined {
  if (project.has('bin/rails')) return project.has('.rspec') ? 'bundle exec rspec' : 'bin/rails test';
  const python = pythonOf(project).join(' ');
  if (['pytest.ini', 'conftest.py', 'tests/conftest.py'].some((path) => project.has(path)))
    return `${python} -m pytest`;
  if (project.has('manage.py')) return `${python} manage.py test`;
  const isUsable = (script: unknown): boolean =>
    typeof script === 'string' && !/no test specified|--watch/.test(script);
  const name = scriptNames.find((one) => isUsable(scripts[one]));
  if (name !== undefined) return name === 'test' ? 'npm test' : `npm run ${name}`;
  const runner = Object.entries(runnerCommands).find(([one]) => dependencies.includes(one));
  if (runner !== undefined) return `npx --no -- ${runner[1]}`;
  return project.find(/\/conftest\.py$/).length > 0 ? `${python} -m pytest` : undefined;
}

/** For the hook that records tests. A prefix with options is skipped, since they exempt some routes. */
export function pathPrefixVariable(project: Project): Record<string, string> {
  const from = 'src/main.ts';
  const [prefix] = project.has(from) ? captures(project.code(from), /\.setGlobalPrefix\(['"]([\w./-]+)['"]\)/g) : [];
  if (prefix === undefined) return {};
  project.guess(`FAULTLINE_PATH_PREFIX: ${prefix}, which in-process tests may omit`, from);
  return { FAULTLINE_PATH_PREFIX: prefix };
}
