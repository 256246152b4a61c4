/** Searches source code, as text, for the environment variables that it reads and for ways around them. */
import { dirname, join } from 'node:path';
import type { Variable } from './findings.ts';
import { captures, type Project, placeIn } from './project.ts';
import { meaningOf } from './variable-names.ts';

/** `process.env.X`, `env('X')`, `os.environ['X']`, `os.getenv('X')`, `ENV.fetch('X')`, `config('X')` and the like. */
const variableRead =
  /(?:env|environ|config|configService)(?:\??\.(?=[A-Z][A-Z\d_]*\b(?!\())|(?:\.\w+)?(?:<\w+>)?[([]\s*['"])([A-Z][A-Z\d_]*)\b/gi;

export const variablesRead = (code: string): string[] =>
  [
    ...captures(code, variableRead),
    ...captures(code, /\{([^{}]*)\}\s*=\s*process\.env\b/g).flatMap((names) => captures(names, /(?:^|,)\s*(\w+)/g)),
  ].filter((name) => name === name.toUpperCase());

/** These make the values of an env file replace those that faultline sets. */
const envFileOverride =
  /(?:(?:dotenv|\bconfig|loadEnv|read_env)\w*\((?:[^()]|\([^()]*\))*\bover(?:ride|write|load)\s*[:=]\s*true|Dotenv(?:::Rails)?\.over(?:load|write))/i;

/** A URL whose host is not interpolated. */
const fixedUrl = /['"`](?:postgres(?:ql)?|mysql2?|mariadb|mongodb|rediss?)(?:\+\w+)?:\/\/(?![^'"`\s]*[{%])[^'"`\s]/g;

/** The places of database URLs, except the fallbacks of variables. */
export const fixedUrlsIn = (file: string, code: string): string[] =>
  [...code.matchAll(fixedUrl)]
    .filter(({ index }) => {
      const before = code.slice(Math.max(0, index - 200), index);
      return !/(\|\||\?\?|\bor|default\w*\s*[=:(]|['"][A-Z\d_]+['"]\s*(,|\)\s*\{))\s*$/.test(before);
    })
    .map(({ index }) => placeIn(file, code, index));

export const sourceFiles = (project: Project): string[] =>
  project.find(/^(?!.*([._](test|spec|min|d)\.\w+$|faultline\.config|^spec\/)).*\.([cm]?[jt]s|py|rb|go)$/);

const variableAssignment = /\b(?:process\.env|environ|ENV)(?:\.|\[['"])(\w+)(?:['"]\])?\s*=(?!=)(?!.*\1)/g;

/** The driver reads these itself, so the code may only list them. */
const libpqName = /['"](PG(?:HOST|PORT|USER|PASSWORD|DATABASE))['"]/g;

export function sourceVariables(project: Project): Variable[] {
  const { hazards } = project.notes;
  return sourceFiles(project).flatMap((from) => {
    const code = project.code(from);
    const override = code.search(envFileOverride);
    if (override !== -1 && /dotenv|read_env/i.test(code))
      hazards.push(`${placeIn(from, code, override)} lets an env file override the environment; remove that option`);
    for (const { 1: name, index } of code.matchAll(variableAssignment))
      if (meaningOf({ name: name!, from })?.part !== undefined)
        hazards.push(`${placeIn(from, code, index)} replaces ${name}; keep the value from the environment`);
    for (const place of fixedUrlsIn(from, code))
      if (!hazards.some((hazard) => hazard.startsWith(`${place} `)))
        hazards.push(`${place} has a fixed database URL; make sure that the application does not use it`);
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
