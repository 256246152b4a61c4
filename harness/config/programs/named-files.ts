/** Finds the files that a command names, also behind shells, package scripts and wrappers such as `env`. */
import { readFileSync } from 'node:fs';
import { basename, delimiter, dirname, isAbsolute, join, relative, resolve, sep } from 'node:path';
import type { ProgramCommand } from '../../../system-under-test/contract/nodes.ts';
import { firstLineOf } from '../../support/first-line.ts';
import { attempt, isDirectory, isFile, isWithin } from '../../support/paths.ts';
import { type PackageCommand, packageCommand, type Scripts, scriptsIn } from '../commands/package-scripts.ts';
import { approximateCommands, approximateWord } from '../commands/shell.ts';
import { isProgram, languageOf, moduleAt, pythonImports, pythonModulesAt } from './imports.ts';
import { isCode, nearestWith } from './sources.ts';

export interface Named {
  readonly path: string;
  /**
   * - `program`: a script or binary;
   * - `installed`: one that belongs to the machine instead of the project;
   * - `sources`: a directory from which the command builds its program;
   * - `classes`: a directory on a Java class path;
   * - `settings`: a file that the program may read, or write;
   * - `output`: a file or directory that the command writes.
   */
  readonly kind: 'program' | 'installed' | 'sources' | 'classes' | 'settings' | 'output';
  /** The working directory of the command that names it. */
  readonly directory: string;
}

const oneOf = (names: string): RegExp => new RegExp(`^(${names.replaceAll(' ', '|')})(\\.exe|\\.cmd)?$`);

const shells = oneOf('sh bash dash zsh ksh ash');
const javascript = oneOf('node nodejs tsx ts-node bun deno nodemon');
const python = oneOf('python[\\d.]* pypy[\\d.]* uvicorn gunicorn hypercorn flask');
const otherInterpreters = oneOf('java ruby perl php lua[\\d.]* luajit elixir escript dotnet mono bb \\. source');
const packageManagers = oneOf('npm yarn pnpm');
const wrappers = oneOf(
  'exec env cross-env nice nohup setsid stdbuf taskset timeout time sudo npx bunx uv poetry pipenv bundle if then elif else while until do ! \\{',
);
const builders = oneOf(
  'tsc esbuild swc babel webpack rollup rolldown tsup nest cmake ninja go cargo rustc cc gcc g\\+\\+ clang clang\\+\\+ javac mvnw? gradlew? sbt lein mix zig swift stack cabal',
);
const buildFiles = ['package.json', 'go.mod', 'Cargo.toml', 'pom.xml', 'build.gradle', 'build.gradle.kts', 'Makefile'];
const buildOutput = /^(.*?\/)?(dist|build|_build|out|target)(?=\/)/;
const systemDirectory = /^\/(usr\/(local\/)?(s?bin|lib\w*|share)|s?bin|lib\w*|etc|nix|snap|opt\/homebrew)\//;
const settingsName = /\.(json|ya?ml|toml|conf|cfg|ini|properties)$|\.env$/;
const assignment = /^(\w+)=(.*)$/s;

interface Scope {
  directory: string;
  /** After a `cd` to a variable. No file is then taken for an output, because that would hide changes to it. */
  isGuessed?: boolean;
  readonly variables: Record<string, string>;
  /** Of the script that is being read. */
  readonly scriptDirectory?: string;
}

export function namedFiles({ words, directory, environment }: ProgramCommand): Named[] {
  const search = new Search();
  const scope = { directory: resolve(directory ?? ''), variables: { ...environment } };
  search.command(words, scope, true);
  for (const value of Object.values(environment ?? {})) search.arguments(value.split(/\s+/), scope);
  if (environment?.CLASSPATH !== undefined) search.arguments(['-cp', environment.CLASSPATH], scope);
  return search.found;
}

class Search {
  readonly found: Named[] = [];
  readonly #scripts = new Set<string>();
  #hasBuilt = false;

