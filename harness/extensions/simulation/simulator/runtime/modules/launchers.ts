/** Follows a start command through shells, package managers and executables, to the one Node.js process that it starts. */
import { closeSync, openSync, readSync } from 'node:fs';
import { basename, delimiter, dirname, join, resolve } from 'node:path';
import host from 'node:process';
import { hooksOf, packageCommand, scriptsIn } from '../../../../../config/commands/package-scripts.ts';
import { commandsOf, expand, isAssignment, type ShellContext } from '../../../../../config/commands/shell.ts';
import { shellCommand } from '../../../../../support/format.ts';
import { hostFiles } from './files.ts';
import { manifestIn, searchPathsOf } from './packages.ts';

export interface Invocation {
  /** The program and its arguments. */
  readonly words: readonly string[];
  readonly directory: string;
  /** In addition to the host's variables. */
  readonly environment: Readonly<Record<string, string>>;
}

export type Refuse = (what: string, advice: string) => never;

const maxLaunchers = 20;
const startDirectly = 'start the server with "node SCRIPT"';

export const programOf = ({ words }: Invocation): string =>
  words[0] === host.execPath ? 'node' : basename(words[0] ?? '').replace(/\.(exe|cmd)$|(?<=^node)js$/, '');

export const variableOf = ({ environment }: Invocation, name: string): string | undefined =>
  environment[name] ?? host.env[name];

/** The program of the result is node, tsx or a form of ts-node. */
export function followLaunchers(first: Invocation, refuse: Refuse): Invocation {
  let invocation = first;
  for (let count = 0; count < maxLaunchers; count++) {
    const program = programOf(invocation);
    const isNodeRun = program === 'node' && /^--run(=|$)/.test(invocation.words[1] ?? '');
    if (isNodeRun) invocation = nodeRun(invocation, refuse);
    else if (/^(node|tsx|ts-node(-esm|-script|-transpile-only)?)$/.test(program)) return invocation;
    else if (/^(sh|bash|dash)$/.test(program)) invocation = shell(invocation, refuse);
    else if (/^(cross-)?env$/.test(program)) invocation = env(invocation, refuse);
    else if (/^(npm|npx|pnpm|yarn)$/.test(program)) invocation = packageManager(invocation, refuse);
    else invocation = executable(invocation, refuse);
  }
  return refuse(`runs "${first.words.join(' ')}", which starts itself`, startDirectly);
}

export function findExecutable(name: string, invocation: Invocation): string | undefined {
  const directories = /[/\\]/.test(name) ? [''] : (variableOf(invocation, 'PATH')?.split(delimiter) ?? []);
  const candidates = directories.map((directory) => resolve(invocation.directory, directory, name));
  return candidates.find((file) => hostFiles.kindOf(file) === 'file');
}

function executable(invocation: Invocation, refuse: Refuse): Invocation {
  const [name = '', ...args] = invocation.words;
  const file = findExecutable(name, invocation);
  if (file === undefined) refuse(`runs the program "${name}", which was not found`, `install it, or ${startDirectly}`);
  const head = headOf(file);
  // pnpm, and npm on Windows, install a shell script instead of a link.
  const shimmed = /^\s*exec node +"\$basedir\/([^"]+)"/m.exec(head)?.[1];
  if (shimmed !== undefined) return { ...invocation, words: ['node', join(dirname(file), shimmed), ...args] };
  const interpreter = /^#!\s*(?:\S*\/env +(?:-S +)?)?(.*)/.exec(head)?.[1];
  if (interpreter === undefined)
    refuse(`runs the program "${name}", which is not a Node.js script, PostgreSQL, Redis or Valkey`, startDirectly);
  return { ...invocation, words: [...interpreter.trim().split(/\s+/), file, ...args] };
}

function headOf(file: string): string {
  const descriptor = openSync(file, 'r');
  const bytes = Buffer.alloc(8192);
  try {
    return bytes.toString('utf8', 0, readSync(descriptor, bytes));
  } finally {
    closeSync(descriptor);
  }
}

function assign(variables: Record<string, string>, assignment: string): string {
  const name = assignment.slice(0, assignment.indexOf('='));
  variables[name] = assignment.slice(name.length + 1);
  return name;
}

function env(invocation: Invocation, refuse: Refuse): Invocation {
  const words = invocation.words.slice(1);
  const environment = { ...invocation.environment };
  while (isAssignment(words[0] ?? '')) assign(environment, words.shift()!);
  if (words[0]?.startsWith('-')) refuse(`runs env with ${words[0]}`, 'remove that flag');
  return { ...invocation, words, environment };
}

function shell(invocation: Invocation, refuse: Refuse): Invocation {
  const words = invocation.words.slice(1);
  let flags = '';
  while (/^-[ceux]+$/.test(words[0] ?? '')) flags += words.shift();
  const prelude = flags.includes('u') ? 'set -u\n' : '';
  if (flags.includes('c')) return shellScript(prelude + (words[0] ?? ''), words.slice(1), invocation, refuse);
  const file = resolve(invocation.directory, words[0] ?? '');
  if (hostFiles.kindOf(file) !== 'file') refuse(`runs "${invocation.words.join(' ')}"`, 'use "sh -c COMMAND"');
  if (hostFiles.read(file).includes('\r\n')) refuse(`runs ${file}, which has Windows line endings`, 'save it with LF');
  return shellScript(prelude + hostFiles.read(file), words, invocation, refuse);
}

