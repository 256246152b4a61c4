import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { systemNamed } from '../../../../harness/config/systems.ts';
import type { RunningCluster } from '../../../../harness/environments/cluster/environment.ts';
import { localEnvironment } from '../../../../harness/environments/local/local.ts';
import { untilReady } from '../../../../harness/run/phases/readiness.ts';
import { checkRunningCluster, type Finding } from '../../../../harness/run/system-check/check-system.ts';
import type { Time } from '../../../../harness/support/time.ts';
import { faultline } from '../../../support/command-line.ts';
import { has, needs } from '../../../system-under-test/plug-in/need-program.ts';

const whole = readFileSync(join(import.meta.dirname, '../../../../system-under-test/plug-in/etcd.yaml'), 'utf8');
const directory = mkdtempSync(join(tmpdir(), 'faultline-test-'));
const path = join(directory, 'etcd.yaml');
let running: RunningCluster;
let ready: () => Promise<unknown>;
let time: Time;
let series = 0;

beforeAll(async () => {
  if (!has('etcd')) return;
  const environment = localEnvironment();
  time = environment.time;
  const { signal } = new AbortController();
  const nodes = ['n1', 'n2', 'n3'];
  const where = { runDirectory: join(directory, 'run'), storeDirectory: directory };
  const plan = { system: systemNamed('etcd'), nodes, options: {}, bugs: [], seed: 1, clientProcesses: 0, ...where };
  running = await environment.start(plan, signal);
  ready = () =>
    untilReady({ running, health: plan.system.health, nodes, time: environment.time, limitMs: 15_000, signal });
});
afterAll(async () => {
  await running?.stop();
  rmSync(directory, { recursive: true });
});
beforeEach(needs('etcd'));

/** Writes a copy with one error and returns the line on which the error ends. */
function seed(right: string, wrong: string): number {
  const at = whole.indexOf(right);
  if (at === -1) throw new Error(`etcd.yaml does not contain ${right}`);
  writeFileSync(
    path,
    whole.replace(right, () => wrong),
  );
  return whole.slice(0, at + right.length).split('\n').length;
}

class Enough extends Error {}

/** Returns all errors, or those up to the first that matches `wanted`. */
async function mistakesFound(wanted?: RegExp): Promise<readonly string[]> {
  await ready(); // the previous check has paused some nodes
  const found: string[] = [];
  const onFinding = ({ mistake }: Finding): void => {
    if (mistake === undefined) return;
    found.push(`${mistake.place}: ${mistake.message}`);
    if (wanted?.test(mistake.message)) throw new Enough();
  };
  await checkRunningCluster({ system: systemNamed(path), running, series: String(series++), time, onFinding }).catch(
    (error) => {
      if (!(error instanceof Enough)) throw error;
    },
  );
  return found;
}

describe('errors planted in copies of etcd.yaml are reported with their line', () => {
  test.each([
    ['a wrong path', '/v3/kv/put\n', '/v3/kv/putt\n', /write .* HTTP 404/, -1],
    [
      'success and failure swapped',
      'when: status = 200\n        ok: true',
      'when: status = 200\n        failed: true',
      /write .* failed: HTTP 200/,
      0,
    ],
    [
      'a missing base64',
      "value: '{{$base64encode($json(value))}}' }",
      "value: '{{$json(value)}}' }",
      /write .* HTTP 400/,
      0,
    ],
    [
      'a zero field that is left out',
      'ok: body.succeeded = true',
      'ok: body.succeeded',
      /cas must return true .* got null/,
      0,
    ],
    [
      'a timeout that counts as failed',
      'status in [400, 404, 412]',
      'status >= 400',
      /HTTP 504 to a write counts as failed/,
      1,
    ],
    [
      'a number that becomes text',
      'ok: $parse($base64decode(body.kvs[0].value))',
      'ok: $base64decode(body.kvs[0].value)',
      /read .* returned the string "7", which was never written/,
      0,
    ],
    [
      'a transaction that writes without looking again',
      'compare: >-\n            {{options.transactions = "unguarded"',
      'compare: >-\n            {{options.transactions = "guarded"',
      /list-txn .*: clients concurrently applied \["append", key, N\] to both keys/,
      -2,
    ],
    [
      'a cursor that is dropped',
      '"cursor": body.more = true',
      '"cursor": body.more = 1',
      /scan-prefix with a limit of 2 returned .* in 1 pages/,
      -15,
    ],
    // Last, because it pauses the followers. The election after that could hide another error.
    [
      'a timeout of the server that counts as failed',
      'status in [400, 404, 412]',
      'status in [400, 404, 412, 503]',
      /did not reach a majority counts as failed/,
      1,
    ],
  ])('%s', async (_, right, wrong, message, offset) => {
    const line = seed(right, wrong) + offset;
    const found = await mistakesFound(message);
    const reported = found.find((mistake) => message.test(mistake));
    expect(reported, found.join('\n')).toBeDefined();
    expect(reported).toMatch(new RegExp(`^${path}:${line}:\\d+: `));
  });

  test('the unmodified file has none', async () => {
    writeFileSync(path, whole);
    expect(await mistakesFound()).toEqual([]);
  });
});

const writeAlone = whole.slice(whole.indexOf('  write:\n'), whole.indexOf('  cas:\n'));

describe('errors that are detected before any operation', () => {
  test.each([
    [
      'a wrong expression for the leader',
      ...(['leads: body.leader = body.header.member_id', 'leads: body.leader = body.header.cluster_id'] as const),
      ...([1, /no leader/, 'leads:'] as const),
    ],
    [
      'a missing operation, though no node starts',
      writeAlone,
      '',
      1,
      /read cannot be used by any workload: workload register also needs write.* did not start: .*exit code 1/s,
      'operations:',
    ],
    ['an unknown template variable', '--name={{node}}', '--name={{ndoe}}', 64, /unknown name 'ndoe'/, 'ndoe'],
    ['unreadable YAML', 'path: /v3/kv/put\n', 'path: [/v3/kv/put\n', 64, /not YAML/, 'value: '],
  ])('%s', async (_, right, wrong, exitCode, message, place) => {
    seed(right, wrong);
    const quick = readFileSync(path, 'utf8').replace('\nstart:\n', '\nstart:\n  readyWithin: 3s\n');
    writeFileSync(path, wrong === '' ? quick.replace('- etcd\n', "- 'false'\n") : quick);
    const { code, stdout, stderr } = await faultline('system', 'check', path);
    const said = stdout + stderr;
    expect(said).toMatch(message);
    const lines = readFileSync(path, 'utf8').split('\n');
    const [, line] = /etcd\.yaml:(\d+):\d+: /.exec(said)!;
    expect(lines[Number(line) - 1]).toContain(place);
    expect(code).toBe(exitCode);
  });
});
