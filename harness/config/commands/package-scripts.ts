/** Reads the command lines of package managers, and the scripts of a package.json. */
import { resolve } from 'node:path';
import { nestedWords } from './shell.ts';

export interface PackageCommand {
  /** Undefined in a short form, such as `npm start`. */
  readonly verb: string | undefined;
  /** Of the script or program. */
  readonly name: string;
  readonly args: readonly string[];
  /** Where the search for package.json starts. */
  readonly directory: string;
  readonly skipsHooks: boolean;
  /** The manager's flags whose effect is not known exactly. */
  readonly otherFlags: readonly string[];
}

const knownFlag =
  /^(-[sqy]|--(silent|quiet|yes|no|no-install|offline|prefer-offline|loglevel=\w+|ignore-scripts|(prefix|dir|cwd)(=.*)?))$/;
const directoryFlag = /^(--prefix|--dir|--cwd|--workspace|-C|-w)(=|$)/;

export function packageCommand(manager: string, given: readonly string[], workingDirectory: string): PackageCommand {
  const rest = [...given];
  const words = manager === 'npx' ? ['exec'] : [];
  const flags: string[] = [];
  const hasVerb = (): boolean => /^(run|run-script|exec)$/.test(words[0] ?? '');
  let directory = workingDirectory;
  // npm takes flags up to "--", and the others up to the name of the script or program.
  while (rest.length > 0 && (manager === 'npm' || words.length < (hasVerb() ? 2 : 1))) {
    const word = rest.shift()!;
    if (word === '--') break;
    (word.startsWith('-') ? flags : words).push(word);
    if (directoryFlag.test(word)) directory = resolve(directory, word.split('=')[1] ?? rest.shift() ?? '');
  }
  if (manager === 'yarn' && rest[0] === '--') rest.shift();
  const verb = hasVerb() ? words.shift() : undefined;
  const [name = '', ...args] = [...words, ...rest];
  const skipsHooks = manager === 'npm' && flags.includes('--ignore-scripts');
  return { verb, name, args, directory, skipsHooks, otherFlags: flags.filter((flag) => !knownFlag.test(flag)) };
}

export type Scripts = ReadonlyMap<string, string>;

/** Reads the field `scripts`, which may have any shape. With a server.js, `start` has a default. */
export function scriptsIn(field: unknown, hasServerJs = false): Scripts {
  const declared = Object.entries(field ?? {}).filter(([, text]) => typeof text === 'string');
  return new Map(hasServerJs ? [['start', 'node server.js'], ...declared] : declared);
}

export const hooksOf = (scripts: Scripts, name: string): string[] =>
  [`pre${name}`, `post${name}`].filter((hook) => scripts.get(hook));

/** The script with its hooks, and the scripts that those may run: any that is named after a script runner. */
export function scriptTexts(scripts: Scripts, name: string): string[] {
  const names = new Set([name]);
  for (const one of names) {
    const words = nestedWords(scripts.get(one)!);
    const runner = words.findIndex((word) => /\b(npm|pnpm|yarn|bun|run-[sp])\b|^--run\b/.test(word));
    const called = runner === -1 ? [] : words.slice(runner).map((word) => word.replace(/^(p?npm:|--run=)/, ''));
    for (const other of [...hooksOf(scripts, one), ...called]) if (scripts.has(other)) names.add(other);
  }
  return [...names].map((one) => scripts.get(one)!);
}
