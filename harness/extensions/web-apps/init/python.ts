import { captures, type Project } from './project.ts';

/** The command that runs Python with the project's packages. */
export function pythonOf(project: Project): string[] {
  const isInUvWorkspace =
    project.has('pyproject.toml') &&
    project.has('../uv.lock') &&
    project.code('../pyproject.toml').includes('[tool.uv.workspace]');
  if (project.has('uv.lock') || isInUvWorkspace) return ['uv', 'run', 'python'];
  if (project.has('poetry.lock')) return ['poetry', 'run', 'python'];
  if (project.has('Pipfile')) return ['pipenv', 'run', 'python'];
  return [['.venv/bin/python', 'venv/bin/python'].find((path) => project.has(path)) ?? 'python3'];
}

/** The first word of each line in the lists of dependencies, so not every name is a package. */
export const pythonPackages = (project: Project): { name: string; from: string }[] =>
  project
    .find(/^(requirements.*\.txt|pyproject\.toml|Pipfile)$/)
    .flatMap((from) => captures(project.code(from), /^\W*([\w-]+)/gm).map((name) => ({ name, from })));
