import { existsSync, readFileSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import process from 'node:process';
import { parseEnv } from 'node:util';
import type { Command } from '../../../../../system-under-test/contract/nodes.ts';
import { outsideSimulation } from '../current.ts';
import { Refusal } from '../refusal.ts';

export interface NodeCommand {
  /** Absolute, as in `process.argv[1]`. It may lack its extension, or be a directory. */
  readonly script: string;
  readonly args: readonly string[];
  readonly execArgv: readonly string[];
  /** Includes the variables from `--env-file`. */
  readonly environment: Readonly<Record<string, string>>;
  /** The values of `--require`, `--import` and `--conditions`. */
  readonly requires: readonly string[];
  readonly imports: readonly string[];
  readonly conditions: readonly string[];
  /** Whether TypeScript is resolved and compiled by the rules of tsx instead of Node's. */
  readonly isTsx: boolean;
}

type Flag = readonly [name: string, value: string];

const aliases: Readonly<Record<string, string>> = { '-r': '--require', '-C': '--conditions' };
const flagWithValue = /^--(require|import|conditions|env-file(-if-exists)?|disable-warning|unhandled-rejections)$/;
/** These affect only memory and diagnostics, or select what the simulation does anyway. */
const harmlessFlags = [
  /^--(max-old-space-size|max-old-space-size-percentage|(max|min)-semi-space-size|max-heap-size|optimize-for-size)=/,
  /^--(no-warnings|no-deprecation|disable-warning|trace-(warnings|deprecation|uncaught|exit)|enable-source-maps)=/,
  /^--(experimental-)?(strip-types|transform-types|detect-module|require-module|json-modules|import-meta-resolve)=/,
  /^--unhandled-rejections=throw$/,
];
const isTsxHook = ([name, value]: Flag): boolean => /^--(require|import)$/.test(name) && /^tsx(\/|$)/.test(value);

/** Throws a `Refusal` unless the command is `node [flags] SCRIPT ...`. */
export function parseNodeCommand(who: string, command: Command, directory: string): NodeCommand {
  const refuse = (what: string): never => {
    throw new Refusal(who, what, '');
  };
  const { program = 'node' } = command;
  const name = basename(program).replace(/\.(exe|cmd)$/, '');
  if (program !== process.execPath && !['node', 'nodejs', 'tsx'].includes(name))
    refuse(
      `runs the program "${program}", but only "node SCRIPT" is supported${name === 'env' ? " (set variables in the field 'environment')" : ''}`,
    );

  const words = [...command.arguments];
  const ownFlags = takeFlags(words);
  const execArgv = command.arguments.slice(0, -words.length || undefined).filter((word) => word !== '--');
  const fromFiles = ownFlags.map(([flag, file]) => {
    if (!flag.startsWith('--env-file')) return {};
    const path = resolve(directory, file);
    const text = outsideSimulation(() => (existsSync(path) ? readFileSync(path, 'utf8') : undefined));
    if (text === undefined && flag === '--env-file') refuse(`has --env-file=${file}, but ${path} does not exist`);
    return parseEnv(text ?? '');
  });
  const environment: Record<string, string> = Object.assign({}, ...fromFiles, command.environment);

  const options =
    environment.NODE_OPTIONS?.match(/(?:[^\s"]|"[^"]*")+/g)?.map((word) => word.replaceAll('"', '')) ?? [];
  const flags = [...takeFlags(options), ...ownFlags];
  if (options.length > 0) refuse(`has "${options[0]}" in NODE_OPTIONS, where a flag is expected`);
  for (const [flag, value] of flags) {
    const isApplied = /^--(require|import|conditions|env-file(-if-exists)?)$/.test(flag);
    if (isApplied || harmlessFlags.some((pattern) => pattern.test(`${flag}=${value}`))) continue;
    const supported = '--require, --import, --conditions, --env-file and flags for memory, warnings and source maps';
    refuse(`runs Node with ${flag}${value && `=${value}`}, but only ${supported} are supported`);
  }

  const [script, ...args] = words;
  if (script === undefined || script === '-' || script === (name === 'tsx' ? 'watch' : 'inspect'))
    return refuse(`runs "${[name, ...command.arguments].join(' ')}", but only "node SCRIPT" is supported`);
  const valuesOf = (wanted: string): string[] =>
    flags.filter((flag) => flag[0] === wanted && !isTsxHook(flag)).map(([, value]) => value);
  return {
    script: resolve(directory, script),
    args,
    execArgv,
    environment,
    requires: valuesOf('--require'),
    imports: valuesOf('--import'),
    conditions: valuesOf('--conditions'),
    isTsx: name === 'tsx' || flags.some(isTsxHook),
  };
}

/** Removes the leading flags from `words`. */
function takeFlags(words: string[]): Flag[] {
  const flags: Flag[] = [];
  while (/^-./.test(words[0] ?? '')) {
    const word = words.shift()!;
    if (word === '--') break;
    const [spelling, ...value] = word.split('=') as [string, ...string[]];
    const name = aliases[spelling] ?? spelling.replaceAll('_', '-');
    flags.push([name, value.length === 0 && flagWithValue.test(name) ? (words.shift() ?? '') : value.join('=')]);
  }
  return flags;
}
