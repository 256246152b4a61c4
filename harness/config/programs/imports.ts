/**
 * Finds the files that a script loads, by patterns instead of parsers. A superfluous file does little harm, and a
 * computed name is not found. Installed packages are left to the project's lock file.
 */
import { readFileSync, realpathSync } from 'node:fs';
import { dirname, join, resolve, sep } from 'node:path';
import { firstLineOf } from '../../support/first-line.ts';
import { attempt, isFile, statsOf } from '../../support/paths.ts';
import { perFile } from './files.ts';
import { nearestWith } from './sources.ts';

const programName = /\.([cm]?[jt]sx?|py|pyz|rb|sh|bash|lua|php|pl|exs?|clj|java|jar|war|dll|so|node|wasm|exe)$/;

export const isProgram = (path: string): boolean => {
  const stats = statsOf(path);
  if (!stats?.isFile()) return false;
  // Some file systems mark every file as executable.
  return programName.test(path) || ((stats.mode & 0o111) !== 0 && (firstLineOf(path)?.startsWith('#!') ?? true));
};

const languages = {
  javascript: [/\.[cm]?[jt]sx?$|package\.json$/, /^#!.*\b(node|tsx|bun|deno)\b/],
  python: [/\.py$/, /^#!.*\bpython/],
  ruby: [/\.rb$/, /^#!.*\bruby\b/],
  shell: [/\.(ba)?sh$/, /^#!.*\b(ba|da|z|k)?sh\b/],
} as const;

export function languageOf(path: string): keyof typeof languages | undefined {
  const line = firstLineOf(path);
  if (line === undefined) return undefined;
  const all = Object.entries(languages) as [keyof typeof languages, readonly [RegExp, RegExp]][];
  return (all.find(([, [name]]) => name.test(path)) ?? all.find(([, [, first]]) => first.test(line)))?.[0];
}

const extensions = ['.js', '.mjs', '.cjs', '.ts', '.tsx', '.mts', '.cts', '.jsx', '.json', '.node'];

/** The file that Node or a TypeScript loader would load for a path. */
export const moduleAt = (path: string): string | undefined =>
  [
    path,
    path.replace(/\.([cm]?)js(x?)$/, '.$1ts$2'),
    ...extensions.map((extension) => path + extension),
    ...extensions.map((extension) => join(path, `index${extension}`)),
    join(path, 'package.json'),
  ].find(isFile);

/** The files that importing a dotted name executes, if it is under `root`. */
export const pythonModulesAt = (root: string, name: string): string[] =>
  name
    .split('.')
    .map((_, at, parts) => join(root, ...parts.slice(0, at + 1)))
    .flatMap((path) => [`${path}.py`, join(path, '__init__.py')])
    .filter(isFile);

interface Mentions {
  readonly language: keyof typeof languages | undefined;
  readonly modules: readonly string[];
  /** Other strings that could be paths, such as that of a worker thread or a child process. */
  readonly paths: readonly string[];
}

const matches = (text: string, pattern: RegExp): string[] => [
  ...new Set(Array.from(text.matchAll(pattern), (match) => match[1]!)),
];

const mentionsIn = perFile((path): Mentions => {
  const language = languageOf(path);
  const text = (language && language !== 'shell' && attempt(() => readFileSync(path, 'utf8'))) || '';
  // The second text has `'dist/main.js'` for `join(here, 'dist', 'main.js')`.
  const texts = `${text}\n${text.replaceAll(/['"]\s{0,20}[,/]\s{0,20}['"]/g, '/')}`;
  const paths = matches(texts, /['"`]([\w@.-]{0,100}[./][\w@./-]{1,200})(?=['"`])/g);
  if (language === 'python') return { language, paths, modules: pythonImports(text) };
  const imported = /\b(?:from|import|require|require_relative)[\s(]{0,20}['"`]([^'"`\s]{1,200})['"`]/g;
  return { language, paths, modules: matches(text, imported) };
});

export function pythonImports(text: string): string[] {
  const statements = text.matchAll(/^[ \t]*(?:from[ \t]+([\w.]+)[ \t]+)?import[ \t]+(\([^)]*\)|.+)/gm);
  return [...statements].flatMap(([, from, names]) => {
    const prefix = from === undefined ? '' : from.replace(/\w$/, '$&.');
    return [prefix, ...(names!.match(/[\w.]+/g) ?? []).map((name) => prefix + name)];
  });
}

/** `roots` are the directories in which the program looks for top-level Python modules and for other programs. */
export function importsOf(path: string, roots: readonly string[]): string[] {
  const { language, modules, paths } = mentionsIn(path);
  const directory = dirname(path);
  const imported = modules.flatMap((name) => {
    if (language === 'ruby') return [resolve(directory, `${name}.rb`)].filter(isFile);
    if (language === 'javascript')
      return (name.startsWith('.') ? moduleAt(join(directory, name)) : linked(name, directory)) ?? [];
    const dots = /^\.*/.exec(name)![0].length;
    const bases = dots === 0 ? roots : [join(directory, '../'.repeat(dots - 1))];
    return bases.flatMap((base) => pythonModulesAt(base, name.slice(dots)));
  });
  // A package names its entry points, but also the scripts of its developers.
  const bases = path.endsWith('package.json') ? [directory] : [directory, ...roots];
  const named = paths.flatMap((name) => (name.startsWith('/') ? [] : bases.map((base) => join(base, name))));
  return [...imported, ...named.filter(isProgram)];
}

/** The manifest of a package of the same repository, or of the importing package for one of its `#imports`. */
function linked(name: string, directory: string): string | undefined {
  if (name.startsWith('node:')) return undefined;
  const [, packageName = name, subpath] = /^((?:@[^/]+\/)?[^/]+)(\/.*)?$/.exec(name) ?? [];
  const manifest = name.startsWith('#') ? 'package.json' : join('node_modules', packageName, 'package.json');
  const owner = nearestWith([manifest], directory);
  const real = owner && realpathSync(join(owner, manifest));
  if (real === undefined || real.split(sep).includes('node_modules')) return undefined;
  return (subpath && moduleAt(join(dirname(real), subpath))) || real;
}
