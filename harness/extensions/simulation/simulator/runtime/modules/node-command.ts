import { dirname, join, resolve } from 'node:path';
import { parseEnv } from 'node:util';
import type { Command } from '../../../../../../system-under-test/contract/nodes.ts';
import { outsideSimulation } from '../current.ts';
import { Refusal } from '../refusal.ts';
import { hostFiles } from './files.ts';
import { findExecutable, followLaunchers, type Invocation, programOf, type Refuse, variableOf } from './launchers.ts';
import { searchPathsOf } from './packages.ts';
import { nodeTool, type TypeScriptTool, tsNodeTool, tsxTool } from './typescript-tools.ts';

export interface NodeCommand {
  /** Absolute, as in `process.argv[1]`. It may lack its extension, or be a directory. */
  readonly script: string;
  readonly args: readonly string[];
  readonly execArgv: readonly string[];
  /** The working directory, which a shell or package manager may have changed. */
  readonly directory: string;
  /** Includes the variables from `--env-file`. */
  readonly environment: Readonly<Record<string, string>>;
  /** The values of `--require`, `--import` and `--conditions`. */
  readonly requires: readonly string[];
  readonly imports: readonly string[];
  readonly conditions: readonly string[];
  readonly typeScript: TypeScriptTool;
}

interface Flag {
  readonly name: string;
  readonly value: string;
  /** As written. */
  readonly words: readonly string[];
}

const aliases: Readonly<Record<string, string>> = {
  '-r': '--require',
  '-C': '--conditions',
  '--experimental-loader': '--loader',
  '-T': '--transpile-only',
  '-P': '--project',
  '-O': '--compiler-options',
};
const appliedFlag = /^--(require|import|conditions|env-file(-if-exists)?)$/;
const otherFlagWithValue =
  /^--(loader|disable-warning|unhandled-rejections|dns-result-order|tsconfig|project|compiler-options)$/;
const tsxFlag = /^--(tsconfig|no-cache)$/;
const tsNodeFlag = /^--(transpile-only|type-check|project|compiler-options|files|swc|esm|prefer-ts-exts|log-error)$/;
/** These affect only memory and diagnostics, or select what the simulation does anyway. */
const harmlessFlags = [
  /^--(max-old-space-size|max-old-space-size-percentage|(max|min)-semi-space-size|max-heap-size|optimize-for-size)=/,
  /^--(no-warnings|no-deprecation|disable-warning|trace-(warnings|deprecation|uncaught|exit)|enable-source-maps)=/,
  /^--(experimental-)?(strip-types|transform-types|detect-module|require-module|json-modules|import-meta-resolve)=/,
  /^--(inspect|inspect-port|heapsnapshot-near-heap-limit|report-on-fatalerror|experimental-(modules|fetch|sqlite))=/,
  // A name has one address.
  /^--(dns-result-order|no-network-family-autoselection|network-family-autoselection-attempt-timeout)=/,
  /^--unhandled-rejections=throw$/,
];

/** The TypeScript tool that a flag installs. */
const hookOf = ({ name, value }: Flag): string | undefined =>
  /^--(require|import|loader)$/.test(name) ? /^(tsx(?=\/|$)|ts-node(?=\/))/.exec(value)?.[0] : undefined;

/** Throws a `Refusal` unless the command starts exactly one Node.js script. */
export function parseNodeCommand(who: string, command: Command, directory: string): NodeCommand {
  const refuse: Refuse = (what, advice) => {
    throw new Refusal(who, what, '', advice);
  };
  const { program = 'node', environment = {} } = command;
  const invocation = { words: [program, ...command.arguments], directory, environment };
  return outsideSimulation(() => parse(followLaunchers(invocation, refuse), refuse));
}

