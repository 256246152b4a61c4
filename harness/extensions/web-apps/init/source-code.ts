/** Searches source code, as text, for the environment variables that it reads. */
import { dirname, join } from 'node:path';
import type { Variable } from './findings.ts';
import { captures, type Project } from './project.ts';

/** `process.env.X`, `env('X')`, `os.environ['X']`, `os.getenv('X')`, `ENV.fetch('X')`, `config('X')` and the like. */
const variableRead =
  /(?:env|environ|config|configService)(?:\??\.(?=[A-Z][A-Z\d_]*\b(?!\())|(?:\.\w+)?(?:<\w+>)?[([]\s*['"])([A-Z][A-Z\d_]*)\b/gi;

export const variablesRead = (code: string): string[] =>
  [
    ...captures(code, variableRead),
    ...captures(code, /\{([^{}]*)\}\s*=\s*process\.env\b/g).flatMap((names) => captures(names, /(?:^|,)\s*(\w+)/g)),
  ].filter((name) => name === name.toUpperCase());

export const sourceFiles = (project: Project): string[] =>
  project.find(/^(?!.*([._](test|spec|min|d)\.\w+$|faultline\.config|^spec\/)).*\.([cm]?[jt]s|py|rb|go)$/);

/** The driver reads these itself, so the code may only list them. */
const libpqName = /['"](PG(?:HOST|PORT|USER|PASSWORD|DATABASE))['"]/g;

export function sourceVariables(project: Project): Variable[] {
  return sourceFiles(project).flatMap((from) => {
    const code = project.code(from);
    return [...variablesRead(code), ...captures(code, libpqName)].map((name) => ({ name, from }));
  });
}

/** `file` and the project's files that it imports, directly or not. */
export function withImports(project: Project, file: string): string[] {
  const files = new Set([file]);
  const endings = ['', '.ts', '.js', '.mjs', '.cjs', '.json', '/index.ts', '/index.js', '.py', '/__init__.py'];
  for (const importer of files) {
    const code = project.code(importer);
    const paths = importer.endsWith('.py')
      ? captures(code, /^\s*from ([\w.]+) import (?:\*|.*\bDATABASES\b)/gm).flatMap((name) => {
          const path = name.replace(/^\./, '').replaceAll('.', '/');
          return [join(dirname(importer), path), path];
        })
      : captures(code, /(?:from|import|require)\s*\(?(?:__dirname \+ )?['"](\/?\.[^'"]*)['"]/g).map((path) =>
          join(dirname(importer), path),
        );
    for (const path of paths) {
      const candidates = [...endings.map((ending) => path + ending), path.replace(/js$/, 'ts')];
      const found = candidates.find((candidate) => project.files.includes(candidate));
      if (found !== undefined) files.add(found);
    }
  }
  return [...files];
}
