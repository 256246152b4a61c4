import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import {
  describeExitLog,
  describeWaitingLog,
  exitMessage,
  logTail,
  readLog,
} from '../../../../harness/environments/cluster/node-log.ts';

const thrown = [
  'server.js:3',
  "  throw new Error('no quorum')",
  '  ^',
  '',
  'Error: no quorum',
  '    at serve (server.js:3:9)',
];

test.each([
  ['', ''],
  ["[Error: short read] {\n  code: 'E'\n}\n\nNode.js v24.21.0", '[Error: short read]'],
  ['listening\nout of memory\n', 'out of memory'],
  [
    `Error: database is locked\nUsage:\n  demo [flags]\n\nFlags:\n${'  -v, --verbose   verbose logging\n'.repeat(12)}\n`,
    'Error: database is locked',
  ],
  [
    'usage: serve [-h]\n         [--port PORT]\nserve: unrecognized arguments: -x\n',
    'serve: unrecognized arguments: -x',
  ],
  ['Usage: serve PORT\n', 'Usage: serve PORT'],
  [
    `map.h: 403: FAILED store_assert(m < size)\n version 20\n${' 8: /lib/libc.so.6(+0x94db8) [0x7f5e5fd91db8]\n'.repeat(20)}`,
    'map.h: 403: FAILED store_assert(m < size)',
  ],
  [thrown.join('\n'), 'Error: no quorum'],
  [[...thrown, '', 'Node.js v24.21.0', ''].join('\n'), 'Error: no quorum'],
  [
    [...thrown, '    at main (server.js:9:1) {', "  code: 'E'", '}', '', 'Node.js v20.1.0'].join('\n'),
    'Error: no quorum',
  ],
  [[...thrown, 'closing the files'].join('\n'), 'Error: no quorum'],
  [
    [
      'LOG:  starting',
      'FATAL:  data directory "/data" has invalid permissions',
      'DETAIL:  Permissions should be u=rwx (0700).',
    ].join('\n'),
    'FATAL:  data directory "/data" has invalid permissions',
  ],
  [
    [
      '[Note] InnoDB: 0 errors',
      '[ERROR] InnoDB: Cannot open ./ibdata1',
      '[ERROR] Unknown engine',
      '[ERROR] Aborting',
    ].join('\n'),
    '[ERROR] InnoDB: Cannot open ./ibdata1',
  ],
  [['ERROR: a client went away', ...Array.from({ length: 12 }, (_, at) => `request ${at}`), 'bye'].join('\n'), 'bye'],
  [
    [...thrown, "Emitted 'error' event on Server instance at:", '    at emit (net:1:1)', '', 'Node.js v20.1.0'].join(
      '\n',
    ),
    'Error: no quorum',
  ],
  [
    [...thrown.slice(0, 4), 'ZodError: [', '  "SECRET"', ']', thrown[5], '', 'Node.js v20.1.0'].join('\n'),
    'ZodError: [ "SECRET" ]',
  ],
  [
    ['error: no column', '    at query (pg.js:1:1) {', ...Array(20).fill('  hint: undefined,'), '}'].join('\n'),
    'error: no column',
  ],
  [
    [
      '[ERROR] Exception in worker process',
      'Traceback (most recent call last):',
      '  File "settings.py", line 1, in <module>',
      "    os.environ['SECRET']",
      "KeyError: 'SECRET'",
      '[INFO] Worker exiting',
    ].join('\n'),
    "KeyError: 'SECRET'",
  ],
  ['SECRET is not set\nnpm error Lifecycle script `start` failed with error:\nnpm error code 1', 'SECRET is not set'],
  [
    ' Missing environment variables:\n    SECRET: undefined\n====\n Exiting with error code 1',
    'Missing environment variables: SECRET: undefined',
  ],
])('extracts the exit message from a log: %j', (log, message) => {
  expect(exitMessage(log)).toBe(message);
});

/** Real output of Go 1.19, OpenJDK 17, Python 3.11, Node 24, Rust, GCC, dqlite-demo, etcd and runc. */
const recorded = (name: string): string => join(import.meta.dirname, '../../../testdata/failed-starts', `${name}.log`);