  /** A script's other installed programs are tools such as `mkdir`, so only the main one counts. */
  command(given: readonly string[], scope: Scope, isMain: boolean): void {
    const [first, ...args] = withoutWrappers(given, scope);
    if (first === undefined) return;
    const name = basename(first);
    if (name === 'cd') this.#changeDirectory(args.at(-1) ?? '', scope);
    else if (packageManagers.test(name) || (javascript.test(name) && this.#namesScript(args, scope)))
      this.#packageScript(packageCommand(name.replace(/\.\w+$/, ''), args, scope.directory), scope);
    else if (name === 'make') this.#make(args, scope, isMain);
    else if (builders.test(name) || (name === 'dotnet' && /^(run|build)$/.test(args[0] ?? '')))
      this.#build(args, scope);
    else if (shells.test(name)) this.#shell(args, scope, isMain);
    else if (/^(cp|mv|ln|tee|touch)$/.test(name)) {
      this.#written(args.at(-1) ?? '', scope);
      this.arguments(args.slice(0, -1), scope);
    } else {
      if (javascript.test(name)) this.#javascript(args, scope);
      else if (python.test(name)) this.#python(args, scope);
      else if (!otherInterpreters.test(name)) this.#executable(first, scope, isMain || given[0] === 'exec');
      else this.#program(this.#paths(args[0] ?? '', scope).find(isFile), scope);
      this.arguments(args, scope);
    }
  }

  arguments(args: readonly string[], scope: Scope): void {
    for (const [at, word] of args.entries()) {
      const isClassPath = /^(-cp|-classpath|--class-path)$/.test(args[at - 1] ?? '');
      const values = isClassPath ? word.replaceAll('*', '').split(delimiter) : [word.replace(/^-[\w.-]+[=:]/, '')];
      for (const path of values.flatMap((value) => this.#paths(value, scope))) {
        if (isProgram(path)) this.#program(path, scope);
        else if (isClassPath && isDirectory(path)) this.#add(path, this.#hasBuilt ? 'output' : 'classes', scope);
        else if (settingsName.test(path) && isFile(path)) this.#add(path, 'settings', scope);
      }
    }
  }

  #add(path: string, kind: Named['kind'], { directory }: Scope): void {
    this.found.push({ path, kind, directory });
  }

  #changeDirectory(word: string, scope: Scope): void {
    const found = this.#paths(word, scope).find(isDirectory);
    scope.isGuessed ||= found === undefined || word.includes('$');
    scope.directory = found ?? scope.directory;
  }

  #written(word: string, scope: Scope): void {
    const path = resolve(scope.directory, word);
    if (!scope.isGuessed && !word.includes('$') && !isDirectory(path)) this.#add(path, 'output', scope);
  }

