import { copyFileSync, mkdirSync, readdirSync, readFileSync, realpathSync, utimesSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { oldPasses } from '../../../../../harness/store/old-passes.ts';
import { storedRuns } from '../../../../../harness/store/stored-runs.ts';
import { faultline, temporaryStore } from '../../../../support/command-line.ts';

const folder = temporaryStore();
afterAll(folder.remove);

const bin = join(import.meta.dirname, '../../../../../examples/maelstrom/broadcast.mjs');
const flags = '-w broadcast --node-count 3 --time-limit 8 --rate 10 --nemesis partition --rest 3 --seed 1';
const simulate = (store: string, ...more: string[]) =>
  faultline(
    'maelstrom',
    'test',
    '--bin',
    bin,
    '--store',
    store,
    '--environment=simulated',
    ...flags.split(' '),
    ...more,
  );

test("valid runs leave Maelstrom's files and links in a store that other commands can read", async () => {
  const store = join(folder.path, 'valid');
  const { code, stdout, stderr } = await simulate(store, '--test-count', '2');
  expect(code, stdout + stderr).toBe(0);
  expect(stdout).toMatch(/\nEverything looks good!.*\n$/);

  const runs = await storedRuns(store);
  expect(runs.map(({ seed }) => seed)).toEqual([2, 1]);
  const { directory } = runs[0]!;
  for (const link of ['latest', 'current', 'broadcast/latest'])
    expect(realpathSync(join(store, link))).toBe(realpathSync(directory));
  const [, newest] = readdirSync(join(store, 'broadcast'));
  expect(newest).toMatch(/^\d{8}T\d{6}\.\d{3}Z$/);
  expect(realpathSync(join(store, 'broadcast', newest!))).toBe(realpathSync(directory));
  const prunable = oldPasses(store, { olderThanMs: 0, nowMs: Date.now() + 3_600_000 });
  expect(prunable.map((run) => run.directory)).toEqual([runs[1]!.directory]);

  const results = readFileSync(join(directory, 'results.edn'), 'utf8');
  expect(stdout).toContain(results);
  expect(results).toMatch(
    /:msgs-per-op \d.*:lost-count 0,.*:stable-latencies \{0 \d+, 0\.5 \d+.*\n :valid\? true\}\n$/s,
  );
  expect(readdirSync(join(directory, 'node-logs'))).toEqual(['n0.log', 'n1.log', 'n2.log']);
  expect(readFileSync(join(directory, 'history.txt'), 'utf8')).toMatch(/^\d+\t:ok\t:broadcast\t0$/m);
  expect(readFileSync(join(directory, 'jepsen.log'), 'utf8')).toMatch(/jepsen\.util: \d+\t:invoke\t:read\tnil\n/);
  expect((await faultline('check', join(store, 'latest'))).code).toBe(0);

  utimesSync(join(runs[1]!.directory, 'verdict.json'), 0, 0);
  await faultline('prune', '--store', store, '--older-than', '1ms', '--yes');
  expect(readdirSync(join(store, 'broadcast'))).toEqual([newest, 'latest']);
});

test('an invalid run exits with 1, and its history.edn shows the violation by itself', async () => {
  const store = join(folder.path, 'invalid');
  const { code, stdout, stderr } = await simulate(store, '--test-count', '2', 'no-retries');
  expect(code, stdout + stderr).toBe(1);
  expect(stdout).toMatch(/:workload \{:valid\? false.*:lost \(\d.*\nAnalysis invalid![^\n]*\n$/s);
  expect(await storedRuns(store)).toHaveLength(1);

  const copy = join(folder.path, 'store/broadcast/20260101T000000.000Z/history.edn');
  mkdirSync(dirname(copy), { recursive: true });
  copyFileSync(join(store, 'latest/history.edn'), copy);
  expect(await faultline('check', copy)).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('--model broadcast'),
  });
});

test('a usage error exits with 254 and names the flag', async () => {
  const { code, stderr } = await simulate(join(folder.path, 'unused'), '--latency', 'slow');
  expect([code, stderr]).toEqual([254, "faultline: --latency: 'slow' must be a number of at least 0\n"]);
});

function echoWith(name: string, script: string) {
  const node = join(folder.path, name);
  writeFileSync(node, script, { mode: 0o755 });
  const words = '-w echo --node-count 1 --time-limit 1 --rate 20'.split(' ');
  return faultline('maelstrom', 'test', ...words, '--bin', node, '--store', join(folder.path, 'scripts'));
}

const mistakes = `'${process.execPath}' '${join(import.meta.dirname, '../../../../testdata/maelstrom/mistakes.mjs')}'`;

test('a script without #! that opens its streams by name is valid', async () => {
  const { code, stdout, stderr } = await echoWith('plain', `exec ${mistakes} </dev/stdin >/dev/stdout 2>/dev/stderr\n`);
  expect(code, stdout + stderr).toBe(0);
});

test.each([
  ['exits', '#!/bin/sh\nexit 3\n', /terminated with exit code 3; its log is empty\n/],
  ['not-shell', 'print(1)\n', /not-shell was run with \/bin\/sh, because it has no first line/],
  ['envelope', `#!/bin/sh\nexec ${mistakes} envelope-at-start\n`, /"ttl" outside its body/],
])('a node that cannot start exits with 255: %s', async (name, script, message) => {
  const { code, stderr } = await echoWith(name, script);
  expect([code, stderr]).toEqual([255, expect.stringMatching(message)]);
});
