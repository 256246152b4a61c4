import { chmodSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { CommandHost } from '../../support/command-host.ts';
import { faultline, temporaryStore } from '../../support/command-line.ts';

const store = temporaryStore();
const host = new CommandHost();
afterAll(() => {
  host.end();
  store.remove();
});
const runs = join(store.path, 'runs');
const defaultArguments = ['--store', runs, '--system', 'raft-kv', '--workload', 'register', '--time-limit', '1s'];
/** A valid run command in which the given options replace the defaults. */
const run = (...args: string[]) => [
  'run',
  ...defaultArguments.filter((_, at) => !args.includes(defaultArguments[at - (at % 2)]!)),
  ...args,
];

function file(name: string, content: string): string {
  const path = join(store.path, name);
  writeFileSync(path, content);
  return path;
}

/** One line on standard error, nothing on standard output, exit 64, and no run in the store. */
async function expectRejected(args: readonly string[], message: RegExp): Promise<void> {
  const { code, stdout, stderr } = await host.run({ directory: process.cwd(), words: args });
  expect(stderr).toMatch(message);
  expect(stderr.trimEnd().split('\n')).toHaveLength(1);
  expect({ code, stdout }).toEqual({ code: 64, stdout: '' });
  const left = readdirSync(store.path, { recursive: true, encoding: 'utf8' });
  expect(left.filter((path) => path.endsWith('history.jsonl') && path.startsWith('runs'))).toEqual([]);
}

describe('invalid arguments are rejected before anything starts', () => {
  test.each([
    [['run', '--system', 'raftkv', '--workload', 'register'], /unknown system 'raftkv': did you mean 'raft-kv'/],
    [['run', '--system', 'raft-kv', '--workload', 'registr'], /unknown workload 'registr': did you mean 'register'/],
    [run('--nemesis', 'partitoin'), /unknown fault 'partitoin': did you mean 'partition'/],
    [run('--nodes', '0'), /--nodes: 0 must be a whole number from 1 to 9/],
    [run('--nodes', 'three'), /--nodes: expected a number/],
    [run('--config', 'it.ts', '--nods', '3'), /unknown option of run '--nods'/],
    [run('--nods', '3'), /unknown option of run '--nods': did you mean '--nodes'/],
    [['run', '--system', 'raft-kv', '--seeds', '10'], /run has no --seeds: .*faultline simulate --seeds 1\.\.100/],
    [['run', 'raft-kv', 'register'], /: faultline run --system raft-kv --workload register$/m],
    [['run', '--workload', 'register'], /missing --system; .*faultline list systems/],
    [run('--option', 'reads'), /--option: expected NAME=VALUE, got 'reads'/],
    [run('--time-limit', '5 parsecs'), /--time-limit: '5 parsecs' is not a duration/],
    [run('--bug', 'stale'), /unknown bug 'stale'.*known: /],
    [['campain'], /unknown command 'campain': did you mean 'campaign'/],
    [['list', 'bugs', 'ack-befroe-fsync'], /unknown bug .*: did you mean 'ack-before-fsync'/],
    [['faults'], /unknown command 'faults'/],
    [['system', 'init'], /unknown action 'init'/],
    [['report'], /faultline report <run>/],
    [['runs', 'latest'], /unexpected argument 'latest'; see faultline runs --help/],
    [['runs', '--limit', '-1'], /--limit: expected an integer of at least 0, got -1/],
    [['prune', '--store', import.meta.filename], /--store: no such directory/],
    [['check', 'latest', '--store', runs], /latest: no runs in/],
    [['campaign', 'no-such-file.yaml'], /campaign file no-such-file.yaml: /],
    [['check', 'no-such-history.jsonl'], /cannot read 'no-such-history.jsonl'/],
    [['report', 'no-such-run'], /no run at 'no-such-run'/],
    [[], /missing command/],
  ])('faultline %j', (args, message) => expectRejected(args, message));

  test('an invalid campaign file, with file, line and field', async () => {
    const path = file('campaign.yaml', 'systems: raft-kv\nworkloads:\n  - register\nnemesis: partition\n');
    await expectRejected(['campaign', path, '--store', runs], /campaign\.yaml:4:1: field 'nemesis'.*nemeses/);
  });

  test('an external system in an environment that starts nodes', async () => {
    const path = file(
      'lab.yaml',
      'name: lab\nsummary: s\nexternal: { urls: [http://127.0.0.1:1] }\nserves: [read, write, cas]\n',
    );
    const why = /lab\.yaml:1:1: system 'lab' has no start command, .* field 'start'/;
    const asked = ['--system', path, '--workload', 'register', '--store', runs];
    await expectRejected(['run', ...asked], new RegExp(`${why.source}, or run it with --environment external`));
    await expectRejected(['system', 'check', path], why);
  });

  test('a port in use, with its number', async () => {
    const server = createServer();
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const { port } = server.address() as AddressInfo;
    await expectRejected(run('--base-port', String(port)), new RegExp(`port ${port}`));
    server.close();
  });

  test('a store that cannot be written', async () => {
    const blocked = file('a-file', '');
    await expectRejected(run('--store', join(blocked, 'store')), /--store: cannot write to/);
    const locked = join(store.path, 'locked');
    mkdirSync(locked);
    chmodSync(locked, 0o500);
    if (process.getuid?.() !== 0) await expectRejected(run('--store', locked), /--store: cannot write to/);
    if (process.platform === 'linux') await expectRejected(run('--store', '/proc/a/b'), /--store: cannot write to/);
  });
});

describe('one bad file among others', () => {
  const legal = file(
    'good.jsonl',
    '{"process":1,"type":"invoke","f":"read"}\n{"process":1,"type":"ok","f":"read","value":null}\n',
  );
  const illegal = file(
    'illegal.jsonl',
    '{"process":1,"type":"invoke","f":"read"}\n{"process":1,"type":"ok","f":"read","value":7}\n',
  );

  test.each([
    ['is named, and the others are judged', [legal, 'nowhere.jsonl', legal], 64, ['pass', 'pass']],
    ['does not hide a violation', [illegal, 'nowhere.jsonl', legal], 1, ['violation', 'pass']],
  ])('%s', async (_, files, code, verdicts) => {
    const { stdout, stderr, ...ended } = await faultline('check', ...files, '--model', 'register', '--json');
    expect(stderr).toMatch(/^faultline: cannot .*'nowhere\.jsonl'.*\n$/);
    expect(
      stdout
        .trimEnd()
        .split('\n')
        .map((line) => JSON.parse(line).verdict),
    ).toEqual(verdicts);
    expect(ended.code).toBe(code);
  });

  test('a file without any operation is undecided', async () => {
    const { stdout, code } = await faultline('check', file('empty.jsonl', ''), '--model', 'register');
    expect(stdout).toMatch(/^undecided .*\n\n {2}the history has no operations\n/);
    expect(code).toBe(2);
  });
});

describe('a malformed history is rejected with its line number', () => {
  const invoke = '{"index":0,"time":1,"process":0,"type":"invoke","f":"read","key":"x"}';
  const ok = invoke.replace('invoke', 'ok');
  const check = (name: string, content: string, message: RegExp) =>
    expectRejected(['check', file(name, content), '--model', 'kv'], message);

  test('a line that is not JSON', () =>
    check('broken.jsonl', `${invoke}\n{"index":1,"ti\n${invoke}\n`, /broken\.jsonl:2: /));
  test('a completion that has no invocation', () =>
    check('orphan.jsonl', `${ok}\n${invoke}\n${ok}\n`, /orphan\.jsonl:1: .*invo/));
  test('a second invocation while one is pending', () =>
    check('twice.jsonl', `${invoke}\n${invoke}\n`, /twice\.jsonl:2: /));
  test('an unknown type', () =>
    check('type.jsonl', `${invoke.replace('invoke', 'maybe')}\n`, /type\.jsonl:1: .*maybe/));
  test('no model and no run record', () =>
    expectRejected(['check', file('alone.jsonl', `${invoke}\n`)], /requires --model/));
  test('an unknown model', () =>
    expectRejected(
      ['check', file('m.jsonl', `${invoke}\n`), '--model', 'registre'],
      /unknown model 'registre': did you mean 'register'/,
    ));
});

test('a truncated last line, as left by a killed harness, is checked with a warning', async () => {
  const path = file(
    'cut.jsonl',
    '{"index":0,"time":1,"process":0,"type":"invoke","f":"write","key":"x","value":1}\n{"index":1,"time":2,"proc',
  );
  const { code, stdout, stderr } = await faultline('check', path, '--model', 'kv', '--json');
  expect(JSON.parse(stdout)).toMatchObject({ verdict: 'undecided', why: 'no operation succeeded', operations: 1 });
  expect(stderr).toMatch(/cut\.jsonl:2: warning/);
  expect(code).toBe(2);
});

test('a single number means one seed, with a hint on how to write a range', async () => {
  const asked = ['--system', 'raft-kv', '--workload', 'register', '--time-limit', '1s', '--store', runs];
  const { stderr, stdout } = await faultline('simulate', ...asked, '--seeds', '3', '--jobs', '1');
  expect(stderr).toContain('only seed 3; for 3 seeds, use --seeds 1..3\n');
  expect(stdout).toMatch(/1 seeds?: /);
});