  /** A leading unknown variable may be the script's directory or the working directory. */
  #paths(word: string, { directory, scriptDirectory = directory }: Scope): string[] {
    if (word === '' || word.length > 1000) return [];
    const rest = /^\$_(\/.*)?$/.exec(word);
    return rest ? [scriptDirectory, directory].map((base) => join(base, rest[1] ?? '')) : [resolve(directory, word)];
  }

  #executable(word: string, scope: Scope, isMain: boolean): void {
    if (word.includes('/') || word.includes(sep)) {
      const paths = this.#paths(word, scope);
      this.#program(paths.find(isFile) ?? paths[0], scope, isMain);
      return;
    }
    const local = nearestWith([join('node_modules/.bin', word)], scope.directory);
    const searched = (scope.variables.PATH ?? process.env.PATH ?? '').split(delimiter);
    const path = searched.map((one) => resolve(scope.directory, one, word)).find(isFile);
    if (path !== undefined && local === undefined && isMain) this.#add(path, 'installed', scope);
  }

  #program(path: string | undefined, scope: Scope, isMain = true, language = path && languageOf(path)): void {
    if (path === undefined) return;
    if (this.#hasBuilt) {
      // What the command builds may be missing or stale before it runs.
      const output = buildOutput.exec(relative(scope.directory, path).replaceAll(sep, '/'))?.[0];
      const isBuilt =
        firstLineOf(path) === undefined || (isCode(path) && isFile(path.replace(/js$/, 'ts')) && path.endsWith('js'));
      if (output !== undefined || isBuilt) {
        this.#add(resolve(scope.directory, output ?? path), 'output', scope);
        return;
      }
    }
    if (!isFile(path)) return;
    const isInProject = scope.directory !== '/' && isWithin(path, scope.directory);
    if (systemDirectory.test(path) && !isInProject) {
      if (isMain) this.#add(path, 'installed', scope);
      return;
    }
    this.#add(path, 'program', scope);
    if (language !== 'shell' || this.#scripts.has(path)) return;
    this.#scripts.add(path);
    const inner = { ...scope, variables: { ...scope.variables }, scriptDirectory: dirname(path) };
    this.#text(attempt(() => readFileSync(path, 'utf8')) ?? '', inner, isMain);
  }

  #text(text: string, scope: Scope, isMain: boolean): void {
    const commands = approximateCommands(text);
    for (const command of commands) {
      const [words, written] = [command.words, command.written].map((all) =>
        all.map((word) => approximateWord(word, scope.variables)),
      );
      for (const word of written!) this.#written(word, scope);
      this.command(words!, scope, isMain && command === commands.at(-1));
    }
  }

  #shell(args: readonly string[], scope: Scope, isMain: boolean): void {
    const at = args.findIndex((word, index) => !word.startsWith('-') && !/^-\w*o$/.test(args[index - 1] ?? ''));
    if (at === -1) return;
    const rest = args.slice(at + 1);
    if (args.slice(0, at).some((flag) => /^-\w*c\w*$/.test(flag)))
      this.#text(args[at]!, { ...scope, variables: { ...scope.variables, ...(rest as object) } }, isMain);
    else this.#program(this.#paths(args[at]!, scope).find(isFile), scope, isMain, 'shell');
    this.arguments(rest, scope);
  }

  /** The script and preloaded modules may lack their extensions. */
  #javascript(args: readonly string[], scope: Scope): void {
    for (const [at, word] of args.entries()) {
      if (word.startsWith('-') || word === 'run') continue;
      if (/^(-e|-p|--eval|--print)$/.test(args[at - 1] ?? '') && /['"`]/.test(word)) {
        for (const [, name] of word.matchAll(/['"`](\.{0,2}\/[^'"`\s]+)['"`]/g))
          this.#program(moduleAt(resolve(scope.directory, name!)), scope);
        return;
      }
      const paths = this.#paths(word, scope);
      const script = paths.map(moduleAt).find((path) => path !== undefined);
      this.#program(script ?? paths[0], scope);
      if (script !== undefined && !/^(-r|--require|--import|--loader)$/.test(args[at - 1] ?? '')) return;
    }
  }

  /** `python -m store.server`, `uvicorn store.server:app`, `python -c 'import store.server'`. */
  #python(args: readonly string[], scope: Scope): void {
    const searched = ['', 'src', ...(scope.variables.PYTHONPATH?.split(delimiter) ?? [])];
    for (const [at, word] of args.entries()) {
      const name = args[at - 1] === '-m' ? `${word}.__main__` : /^([\w.]+):[a-z_]/i.exec(word)?.[1];
      const names = args[at - 1] === '-c' ? pythonImports(word.replaceAll(';', '\n')) : [];
      if (name !== undefined) names.push(name);
      for (const root of searched.map((one) => resolve(scope.directory, one)))
        for (const path of names.flatMap((one) => pythonModulesAt(root, one)))
          this.#program(path, { ...scope, directory: root });
    }
    this.#program(this.#paths(args.find((word) => !word.startsWith('-')) ?? '', scope).find(isFile), scope);
  }

  /** `node --run start`, `bun run start`. */
  #namesScript([first, name]: readonly string[], { directory }: Scope): boolean {
    return /^(--)?run$/.test(first ?? '') && packageAt(directory).scripts.has(name ?? '');
  }

  #packageScript({ verb, name, args, otherFlags, directory: start }: PackageCommand, scope: Scope): void {
    const { directory, scripts } = packageAt(start);
    const inner = (): Scope => ({ directory, variables: { ...scope.variables } });
    const text = verb === 'exec' ? undefined : scripts.get(name);
    const key = join(directory, `package.json#${name}`);
    if (text === undefined) this.command([name.replace(/^(dlx|x)$/, 'npx'), ...args, ...otherFlags], scope, false);
    else if (!this.#scripts.has(key)) {
      this.#scripts.add(key);
      this.#text(scripts.get(`pre${name}`) ?? '', inner(), false);
      this.#text(text, inner(), true);
      this.arguments([...args, ...otherFlags], inner());
    }
  }

  /** A target without prerequisites is a plain script, unless a variable such as `$(CC)` names a tool. It may run what was built earlier. */
  #make(args: readonly string[], scope: Scope, isMain: boolean): void {
    const makefile = join(scope.directory, 'Makefile');
    const targets = args.filter((word) => !assignment.test(word) && !/^(-s|--silent)$/.test(word));
    const rules = (attempt(() => readFileSync(makefile, 'utf8')) ?? '').matchAll(
      /^([\w-]+):[ \t]*\r?\n((?:\t.*\r?\n)*\t.*)/gm,
    );
    const recipe = [...rules].find(([, target]) => target === targets.join(' '))?.[2];
    const key = `${makefile}#${targets}`;
    if (recipe !== undefined && !/^\t[@+-]*\$/m.test(recipe) && !this.#scripts.has(key)) {
      this.#scripts.add(key);
      this.#text(recipe.replaceAll(/^\t[@+-]*/gm, ''), { ...scope, variables: { ...scope.variables } }, isMain);
    }
    this.#build(args, scope);
  }

  #build(args: readonly string[], scope: Scope): void {
    this.#hasBuilt = true;
    const project = nearestWith(buildFiles, scope.directory) ?? scope.directory;
    this.#add(project, 'sources', scope);
    const words = args.flatMap((word) => word.split('='));
    const settings = attempt(() => readFileSync(join(project, 'tsconfig.json'), 'utf8')) ?? '';
    const outputs = [
      ...words
        .filter((_, at) => /^(-o|--out-?(dir|file))$/i.test(words[at - 1] ?? ''))
        .map((word) => resolve(scope.directory, word)),
      ...Array.from(settings.matchAll(/"outDir"\s*:\s*"([^"]+)"/g), ([, name]) => resolve(project, name!)),
    ];
    for (const path of outputs) if (!isWithin(project, path)) this.#add(path, 'output', scope);
    // The sources may be outside the project of the working directory, as in `go run ../server`.
    for (const word of words.filter((one) => one.startsWith('..') || isAbsolute(one))) {
      const path = resolve(scope.directory, word);
      const directory = isDirectory(path) ? path : dirname(path);
      const other = isWithin(path, project) || outputs.includes(path) ? undefined : nearestWith(buildFiles, directory);
      if (other !== undefined) this.#add(other, 'sources', scope);
    }
  }
}

/** Also records the variables that the command sets. */
function withoutWrappers(words: readonly string[], { variables }: Scope): readonly string[] {
  const at = words.findIndex((word, index) => {
    const [, name, value] = assignment.exec(word) ?? [];
    if (name !== undefined) variables[name] = value!;
    const isOption = index > 0 && /^(-|run$|[\d.,]+[smh]?$)/.test(word);
    return name === undefined && !isOption && !/^(export|readonly)$/.test(word) && !isWrapper(word);
  });
  return at === -1 ? [] : words.slice(at);
}

const isWrapper = (word: string): boolean => wrappers.test(systemDirectory.test(word) ? basename(word) : word);

function packageAt(from: string): { directory: string; scripts: Scripts } {
  const directory = nearestWith(['package.json'], from) ?? from;
  const scripts = attempt(() => JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8')).scripts);
  return { directory, scripts: scriptsIn(scripts, true) };
}
