/** Translates the flags of `maelstrom test` into the request for a run. */

import { implies } from '../../../../checkers/transactions/isolation.ts';
import { splitFaults } from '../../../../nemesis/fault-list.ts';
import type { RunRequest } from '../../../run/plan.ts';
import { UsageError } from '../../../support/errors.ts';
import { readTextFile } from '../../../support/text-file.ts';
import { durationMs, lacksUnit } from '../../../support/units.ts';
import { levelNamed } from '../../../workloads/isolation.ts';
import { maelstromSystemName } from '../settings.ts';
import { maelstromSystem } from '../system.ts';
import { nemesisFor } from './faults.ts';
import { type TestArguments, testFlags } from './flags.ts';

type FlagName = keyof typeof testFlags;

const defaultNodes = ['n1', 'n2', 'n3', 'n4', 'n5'];

/** `seed` applies unless the flags have one. @throws UsageError */
export function requestOf(given: TestArguments, seed: number, warn: (line: string) => void): RunRequest {
  const bin = given.last('bin');
  if (bin === undefined) throw new UsageError("missing --bin: expected the path of the node's executable");
  const system = maelstromSystemName(bin, given.positionals);
  const workload = given.last('workload')!;
  const count = wholeNumber(given, 'node-count', 1);
  const names = count === undefined ? nodeNames(given) : undefined;
  const nodes = count ?? names!.length;
  const timeLimit = given.last('time-limit')!;
  const requestTimeout = given.last('request-timeout');
  const faults = {
    faults: splitFaults(given.last('nemesis') ?? '').flatMap((fault) =>
      fault.includes('@') ? fault.trim() : listIn([fault]),
    ),
    nodes,
    intervalMs: durationMs(given.last('nemesis-interval')!, '--nemesis-interval'),
    isIntervalGiven: given.has('nemesis-interval'),
    timeLimitMs: durationMs(timeLimit, '--time-limit'),
  };
  const models = workload.startsWith('txn-') ? listIn(given.all('consistency-models').slice(-1)) : [];
  return {
    system,
    workload,
    nemesis: nemesisFor(faults, warn),
    environment: given.last('environment')!,
    nodes,
    concurrency: given.last('concurrency')!,
    rate: rateOf(given.last('rate')!),
    timeLimit: lacksUnit(timeLimit) ? `${timeLimit}s` : timeLimit,
    seed: wholeNumber(given, 'seed', 0) ?? seed,
    bugs: [],
    options: { ...(names && { 'node-names': names.join(',') }), ...optionsOf(given, system) },
    ...(requestTimeout !== undefined && { requestTimeout }),
    ...(models.length > 0 && { isolation: strongestOf(models) }),
  };
}

/** @throws UsageError */
export function wholeNumber(given: TestArguments, name: FlagName, min: number): number | undefined {
  const text = given.last(name);
  if (text === undefined) return undefined;
  if (/^\d+$/.test(text) && Number(text) >= min) return Number(text);
  throw new UsageError(`--${name}: expected a whole number of at least ${min}, found '${text}'`);
}

function rateOf(text: string): number {
  if (text.trim() !== '' && Number(text) >= 0) return Number(text);
  throw new UsageError(`--rate: expected a number of at least 0, found '${text}'`);
}

const listIn = (texts: readonly string[]): string[] =>
  texts.flatMap((text) => text.split(/[,\n]/).map((item) => item.trim())).filter((item) => item !== '');

function nodeNames(given: TestArguments): readonly string[] {
  const inFiles = given.all('nodes-file').map((path) => readTextFile(path, '--nodes-file'));
  const lists = [...inFiles, ...given.all('nodes'), ...given.all('node')];
  if (lists.length === 0) return defaultNodes;
  const names = listIn(lists);
  if (names.length === 0) throw new UsageError('--node, --nodes and --nodes-file: expected a node name, found none');
  // Other faultline commands take a number here.
  if (names.length === 1 && /^\d+$/.test(names[0]!))
    throw new UsageError(`expected names of nodes, found '${names[0]}': did you mean --node-count ${names[0]}?`);
  return names;
}

/** The system's options that have a flag of the same name and differ from their defaults. */
function optionsOf(given: TestArguments, system: string): Record<string, string> {
  const changed = Object.entries(maelstromSystem(system).options).flatMap(([name, { default: usual }]) => {
    const value = Object.hasOwn(testFlags, name) ? given.last(name as FlagName) : undefined;
    return value === undefined || value === usual ? [] : [[name, value] as const];
  });
  return Object.fromEntries(changed);
}

/** A run checks one isolation level. */
function strongestOf(models: readonly string[]): string {
  const levels = models.map((model) => levelNamed(model, 'or unsupported consistency model'));
  const strongest = levels.find((level) => levels.every((other) => implies(level, other)));
  if (strongest !== undefined) return strongest;
  throw new UsageError(
    `--consistency-models: expected one model that implies the others, found ${models.join(', ')}; run a test for each`,
  );
}