test.each([
  ['go-panic', /^panic: open wal: permission denied$/],
  ['go-nested-panic', /^panic: assignment to entry in nil map \[recovered\] panic: close: /],
  ['go-cgo', /^fatal error: unexpected signal during runtime execution \[signal SIGSEGV: .*\]$/],
  ['go-signal', /^SIGABRT: abort$/],
  ['java', /^Exception in thread "main" .* failed to start: java.io.FileNotFoundException: cluster.key \(No such/],
  ['java-signal', /^# +SIGSEGV \(0xb\) at pc=/],
  ['python', /^ValueError: the setting 'port' is missing$/],
  ['python-fatal', /^Fatal Python error: Segmentation fault$/],
  ['node', /^Error: cannot load the key: Error: ENOENT: no such file or directory, open 'cluster.key'$/],
  ['node-heap', /^FATAL ERROR: Reached heap limit /],
  ['rust', /^thread 'main' .* panicked at main.rs:1:64: cannot load the key: Os \{.*\}$/],
  ['rust-backtrace', /^thread 'main' .* panicked at main.rs:1:64: cannot load the key: Os \{.*\}$/],
  ['c-assert', /^server: server.c:3: main: Assertion `n > 1' failed.$/],
  ['cpp', /^terminate called .*'std::runtime_error' what\(\): +cannot load the key$/],
  ['etcd-json', /^failed to list data directory: open \/dev\/null\/x: not a directory$/],
  ['logfmt', /^time=\S+ level=error msg="container does not exist"$/],
])('quotes the fatal line of %s, from the log and from its tail', (name, message) => {
  expect(exitMessage(readLog(recorded(name)).text)).toMatch(message);
  expect(exitMessage(logTail(recorded(name)))).toMatch(message);
});

test.each([
  ['level=info msg="no snapshot" error=ENOENT', 'level=error msg=full', 'level=info msg=stopped error=nil'],
  ['{"level":"info","error":"ENOENT"}', '{"level":50,"msg":"full"}', '{"level":30,"msg":"error handler closed"}'],
  ['{"s":"I","msg":"error log opened"}', '{"s":"F","msg":"full"}', '{"s":"I","msg":"exiting"}'],
  ['[INFO] retrying: error=EOF', '[ERROR] the disk is full', '[INFO] stopped: error=nil'],
  ['level=error msg="no peer"', 'level=fatal msg=full', 'level=fatal msg=aborting'],
  ['ERROR no peer', 'FATAL the disk is full', 'bye'],
])('the level of a line counts, not its words: %s', (...lines) => {
  expect(exitMessage(lines.join('\n'))).toBe(lines[1]);
});

test('a panic that the program has survived is not the reason for its exit', () => {
  const served = Array.from({ length: 20 }, (_, at) => `request ${at}\n`).join('');
  expect(exitMessage(`${readLog(recorded('rust')).text}${served}error: the disk is full`)).toBe(
    'error: the disk is full',
  );
});

function logWith(text: string): string {
  const directory = mkdtempSync(join(tmpdir(), 'faultline-log-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  writeFileSync(join(directory, 'n1.log'), text);
  return join(directory, 'n1.log');
}

test('the output of an earlier incarnation is not quoted', () => {
  const earlier = readLog(recorded('go-panic')).text;
  const path = logWith(`${earlier}the lock is held\n`);
  expect(describeExitLog(readLog(path, { offset: earlier.length }))).toBe(
    `its log ${path} ends with: the lock is held`,
  );
});

test('a secret is redacted before its line is shortened', () => {
  const path = logWith(`error: postgres://app:hunter2@db ${'x'.repeat(465)} correct-horse-battery\n`);
  const redact = (text: string): string => text.replaceAll('correct-horse-battery', '***');
  const quoted = describeWaitingLog(readLog(path, { redact }));
  expect(quoted).toMatch(/postgres:\/\/app:\*\*\*@db x+ \*\*\*$/);
});

test.each([
  ['', 'its log is empty'],
  ['loading\nwaiting for 2 peers\n', 'its log ends with: waiting for 2 peers'],
  [`error: no key\n${'INFO still waiting\n'.repeat(50)}`, 'its log reports: error: no key'],
])('quotes the log of a node that waits: %j', (text, quoted) => {
  expect(describeWaitingLog({ text })).toBe(quoted);
});
