/** The system for `--system maelstrom:PATH`: a program that speaks Maelstrom's protocol. */

import { accessSync, constants, existsSync, statSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import { brief } from '../../../system-under-test/contract/json.ts';
import type { OptionDeclaration } from '../../../system-under-test/contract/options.ts';
import type { StdioProgram } from '../../../system-under-test/contract/stdio.ts';
import type { System } from '../../../system-under-test/contract/system.ts';
import { isClientName, isServiceName } from '../../store/message-journal.ts';
import { UsageError } from '../../support/errors.ts';
import { firstLineOf } from '../../support/first-line.ts';
import { shellCommand } from '../../support/format.ts';
import {
  latencyDistributions,
  type MaelstromSettings,
  maelstromPrefix,
  topologies,
  unusedOptions,
} from './settings.ts';

const amount = { pattern: /^\d{1,9}(\.\d+)?$/, expected: 'a number of at least 0' };
const limit = { pattern: /^(none|\d{1,9}(\.\d+)?)$/, expected: 'a number of at least 0, or none' };
const count = { pattern: /^([1-9]\d{0,3}|10000)$/, expected: 'a whole number from 1 to 10000' };
const toggle = { default: 'false', values: ['false', 'true'] };

const options = {
  latency: { summary: 'mean latency of messages, in ms', default: '0', format: amount },
  'latency-dist': { summary: 'distribution of that latency', default: 'constant', values: latencyDistributions },
  topology: { summary: 'topology that broadcast offers to the nodes', default: 'grid', values: topologies },
  'key-count': { summary: 'keys in use at a time', default: '10', format: count },
  'max-txn-length': { summary: 'max steps per transaction', default: '4', format: count },
  'max-writes-per-key': { summary: 'max writes to one key', default: '16' },
  rest: { summary: 'seconds between healing and the final reads', default: '10', format: amount },
  'node-names': {
    summary: 'names of the nodes, separated by commas; auto for n0, n1 and so on',
    default: 'auto',
    format: {
      pattern: /^\w[\w.-]{0,59}(,\w[\w.-]{0,59})*$/,
      expected: "names of letters, digits, '_', '.' and '-', separated by commas",
    },
  },
  availability: {
    summary: 'min fraction of operations that must succeed',
    default: 'none',
    format: { pattern: /^(none|total|0|0?\.\d+|1(\.0+)?)$/, expected: 'total, a number from 0 to 1, or none' },
  },
  'max-msgs-per-op': { summary: 'max messages between servers per operation', default: 'none', format: limit },
  'max-median-latency': { summary: 'max median stable latency, in ms', default: 'none', format: limit },
  'max-latency': { summary: 'max stable latency, in ms', default: 'none', format: limit },
  'log-stderr': { summary: "print the nodes' standard error", ...toggle },
  'log-net-send': { summary: 'print messages as they are sent', ...toggle },
  'log-net-recv': { summary: 'print messages as they are received', ...toggle },
} as const satisfies Record<string, OptionDeclaration>;

/** @throws UsageError */
export function settingsOf(given: Readonly<Record<string, string>>): MaelstromSettings {
  const text = (name: keyof typeof options): string => given[name] ?? options[name].default;
  const limitOf = (name: keyof typeof options): number | undefined =>
    text(name) === 'none' ? undefined : Number(text(name));
  return {
    latencyMs: Number(text('latency')),
    latencyDistribution: text('latency-dist') as MaelstromSettings['latencyDistribution'],
    topology: text('topology') as MaelstromSettings['topology'],
    keyCount: Number(text('key-count')),
    maxTxnLength: Number(text('max-txn-length')),
    maxWritesPerKey: Number(text('max-writes-per-key')),
    restMs: 1000 * Number(text('rest')),
    nodeNames: text('node-names') === 'auto' ? undefined : checkedNames(text('node-names').split(',')),
    logs: {
      stderr: text('log-stderr') === 'true',
      send: text('log-net-send') === 'true',
      receive: text('log-net-recv') === 'true',
    },
    limits: {
      availability: text('availability') === 'total' ? 1 : limitOf('availability'),
      messagesPerOp: limitOf('max-msgs-per-op'),
      medianStableLatencyMs: limitOf('max-median-latency'),
      maxStableLatencyMs: limitOf('max-latency'),
    },
  };
}

function checkedNames(names: readonly string[]): readonly string[] {
  const taken = names.find((name, at) => names.indexOf(name) < at || isClientName(name) || isServiceName(name));
  if (taken === undefined) return names;
  throw new UsageError(`node name '${taken}': expected a name that no other node, client (c0, c1, …) or service has`);
}

/** `name` starts with `maelstromPrefix`. @throws UsageError */
export function maelstromSystem(name: string): System {
  const [given, ...args] = commandIn(name);
  const path = resolve(given);
  checkExecutable(given, path);
  const programWith = ({ logs, limits, nodeNames, latencyMs }: MaelstromSettings): StdioProgram => ({
    protocol: 'Maelstrom',
    path,
    arguments: args,
    printsStderr: logs.stderr,
    limits,
    nodeNames(size) {
      if (nodeNames !== undefined && nodeNames.length < size)
        throw new UsageError(
          `--option node-names: expected ${size} names, one for each node, found ${nodeNames.length}`,
        );
      return nodeNames?.slice(0, size) ?? Array.from({ length: size }, (_, at) => `n${at}`);
    },
    unusedOptions: (workload) => unusedOptions(workload, latencyMs),
  });
  const system: System = {
    name: maelstromPrefix + basename(path),
    summary: "a program that speaks Maelstrom's protocol",
    operations: {},
    options,
    bugs: [],
    // The cluster knows which nodes have replied to `init`.
    health: { status: async ({ node }) => ({ id: node }) },
    stdio: programWith(settingsOf({})),
    configured: (given) => ({ ...system, stdio: programWith(settingsOf(given)) }),
  };
  return system;
}

export function commandIn(name: string): readonly [path: string, ...args: string[]] {
  const text = name.slice(maelstromPrefix.length);
  if (text !== '' && !text.startsWith('[')) return [text];
  try {
    const words: unknown[] = JSON.parse(text);
    if (words.length > 0 && words.every((word) => typeof word === 'string')) return words as [string, ...string[]];
  } catch {
    // Reported below.
  }
  throw new UsageError(
    `--system: expected ${maelstromPrefix}PATH or ${maelstromPrefix}["PATH","ARGUMENT"], found '${name}'`,
  );
}

function checkExecutable(given: string, path: string): void {
  const stats = statSync(path, { throwIfNoEntry: false });
  const expected = "expected the path of the node's executable";
  if (stats === undefined) {
    const hint = /\s/.test(given) ? '; arguments for the node go after the path, as separate words' : '';
    throw new UsageError(`${given}: ${expected}, but ${path} does not exist${hint}`);
  }
  if (!stats.isFile()) throw new UsageError(`${given}: ${expected}, found a directory`);
  try {
    accessSync(path, constants.X_OK);
  } catch (cause) {
    throw new UsageError(`${given} is not executable; run: chmod +x ${shellCommand([given])}`, { cause });
  }
  const problem = firstLineProblem(firstLineOf(path));
  if (problem !== undefined) throw new UsageError(`${given}:1: ${problem}`);
}

/** Why the operating system cannot start a script with this first line. One without an interpreter runs with /bin/sh. */
function firstLineProblem(line: string | undefined): string | undefined {
  if (line === undefined || !/^#!\s*\S/.test(line)) return undefined;
  if (line.endsWith('\r')) return `${brief(line)} has a Windows line ending; save the file with LF line endings`;
  const [interpreter = ''] = line.slice(2).trim().split(/\s/);
  return existsSync(interpreter) ? undefined : `the interpreter of ${brief(line)} does not exist`;
}
