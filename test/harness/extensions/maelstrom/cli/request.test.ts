import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { parseFlags, testFlags } from '../../../../../harness/extensions/maelstrom/cli/flags.ts';
import { requestOf } from '../../../../../harness/extensions/maelstrom/cli/request.ts';
import { UsageError } from '../../../../../harness/support/errors.ts';
import { temporaryStore } from '../../../../support/command-line.ts';

const bin = process.execPath;
const folder = temporaryStore();
afterAll(folder.remove);

function request(line: string, warnings: string[] = []) {
  const words = ['--bin', bin, ...line.split(' ').filter(Boolean)];
  return requestOf(parseFlags(words, testFlags), 7, (warning) => warnings.push(warning));
}

test("has Maelstrom's defaults", () => {
  expect(request('')).toEqual({
    system: `maelstrom:${bin}`,
    workload: 'lin-kv',
    nemesis: 'none',
    environment: 'local',
    nodes: 5,
    concurrency: '1n',
    rate: 5,
    timeLimit: '60s',
    seed: 7,
    bugs: [],
    options: { 'node-names': 'n1,n2,n3,n4,n5' },
  });
});

test.each(['-w echo', '-wecho', '--workload echo', '--workload=echo', '-w kafka -w echo'])('reads %s', (line) => {
  expect(request(line).workload).toBe('echo');
});

test('passes on the options that differ from their defaults, and ignores flags without effect', () => {
  const ignored =
    '--username u --password p --no-ssh --ssh-private-key k --strict-host-key-checking --leave-db-running';
  const { system, options } = request(`--node-count 3 --latency=100 --topology grid --log-stderr --rest 0 ${ignored}`);
  expect(options).toEqual({ latency: '100', 'log-stderr': 'true', rest: '0' });
  expect(system).toBe(`maelstrom:${bin}`);
});

test('passes positional arguments, and everything after --, to the node as typed', () => {
  const { system, rate } = request('007 --log-stderr 1e3 - –dash --rate 0 -- --rate 9 –-nemesis -- 0x10');
  const words = [bin, '007', '1e3', '-', '–dash', '--rate', '9', '–-nemesis', '--', '0x10'];
  expect([system, rate]).toEqual([`maelstrom:${JSON.stringify(words)}`, 0]);
});

test('combines the names of nodes, unless there is a count', () => {
  const path = join(folder.path, 'nodes');
  writeFileSync(path, Buffer.from('\ufeffa\r\n b \r\n\r\n', 'utf16le'));
  const line = `-n e --node f --nodes c,d --nodes-file ${path}`;
  expect(request(line)).toMatchObject({ nodes: 6, options: { 'node-names': 'a,b,c,d,e,f' } });
  expect(request(`${line} --node-count 2`)).toEqual(expect.objectContaining({ nodes: 2, options: {} }));
});

test('checks the strongest consistency model, in transactional workloads only', () => {
  const models = '--consistency-models read-committed,serializable,read-uncommitted';
  expect(request(`-w txn-rw-register ${models}`).isolation).toBe('serializable');
  expect(request(`-w broadcast ${models}`).isolation).toBeUndefined();
});

test('drops a partition of one node, with a warning', () => {
  const warnings: string[] = [];
  expect(request('--node-count 1 --nemesis partition', warnings).nemesis).toBe('none');
  expect(warnings).toEqual(['--nemesis partition is ignored: it needs at least 2 nodes, found 1']);
});

test.each([
  ['–-nemesis partition', "'–-nemesis' has an en dash (–) in place of a hyphen: expected --nemesis;"],
  ['—time–limit=5', 'an em dash (—) in place of a hyphen: expected --time-limit=5;'],
  ['−w echo', 'a minus sign (−) in place of a hyphen: expected -w;'],
  ['--node-cuont 3', "unknown flag '--node-cuont': did you mean '--node-count'? see"],
  ['--rate', '--rate: expected a value, found none'],
  ['--rate --latency 5', "--rate: expected a value, found '--latency'"],
  ['-n=a', "-n=a: expected a space after -n, found '='"],
  ['--rate -1', "--rate: expected a number of at least 0, found '-1'"],
  ['--log-stderr=false', "--log-stderr: expected no value, found 'false'"],
  ['--node-count 0', "--node-count: expected a whole number of at least 1, found '0'"],
  ['--nodes 3', 'did you mean --node-count 3?'],
  ['-w txn-list-append --consistency-models causal,serializable', 'expected one model that implies the others'],
  ['-w txn-list-append --consistency-models prefix', "unsupported consistency model 'prefix'"],
])('rejects %s', (line, message) => {
  expect(() => request(line)).toThrow(UsageError);
  expect(() => request(line)).toThrow(message);
});