function parse(invocation: Invocation, refuse: Refuse): NodeCommand {
  const { directory } = invocation;
  const program = programOf(invocation);
  const words = invocation.words.slice(1);
  const ownFlags = takeFlags(words);
  const fromFiles = ownFlags.map(({ name, value }) => {
    if (!name.startsWith('--env-file')) return {};
    const path = resolve(directory, value);
    if (hostFiles.kindOf(path) === 'file') return parseEnv(hostFiles.read(path));
    return name === '--env-file' ? refuse(`has --env-file=${value}, but ${path} does not exist`, 'create it') : {};
  });
  const environment: Record<string, string> = Object.assign({}, ...fromFiles, invocation.environment);

  const options =
    environment.NODE_OPTIONS?.match(/(?:[^\s"]|"[^"]*")+/g)?.map((word) => word.replaceAll('"', '')) ?? [];
  const flags = [...takeFlags(options), ...ownFlags];
  if (options.length > 0) refuse(`has "${options[0]}" in NODE_OPTIONS, where a flag is expected`, 'remove it');
  const isOfTool = ({ name }: Flag): boolean =>
    program !== 'node' && (program === 'tsx' ? tsxFlag : tsNodeFlag).test(name);
  for (const flag of flags) {
    const { name, value } = flag;
    if (appliedFlag.test(name) || isOfTool(flag) || hookOf(flag)) continue;
    if (!harmlessFlags.some((pattern) => pattern.test(`${name}=${value}`)))
      refuse(`runs ${program} with ${flag.words.join(' ')}`, adviceFor(name));
  }

  const [path, ...args] = words;
  const line = invocation.words.join(' ');
  if (path === undefined || path === '-') refuse(`runs "${line}", which names no script`, 'add one');
  if (path === (program === 'tsx' ? 'watch' : 'inspect')) refuse(`runs "${line}"`, `remove "${path}"`);
  const script = resolve(directory, path);
  const typeScript = toolOf({ ...invocation, environment }, flags, script, refuse);
  const valuesOf = (name: string): string[] =>
    flags.filter((flag) => flag.name === name && !hookOf(flag)).map(({ value }) => value);
  const hook = program === 'node' ? [] : program === 'tsx' ? ['--import', 'tsx'] : ['--require', 'ts-node/register'];
  return {
    script,
    args,
    directory,
    environment,
    typeScript,
    execArgv: [...hook, ...ownFlags.flatMap((flag) => (isOfTool(flag) ? [] : flag.words))],
    requires: [...(typeScript.preloads ?? []), ...valuesOf('--require')],
    imports: valuesOf('--import'),
    conditions: valuesOf('--conditions'),
  };
}

function adviceFor(flag: string): string {
  if (flag === '--loader') return 'call module.register() in a module given to --import';
  return /^(-[ep]|--eval|--print)$/.test(flag) ? 'put the code in a file' : 'remove that flag';
}

function toolOf(invocation: Invocation, flags: readonly Flag[], script: string, refuse: Refuse): TypeScriptTool {
  const { directory } = invocation;
  const program = programOf(invocation);
  const hook = flags.find(hookOf);
  const name = /^(tsx|ts-node)/.exec(program)?.[0] ?? (hook && hookOf(hook));
  const flag = (wanted: string): string | undefined => flags.findLast((one) => one.name === `--${wanted}`)?.value;
  if (name === undefined) return nodeTool(flag('experimental-transform-types') === undefined ? 'strip' : 'transform');
  const manifests = [directory, dirname(script)].flatMap(searchPathsOf).map((path) => join(path, name, 'package.json'));
  const installed = hostFiles.realPath(
    manifests.find((file) => hostFiles.kindOf(file)) ??
      (program === 'node' ? undefined : findExecutable(invocation.words[0]!, invocation)) ??
      refuse(`runs ${name}, which is not installed in ${directory}`, `run "npm install --save-dev ${name}"`),
  );
  // ts-node takes an option from a flag, from a variable, or from a name such as ts-node/register/transpile-only.
  const option = (one: string): string | undefined =>
    flag(one) ?? (variableOf(invocation, `TS_NODE_${one.toUpperCase().replaceAll('-', '_')}`) || undefined);
  const isOn = (one: string): true | undefined =>
    `${program} ${hook?.value}`.includes(one) || /^(|y|yes|true|1|on)$/i.test(option(one) ?? 'no') || undefined;
  try {
    if (name === 'tsx')
      return tsxTool(installed, directory, flag('tsconfig') ?? variableOf(invocation, 'TSX_TSCONFIG_PATH'));
    return tsNodeTool(installed, script, {
      cwd: directory,
      projectSearchDir: program === 'node' ? directory : dirname(script),
      project: option('project'),
      compilerOptions: JSON.parse(option('compiler-options') ?? '{}'),
      compiler: option('compiler'),
      skipProject: isOn('skip-project'),
      skipIgnore: isOn('skip-ignore'),
      transpileOnly: isOn('transpile-only'),
      typeCheck: isOn('type-check'),
      logError: isOn('log-error'),
      files: isOn('files'),
      swc: isOn('swc'),
      esm: isOn('esm'),
      preferTsExts: isOn('prefer-ts-exts'),
    });
  } catch (error) {
    return refuse(`runs ${name}, which fails to start (${(error as Error).message.trim()})`, 'correct that error');
  }
}

/** Removes the leading flags from `words`. */
function takeFlags(words: string[]): Flag[] {
  const flags: Flag[] = [];
  while (/^-./.test(words[0] ?? '')) {
    const word = words.shift()!;
    if (word === '--') break;
    const [spelling, ...value] = word.split('=') as [string, ...string[]];
    const name = aliases[spelling] ?? spelling.replace(/_|(?<=[a-z])(?=[A-Z])/g, '-').toLowerCase();
    const next =
      value.length === 0 && (appliedFlag.test(name) || otherFlagWithValue.test(name)) ? words.splice(0, 1) : [];
    flags.push({ name, value: next[0] ?? value.join('='), words: [word, ...next] });
  }
  return flags;
}
