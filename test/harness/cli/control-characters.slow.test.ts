/** Feeds control characters and CI commands through every command that prints users' data. */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { launcher } from '../../support/command-line.ts';
import { inBackground } from '../../support/in-background.ts';
import { leaksIn } from '../report/leaks.ts';

const root = join(import.meta.dirname, '../../..');
const hostile = 'MARK\x1b[2J\x07\x9b1m\u202e\r\n::warning::x\n##[group]y';
const quoted = JSON.stringify(hostile);
const directory = mkdtempSync(join(tmpdir(), 'faultline-test-'));

const jsonLines = (...events: object[]): string => events.map((event) => `${JSON.stringify(event)}\n`).join('');
const operation = (event: object, value: unknown): object[] => [
  { ...event, type: 'invoke' },
  { ...event, type: 'ok', value },
];

const system = (mode: string): string =>
  JSON.stringify({
    name: 'mock',
    summary: hostile,
    start: { command: [process.execPath, 'server.mjs', '{{host}}', '{{clientPort}}', mode] },
    status: { request: { path: '/ping' }, ready: 'status = 200' },
    operations: {
      read: { request: { path: '/read' }, answers: [{ when: 'status = 200', ok: 'body' }] },
      write: { request: { path: '/write' }, answers: [{ when: 'status = 200', ok: true }] },
    },
  });

const inputs = {
  [`${hostile}.jsonl`]: jsonLines(...operation({ process: hostile, f: 'read', key: hostile, [hostile]: 1 }, hostile)),
  'name.jsonl': jsonLines(...operation({ process: 0, f: hostile }, 1)),
  'malformed.jsonl': jsonLines({ process: 0, f: 'read', type: hostile }),
  'field.yaml': `${quoted}: 1`,
  'campaign.yaml': 'workloads: workload.mjs\nnemeses: none\nenvironment: simulated\nnodes: 1\nrate: 50\ntime-limit: 1s',
  'workload.mjs': `
    import { each } from '${pathToFileURL(join(root, 'harness/workloads/generator/combinators.ts'))}';
    export default {
      name: ${quoted},
      summary: ${quoted},
      operations: ['read'],
      load: () => each(() => ({ f: 'read', key: ${quoted} })),
      checkers: () => [{ name: ${quoted}, check: () => ({ checker: ${quoted}, verdict: { kind: 'violation', why: ${quoted}, operations: [0] } }) }],
    };`,
  'server.mjs': `
    import { createServer } from 'node:http';
    const [host, port, mode] = process.argv.slice(2);
    const text = ${quoted};
    const crash = () => { console.error('Error: ' + text.replaceAll('\\n', ' ')); process.exit(1); };
    if (mode === 'no-start') crash();
    let count = 0;
    createServer(({ url }, response) => {
      if (url !== '/ping' && ++count > 20 && mode === 'crash') crash();
      response.statusCode = url !== '/ping' && count % 3 === 0 ? 500 : 200;
      response.end(response.statusCode === 500 ? text : JSON.stringify(text));
    }).listen(Number(port), host);`,
  'answers.yaml': system('answers'),
  'crash.yaml': system('crash'),
  'no-start.yaml': system('no-start'),
};

beforeAll(() => {
  for (const [name, text] of Object.entries(inputs)) writeFileSync(join(directory, name), text);
  mkdirSync(join(directory, hostile));
});
afterAll(() => rmSync(directory, { recursive: true }));

const simulated = '--system raft-kv --workload workload.mjs --nemesis none --nodes 1 --rate 50 --time-limit 1s';
const local = '--workload register --nodes 1 --rate 50 --time-limit 1s';

// It waits for a node that stays down.
const withCrash = inBackground(() => expectNoLeak(`run --system crash.yaml ${local} --store crash`));

// In this order: later commands read the runs that earlier ones stored.
test.each([
  'check HOSTILE.jsonl --model kv --per-key',
  'check HOSTILE.jsonl --model kv --per-key --json',
  'check HOSTILE.jsonl --model kv --follow --idle 1s',
  'check name.jsonl malformed.jsonl HOSTILE.missing --model kv',
  'export HOSTILE.jsonl --format jepsen',
  'export HOSTILE.jsonl --format perfetto',
  `run ${simulated} --environment simulated --json`,
  `run ${simulated} --environment simulated`,
  'check latest',
  'replay latest',
  'replay latest --json',
  'runs',
  'runs --json',
  'runs --workload other',
  `simulate ${simulated} --seeds 1..1 --jobs 1 --shrink-runs 10`,
  `simulate ${simulated} --seeds 1..1 --jobs 1 --json --no-shrink`,
  'campaign field.yaml',
  'campaign campaign.yaml --store HOSTILE',
  'campaign campaign.yaml --json',
  'report latest --store HOSTILE',
  'merge HOSTILE --store merged',
  'merge HOSTILE --store merged --json',
])('%s', expectNoLeak);

test.each([
  `run --system answers.yaml ${local}`,
  `run --system no-start.yaml ${local}`,
  'system check answers.yaml',
  'system check no-start.yaml',
])('%s', expectNoLeak);

test('a run with a crash', withCrash);

async function expectNoLeak(command: string): Promise<void> {
  const args = command.split(' ').map((word) => word.replace('HOSTILE', hostile));
  const { PATH, NODE_COMPILE_CACHE } = process.env;
  const { stdout, stderr } = await execa(process.execPath, [launcher, ...args], {
    cwd: directory,
    env: { PATH, NODE_COMPILE_CACHE },
    extendEnv: false,
    stdin: 'ignore',
    stripFinalNewline: false,
    reject: false,
    timeout: 100_000,
  });
  expect(stdout + stderr).toContain('MARK');
  expect(leaksIn(`${stdout}\n${stderr}`).map((line) => JSON.stringify(line))).toEqual([]);
}
