/** Identifies the programs that commands run, wherever their project is. */
import { createHash } from 'node:crypto';
import { basename, dirname, relative, resolve, sep } from 'node:path';
import type { ProgramCommand } from '../../../system-under-test/contract/nodes.ts';
import { isFile, isWithin, realPath } from '../../support/paths.ts';
import { digestOfFile } from './files.ts';
import { importsOf } from './imports.ts';
import { type Named, namedFiles } from './named-files.ts';
import { filesUnder, isCode } from './sources.ts';

export interface Program {
  readonly name: string;
  readonly digest: string;
  /** It belongs to the machine, so the machines of a fleet may have different builds. */
  readonly isInstalled: boolean;
}

export interface Fingerprint {
  /** Sorted by name. */
  readonly programs: readonly Program[];
  /** Files that the programs may read or write, such as imported JSON. They are in no digest. */
  readonly settings: readonly string[];
  /** Files and directories that the commands write. */
  readonly outputs: readonly string[];
}

export interface StartedProgram extends ProgramCommand {
  /** Nothing in it is a program. */
  readonly dataDirectory?: string;
  /** The command runs in a container, which has other installed programs than this machine. */
  readonly isInContainer?: boolean;
}

const maxEntries = 50_000;

/** @throws Error if a command builds its program from too many files */
export function fingerprintOf(commands: readonly StartedProgram[]): Fingerprint {
  const found = commands.flatMap((command) =>
    namedFiles(command)
      .filter(
        ({ path, kind }) =>
          !(command.dataDirectory && isWithin(path, command.dataDirectory)) &&
          !(kind === 'installed' && command.isInContainer),
      )
      .map((named) => ({ ...named, name: nameOf(named, resolve(command.directory ?? '')) })),
  );
  const pathsOf = (wanted: Named['kind']) => found.filter(({ kind }) => kind === wanted).map(({ path }) => path);
  const outputs = [...new Set(pathsOf('output'))];
  const isOutput = (path: string): boolean => outputs.some((output) => isWithin(path, output));
  const settings = new Set(pathsOf('settings'));
  const programs = new Map<string, Program>();
  for (const named of found) {
    const { path, kind, name } = named;
    if (kind === 'settings' || kind === 'output' || programs.has(path) || isOutput(path)) continue;
    const { base, files } = filesOf(named, isOutput);
    const hash = createHash('sha256');
    const code = files.filter((file) => !isImportedData(file));
    for (const file of files.filter(isImportedData)) settings.add(file);
    for (const line of code.map((file) => `${portable(relative(base, file))} ${digestOfFile(file)}\n`).sort())
      hash.update(line);
    programs.set(path, { name, digest: hash.digest('hex').slice(0, 16), isInstalled: kind === 'installed' });
  }
  return {
    programs: [...programs.values()].sort((a, b) => (`${a.name} ${a.digest}` < `${b.name} ${b.digest}` ? -1 : 1)),
    settings: [...settings].filter((path) => !isOutput(path)),
    outputs,
  };
}

/** A program may keep its state in a JSON file that it imports. */
const isImportedData = (path: string): boolean => path.endsWith('.json') && !isCode(path);

const portable = (path: string): string => path.replaceAll(sep, '/');

function filesOf(
  { path, kind, directory }: Named,
  isOutput: (path: string) => boolean,
): { base: string; files: string[] } {
  const real = (file: string): string => realPath(file) ?? file;
  if (kind === 'installed') return { base: dirname(path), files: [path] };
  if (kind === 'program') {
    const base = dirname(real(path));
    const files = new Set([real(path)]);
    const roots = [...new Set([base, real(directory)])];
    for (const file of files) {
      for (const imported of importsOf(file, roots)) if (!isOutput(imported)) files.add(real(imported));
    }
    return { base, files: [...files] };
  }
  const all = filesUnder([path], maxEntries, kind === 'sources' ? isCode : (name) => /\.(class|jar)$/.test(name));
  if (all === undefined) throw new Error(`found more than ${maxEntries} files in ${path}`);
  const isCompiled = (file: string): boolean => file.endsWith('js') && isFile(file.replace(/js$/, 'ts'));
  const files = all.filter((file) => !isOutput(file) && !isCompiled(file));
  return { base: path, files };
}

/** Contains no directory of this machine. */
function nameOf({ path, kind }: Named, directory: string): string {
  const name = portable(relative(directory, path));
  if (kind === 'sources') return `sources in ${name || '.'}`;
  if (name.includes('node_modules/')) return name.slice(name.lastIndexOf('node_modules/'));
  return kind === 'installed' || name.startsWith('../') ? basename(path) : name || '.';
}

type Tested = Pick<Program, 'name' | 'digest'>;

/** The names of the programs that differ, are new, or are gone. */
export function differingPrograms(before: readonly Tested[], after: readonly Tested[]): string[] {
  const keyOf = ({ name, digest }: Tested): string => `${name} ${digest}`;
  function onlyIn(some: readonly Tested[], others: readonly Tested[]): Tested[] {
    const keys = new Set(others.map(keyOf));
    return some.filter((one) => !keys.has(keyOf(one)));
  }
  return [...new Set([...onlyIn(before, after), ...onlyIn(after, before)].map(({ name }) => name))];
}
