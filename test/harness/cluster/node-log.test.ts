import { expect, test } from 'vitest';
import { exitMessage } from '../../../harness/cluster/node-log.ts';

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
