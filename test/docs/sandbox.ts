import { spawn } from 'node:child_process';
import {
  chmodSync,
  cpSync,
  existsSync,
  globSync,
  mkdirSync,
  readFileSync,
  realpathSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { startingFile } from '../../system-under-test/define/yaml/starting-file.ts';
import { CommandHost } from '../support/command-host.ts';
import { launcher } from '../support/command-line.ts';
import { blocksOf, type Command, pages, root } from './commands.ts';

/** Values for the manual's upper-case placeholders. */
const placeholders: Readonly<Record<string, string>> = {
  BUG: 'stale-follower-read',
  COMMAND: 'run',
  DIR: 'latest',
  FILE: 'store/latest/history.jsonl',
  NAME: 'raft-kv',
  RUN: 'latest',
};

/** Makes a line runnable: CI variables become 1, and paths point into the working directory. */
export const typed = (line: string): string =>
  line
    .replaceAll(/\$\{\{.*?\}\}|\$\w+/g, '1')
    .replaceAll(/(?<=\s)\/(?=\w)/g, '')
    .replaceAll(/\b[A-Z]+\b/g, (word) => placeholders[word] ?? word);

type Call = readonly [f: string, input: unknown, output?: unknown];

/** A correct history for each model, to stand in for the reader's. */
const calls: Readonly<Record<string, readonly Call[]>> = {
  'list-append': [
    ['txn', [['append', 'x', 1]]],
    ['txn', [['r', 'x', null]], [['r', 'x', [1]]]],
  ],
  'rw-register': [
    ['txn', [['w', 'x', 1]]],
    ['txn', [['r', 'x', null]], [['r', 'x', 1]]],
  ],
  bank: [['read', [1, 1, 1, 1]]],
  './max-register.ts': [
    ['raise', 1],
    ['read', null, 1],
  ],
};
const registerCalls: readonly Call[] = [
  ['write', 1],
  ['read', null, 1],
];

function historyFor({ page, line, exitCode }: Command, path: string): string {
  if (path.endsWith('operations.json')) return etcdRequests;
  // Only the page itself can provide a history with a violation.
  if (exitCode !== 0) return blocksOf(pages.get(page)!).find(({ text }) => text.startsWith('{'))!.text;
  const events = (calls[/--model (\S+)/.exec(line)?.[1] ?? ''] ?? registerCalls).flatMap(
    ([f, input, output = input]) => [
      JSON.stringify({ process: 0, type: 'invoke', f, value: input }),
      JSON.stringify({ process: 0, type: 'ok', f, value: output }),
    ],
  );
  return path.endsWith('.edn')
    ? events.map((event) => event.replaceAll(/"(\w+)":/g, ':$1 ').replace('null', 'nil')).join('\n')
    : events.join('\n');
}

const put = { Type: 'put-operation', Put: { Key: 'x', Value: { Value: '1' } } };
const etcdRequests = [
  { Input: { Type: 'txn', Txn: { OperationsOnSuccess: [put] } }, Output: { Txn: {}, Revision: 2 } },
  {
    Input: { Type: 'range', Range: { Start: 'x' } },
    Output: { Range: { KVs: [{ Key: 'x', Value: { Value: '1' }, ModRevision: 2 }], Count: 1 }, Revision: 2 },
  },
]
  .map((request, at) => JSON.stringify({ ClientId: at, Call: 2 * at + 1, Return: 2 * at + 2, ...request }, null, 2))
  .join('\n');

/** The page's own example of a file, which names it in its first line; or one of any page. */
const exampleOf = (page: string, name: string): string | undefined =>
  [pages.get(page)!, ...pages.values()]
    .flatMap(blocksOf)
    .find(({ text }) => new RegExp(`^(?://|#) ${name}\\b`).test(text))?.text;

/** Creates the files that a command of the manual expects in the reader's directory. */
export function createInputs(directory: string, documented: Command, store: string): void {
  const { page, line } = documented;
  const command = typed(line).replace(/ > .*| init \S+/, '');
  const write = (path: string, text: string) => {
    mkdirSync(dirname(join(directory, path)), { recursive: true });
    writeFileSync(join(directory, path), text);
  };
  cpSync(store, join(directory, 'store'), { recursive: true });
  mkdirSync(join(directory, 'node_modules'));
  symlinkSync(root, join(directory, 'node_modules/faultline'));
  for (const word of command.split(/\s+/).map((word) => word.replace('*', '1'))) {
    const name = basename(word);
    if (!/^[\w./-]+$/.test(word) || existsSync(join(directory, word))) continue;
    if (word.startsWith('store/')) cpSync(latestIn(store), join(directory, word), { recursive: true });
    else if (word.includes('/') && existsSync(join(root, word))) {
      const [top] = word.split('/');
      symlinkSync(join(root, top!), join(directory, top!));
    } else if (word.includes('/') && existsSync(join(root, 'examples', word))) {
      // The reader has copied this example.
      symlinkSync(join(root, 'examples', dirname(word)), join(directory, dirname(word)));
    } else if (/\.(?:jsonl|edn|json)$/.test(name)) write(word, historyFor(documented, word));
    else if (/\.(?:ts|yaml)$/.test(name)) {
      const example = exampleOf(page, name)?.replace(/^time-limit: \S+/m, 'time-limit: 10s');
      const [stored] = globSync(`{examples,test}/**/${name}`, { cwd: root }).sort();
      if (example !== undefined) write(word, example);
      else if (stored !== undefined) symlinkSync(join(root, stored), join(directory, word));
    }
  }
  // Without an argument, the command reads the file that `init` has written.
  if (command.endsWith('system check'))
    write(
      'faultline.yaml',
      startingFile({ name: 'draft', operations: ['read', 'write', 'cas'], command: ['./server'] }),
    );
  if (command.includes('race --record'))
    symlinkSync(join(root, 'examples/gift-cards/system.yaml'), join(directory, 'faultline.yaml'));
  const config = blocksOf(pages.get(page)!).find(
    ({ language, text }) =>
      language === 'ts' &&
      text.includes('defineConfig(') &&
      command.split(' ').some((word) => text.includes(`name: '${word}'`)),
  );
  if (config !== undefined) write('faultline.config.ts', config.text);
  const [, named] = /--config (\S+)/.exec(command) ?? [];
  const text = config?.text ?? (named === undefined ? '' : readFileSync(join(directory, named), 'utf8'));
  // Nothing connects to a server here.
  for (const [, name] of text.matchAll(/ from '((?!node:|faultline)\w[^']*)'/g))
    write(`node_modules/${name}/index.js`, 'module.exports = {};');
}

const latestIn = (store: string): string => realpathSync(join(store, 'latest'));

export interface Ended {
  readonly code: number | null;
  readonly output: string;
}

/** Writes shims that make `npx faultline` run `$CLI`, with `$MORE` appended to the arguments. */
export function writePrograms(directory: string): void {
  mkdirSync(directory, { recursive: true });
  const programs = {
    npx: '[ "$1" = --no ] && shift\nexec "$@"',
    faultline: `exec '${process.execPath}' "$CLI" "$@" $MORE`,
  };
  for (const [name, line] of Object.entries(programs)) {
    writeFileSync(join(directory, name), `#!/bin/sh\n${line}\n`);
    chmodSync(join(directory, name), 0o755);
  }
}

/**
 * Runs a line in a shell. A command that still runs `interruptAfterMs` after its first output, such as a server, gets
 * Ctrl-C.
 */
export function shell(line: string, { directory, programs, more, interruptAfterMs }: Surroundings): Promise<Ended> {
  const env = { ...process.env, CLI: launcher, MORE: more, PATH: `${programs}:${process.env.PATH}` };
  const child = spawn('sh', ['-c', line.includes('|') ? line : `exec ${line}`], {
    cwd: directory,
    env,
    detached: true,
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  let output = '';
  let timer: NodeJS.Timeout | undefined;
  // The output can stay open after the command has exited.
  const interrupt = () => (child.exitCode ?? child.signalCode) === null && process.kill(-child.pid!, 'SIGINT');
  for (const stream of [child.stdout, child.stderr]) {
    stream.on('data', (chunk) => {
      output += chunk;
      if (interruptAfterMs !== undefined) timer ??= setTimeout(interrupt, interruptAfterMs);
    });
  }
  return new Promise((resolve) => {
    child.on('close', (code) => {
      clearTimeout(timer);
      resolve({ code, output });
    });
  });
}

interface Surroundings {
  readonly directory: string;
  readonly programs: string;
  readonly more: string;
  readonly interruptAfterMs?: number;
}

/** Command lines that need a shell or keep running. The time limit of `check` counts from the start of the process. */
const needsProcess = /[|>*$]|\b(?:serve|doctor|check|campaign)\b/;

/** Two processes that each execute commands one at a time. */
export class Hosts {
  readonly #hosts = [new CommandHost(), new CommandHost()];
  #next = 0;

  async run(line: string, surroundings: Surroundings): Promise<Ended> {
    const { directory, more } = surroundings;
    // A config file is loaded once in a process.
    if (needsProcess.test(line) || existsSync(join(directory, 'faultline.config.ts'))) return shell(line, surroundings);
    const words = [...`${line} ${more}`.matchAll(/'([^']*)'|(\S+)/g)].map(([, quoted, plain]) => quoted ?? plain!);
    const host = this.#hosts[this.#next++ % this.#hosts.length]!;
    const asked = { directory, words: words.slice(words.indexOf('faultline') + 1) };
    const { code, stdout, stderr } = await host.run(asked);
    return { code, output: stdout + stderr };
  }

  end(): void {
    for (const host of this.#hosts) host.end();
  }
}