/** Only the last command may start a program. */
function shellScript(script: string, parameters: readonly string[], outer: Invocation, refuse: Refuse): Invocation {
  let { directory } = outer;
  const variables: Record<string, string> = { ...outer.environment, PWD: directory };
  const exported = new Set([...Object.keys(variables), ...Object.keys(host.env)]);
  let forbidsUnset = false;
  const context: ShellContext = {
    parameters,
    variable: (name) => variables[name] ?? host.env[name],
    onUnset: (name) => forbidsUnset && refuse(`reads the unset variable ${name} after "set -u"`, 'set it'),
    refuseSyntax: (syntax) => refuse(`has the shell syntax "${syntax}" in its command`, startDirectly),
  };
  const commands = commandsOf(script, context.refuseSyntax).map(({ words }) => words);
  for (const command of commands) {
    const assignments: string[] = [];
    while (isAssignment(command[0] ?? '')) assignments.push(command.shift()!);
    const words = command.flatMap((word) => expand(word, context, command[0] === 'export'));
    const assigned = assignments.map((word) => assign(variables, expand(word, context, true)[0]!));
    const [name, ...args] = words;
    forbidsUnset ||= name === 'set' && args.some((flags) => /^-\w*u/.test(flags));
    if (name === undefined || /^set( -[eux]+| -[eux]*o pipefail)+$/.test(words.join(' '))) continue;
    if (name === 'export') for (const word of args) exported.add(isAssignment(word) ? assign(variables, word) : word);
    else if (name === 'cd' && args.length === 1) {
      directory = variables.PWD = resolve(directory, args[0]!);
    } else if (name === 'exec' || command === commands.at(-1)) {
      const passed = Object.entries(variables).filter(([one]) => exported.has(one) || assigned.includes(one));
      return { words: name === 'exec' ? args : words, directory, environment: Object.fromEntries(passed) };
    } else
      refuse(`runs "${words.join(' ')}" before its server`, 'run that step beforehand and remove it from the command');
  }
  return refuse('runs a shell script that starts no program', startDirectly);
}

function withLocalPrograms(invocation: Invocation, variables: Record<string, string> = {}): Invocation {
  const local = searchPathsOf(invocation.directory).map((path) => join(path, '.bin'));
  const PATH = [...local, variableOf(invocation, 'PATH')].join(delimiter);
  return { ...invocation, environment: { ...invocation.environment, ...variables, PATH } };
}

function projectOf(start: string, refuse: Refuse) {
  const directories = searchPathsOf(start).map((path) => dirname(path));
  const directory = directories.find((one) => manifestIn(one));
  if (directory === undefined) refuse(`runs a package script, but ${start} has no package.json`, startDirectly);
  return { directory, file: join(directory, 'package.json'), manifest: manifestIn(directory)! };
}

const packageScript = (script: string, args: readonly string[], invocation: Invocation, refuse: Refuse): Invocation =>
  shellScript(`${script} ${shellCommand(args)}`, ['sh'], invocation, refuse);

/** Unlike npm, Node runs no scripts before and after. */
function nodeRun(invocation: Invocation, refuse: Refuse): Invocation {
  const [, flag, ...words] = invocation.words;
  const name = flag!.slice('--run='.length) || (words.shift() ?? '');
  if (words.length > 0 && words[0] !== '--') refuse(`passes "${words[0]}" to node --run`, 'put "--" before it');
  const { directory, file, manifest } = projectOf(invocation.directory, refuse);
  const script = manifest.scripts?.[name] ?? refuse(`runs the script "${name}", which is not in ${file}`, 'add it');
  const variables = { NODE_RUN_SCRIPT_NAME: name, NODE_RUN_PACKAGE_JSON_PATH: file };
  return packageScript(script, words.slice(1), withLocalPrograms({ ...invocation, directory }, variables), refuse);
}

function packageManager(invocation: Invocation, refuse: Refuse): Invocation {
  const manager = programOf(invocation);
  const command = packageCommand(manager, invocation.words.slice(1), invocation.directory);
  const { verb, name, args, otherFlags, directory: start } = command;
  if (otherFlags.length > 0)
    refuse(`runs ${manager} with ${otherFlags[0]}`, `put the server's arguments after "--", or ${startDirectly}`);
  const asProgram = withLocalPrograms({ ...invocation, directory: start, words: [name, ...args] });
  if (verb === 'exec') return asProgram;
  if (manager === 'npm' && verb === undefined && name !== 'start') refuse(`runs "npm ${name}"`, 'use "npm run SCRIPT"');

  const { directory, file, manifest } = projectOf(start, refuse);
  const scripts = scriptsIn(manifest.scripts, hostFiles.kindOf(join(directory, 'server.js')) === 'file');
  if (!scripts.has(name) && manager !== 'npm') return asProgram;
  const script = scripts.get(name) ?? refuse(`runs the script "${name}", which is not in ${file}`, 'add it');
  const [other] = hooksOf(scripts, name);
  if (other !== undefined && !command.skipsHooks)
    refuse(
      `also runs the script "${other}" of ${file}`,
      `run it separately and use "npm run ${name} --ignore-scripts"`,
    );
  const { version, config, engines } = manifest;
  const variables = {
    ...flattened('npm_package', { name: manifest.name, version, config, engines, json: file }),
    npm_lifecycle_event: name,
    npm_lifecycle_script: script,
    npm_config_local_prefix: directory,
    npm_node_execpath: host.execPath,
    NODE: host.execPath,
    INIT_CWD: invocation.directory,
  };
  return packageScript(script, args, withLocalPrograms({ ...invocation, directory }, variables), refuse);
}

function flattened(name: string, value: unknown): Record<string, string> {
  if (value === undefined) return {};
  if (value === null || value === false) return { [name]: '' };
  if (typeof value !== 'object') return { [name]: String(value) };
  return Object.assign({}, ...Object.entries(value).map(([key, inner]) => flattened(`${name}_${key}`, inner)));
}
