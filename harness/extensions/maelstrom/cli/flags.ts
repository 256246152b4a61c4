/** Maelstrom's flags, read by `parseArgs`. yargs would convert and reorder the arguments that are meant for the node. */
import { parseArgs } from 'node:util';
import { UsageError, unknownName } from '../../../support/errors.ts';
import { latencyDistributions, topologies } from '../settings.ts';

interface Flag {
  readonly describe: string;
  readonly alias?: string;
  /** A flag of type `boolean` takes no value. Default: `string`. */
  readonly type?: 'boolean';
  readonly default?: string;
}

type Flags = Readonly<Record<string, Flag>>;

const ignored = { describe: 'accepted for compatibility; has no effect' };
const store = { describe: 'directory of stored runs', default: 'store' };

export const compatibilityFlags = {
  'leave-db-running': { ...ignored, type: 'boolean' },
  username: ignored,
  password: ignored,
  'no-ssh': { ...ignored, type: 'boolean' },
  'ssh-private-key': ignored,
  'strict-host-key-checking': { ...ignored, type: 'boolean' },
} as const satisfies Flags;

export const testFlags = {
  bin: { describe: "path of the node's executable; required" },
  workload: { describe: "one of Maelstrom's workloads", alias: 'w', default: 'lin-kv' },
  'node-count': { describe: 'number of nodes, named n0, n1 and so on; overrides the next three flags' },
  node: { describe: 'name of a node; repeatable; default: n1 to n5', alias: 'n' },
  nodes: { describe: 'names of nodes, separated by commas' },
  'nodes-file': { describe: 'file with the name of one node on each line' },
  concurrency: { describe: 'number of clients: 10, or 2n for two per node', default: '1n' },
  rate: { describe: 'total operations per second across all clients', default: '5' },
  'time-limit': { describe: 'duration of the load, in seconds', default: '60' },
  'test-count': { describe: 'number of runs; stops after the first that is not valid', default: '1' },
  latency: { describe: 'mean latency of messages, in ms' },
  'latency-dist': { describe: `distribution of that latency: ${latencyDistributions.join(', ')}` },
  nemesis: { describe: 'faults, separated by commas: partition, kill, pause, or others such as link:loss' },
  'nemesis-interval': { describe: 'mean duration of faults and of the gaps between them, in seconds', default: '10' },
  topology: { describe: `topology that broadcast offers to the nodes: ${topologies.join(', ')}` },
  availability: { describe: 'min fraction of operations that must succeed: total, or 0 to 1' },
  'consistency-models': { describe: 'isolation levels to check in transactions; default: strict-serializable' },
  'key-count': { describe: 'keys in use at a time' },
  'max-txn-length': { describe: 'max steps per transaction' },
  'max-writes-per-key': { describe: 'max writes to one key' },
  'log-stderr': { describe: "print the nodes' standard error", type: 'boolean' },
  'log-net-send': { describe: 'print messages as they are sent', type: 'boolean' },
  'log-net-recv': { describe: 'print messages as they are received', type: 'boolean' },
  'logging-json': { describe: 'write jepsen.log as JSON lines', type: 'boolean' },
  seed: { describe: 'seed of all random choices; default: a new one' },
  store,
  environment: { describe: 'local (processes) or simulated (virtual time; for Node programs)', default: 'local' },
  'request-timeout': { describe: 'how long a client waits for a reply, in seconds; default: set by the workload' },
  rest: { describe: 'seconds between healing and the final reads; default: 10' },
  'max-msgs-per-op': { describe: 'max messages between servers per operation' },
  'max-median-latency': { describe: 'max median stable latency, in ms' },
  'max-latency': { describe: 'max stable latency, in ms' },
  ...compatibilityFlags,
} as const satisfies Flags;

export const serveFlags = {
  port: { describe: 'serve: port on localhost', alias: 'p', default: '8080' },
  host: { describe: 'serve: has no effect; the server listens on localhost only', alias: 'b' },
  store,
} as const satisfies Flags;

interface Parsed<Name extends string> {
  /** Every value of the flag in order, or else its default. A flag without a value has the value `true`. */
  all(name: Name): readonly string[];
  last(name: Name): string | undefined;
  /** Whether the flag was given. */
  has(name: Name): boolean;
  readonly positionals: readonly string[];
}

export type TestArguments = Parsed<keyof typeof testFlags>;

/** @throws UsageError */
export function parseFlags<Known extends Flags>(words: readonly string[], flags: Known): Parsed<keyof Known & string> {
  const options = Object.fromEntries(
    Object.entries(flags).map(([name, { type, alias }]) => [
      name,
      { type: type ?? ('string' as const), multiple: true, ...(alias && { short: alias }) },
    ]),
  );
  // Strict mode would refuse `--rate -1` as ambiguous, and suggests no names.
  const { values, positionals, tokens } = parseArgs({ args: [...words], options, strict: false, tokens: true });
  for (const token of tokens) {
    if (token.kind === 'option-terminator') break;
    const word = words[token.index]!;
    rejectTypographicDash(word, flags);
    if (token.kind === 'positional') continue;
    const { rawName, value, inlineValue } = token;
    const name = nameOf(rawName, flags);
    if (name === undefined) throw unknownFlag(rawName, flags);
    if (flags[name]!.type === 'boolean') {
      if (value !== undefined) throw new UsageError(`${rawName}: expected no value, found '${value}'`);
    } else if (!value || (!inlineValue && nameOf(value, flags) !== undefined))
      throw new UsageError(`${rawName}: expected a value, found ${value ? `'${value}'` : 'none'}`);
    if (/^-\w=/.test(word)) throw new UsageError(`${word}: expected a space after ${rawName}, found '='`);
  }
  const all = (name: string): readonly string[] => [values[name] ?? flags[name]!.default ?? []].flat().map(String);
  return { all, last: (name) => all(name).at(-1), has: (name) => name in values, positionals };
}

const nameOf = (spelling: string, flags: Flags): string | undefined =>
  Object.entries(flags).find(
    ([name, { alias }]) => spelling === `--${name}` || (alias && spelling === `-${alias}`),
  )?.[0];

function unknownFlag(spelling: string, flags: Flags): UsageError {
  const known = Object.keys(flags).map((name) => `--${name}`);
  const [problem] = unknownName('flag', spelling, known).message.split('known: --');
  return new UsageError(`${problem}see faultline maelstrom --help; flags for the node go after --`);
}

/** Word processors and blogs replace hyphens with these. Maelstrom passes such a flag to the node without a warning. */
function rejectTypographicDash(word: string, flags: Flags): void {
  const [, dashes = '', name = '', value = ''] = /^([-\u2010-\u2015\u2212]+)([^=]+)(=.*)?$/s.exec(word) ?? [];
  const dash = /[^-]/.exec(dashes)?.[0];
  const meant = `${name.length === 1 ? '-' : '--'}${name.replaceAll(/[\u2010-\u2015\u2212]/g, '-')}`;
  if (dash === undefined || nameOf(meant, flags) === undefined) return;
  const kind =
    { '\u2013': 'an en dash', '\u2014': 'an em dash', '\u2212': 'a minus sign' }[dash] ?? 'a typographic dash';
  throw new UsageError(
    `'${word}' has ${kind} (${dash}) in place of a hyphen: expected ${meant}${value}; to pass the word to the node, put it after --`,
  );
}
