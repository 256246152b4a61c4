/** A user's image without any operating system, through `start` and through Compose. */

import { execFileSync } from 'node:child_process';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type Docker from 'dockerode';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { parse, stringify } from 'yaml';
import { start, temporaryStore } from '../../../support/command-line.ts';
import { nightly, nightlyFor, nightlyIf } from '../../../support/nightly.ts';
import { relayAt } from '../engine/engine-relay.ts';
import { engineFor } from '../engine/need-engine.ts';

const project = temporaryStore();
const cwd = project.path;
const read = (path: string) => readFileSync(join(cwd, path), 'utf8');
let engine: Docker;

beforeAll(() => {
  cpSync(join(import.meta.dirname, '../../../testdata/image-store'), cwd, { recursive: true });
  writeFileSync(join(cwd, '.dockerignore'), 'runs\n*.sock\n');
  execFileSync('go', ['build', '-o', 'store', 'main.go'], { cwd, env: { ...process.env, CGO_ENABLED: '0' } });
}, 300_000);
beforeEach(async (context) => {
  engine = await engineFor(context);
});
afterEach(() => vi.unstubAllEnvs());
afterAll(() => project.remove());

/** Also checks that the run leaves nothing in the engine. */
async function run(flags: string, changes: { start?: object; [field: string]: unknown } = {}) {
  const system = parse(read('store.yaml'));
  writeFileSync(
    join(cwd, 'changed.yaml'),
    stringify({ ...system, ...changes, start: { ...system.start, ...changes.start } }),
  );
  const common = 'run --system changed.yaml --store runs --workload register --nodes 2 --rate 50 --seed 1';
  const { child, ended } = start(`${common} ${flags}`.split(' '), { cwd });
  const { code, stdout, stderr } = await ended;
  const { Volumes } = await engine.listVolumes();
  const all = [...(await engine.listContainers({ all: true })), ...(await engine.listNetworks()), ...(Volumes ?? [])];
  expect(all.filter(({ Labels }) => Labels?.['faultline.harness']?.includes(`"pid":${child.pid},`))).toEqual([]);
  return { code, output: `${stderr}${stdout}`.replaceAll(/\s+/g, ' ') };
}

describe.each(['docker', 'compose'])('in the environment %s', (environment) => {
  const inOneEnvironment = nightlyIf(environment === 'compose');
  const runHere: typeof run = (flags, changes) => run(`--environment ${environment} ${flags}`, changes);

  test(
    'the correct store passes under clock skew and power loss, as the user of its image',
    inOneEnvironment,
    async () => {
      const { code, output } = await runHere('--nemesis clock,power:n1 --time-limit 12s');
      expect(code, output).toBe(0);
      expect(read('runs/latest/n1.log')).toMatch(/^(uid 65532, greeting hello, arguments \[:4000\]\n){2}/);
      if (environment === 'compose') expect(read('runs/latest/n2.log')).toContain('[:4001 $HOME]');
    },
  );

  (environment === 'compose' ? nightlyFor('wall-clock') : test).each([
    ['wall-clock', 'clock:rewind'],
    ['no-sync', 'power:n1'],
  ])('the bug %s is caught by %s', async (bug, nemesis) => {
    const { code, output } = await runHere(
      `--option bug=${bug} --nemesis ${nemesis} --time-limit 60s --stop-on-violation`,
    );
    expect(code, output).toBe(1);
    expect(output).toContain('linearizable');
    expect(JSON.parse(read('runs/latest/violation.json')).starts[0].words).toEqual(['/store', ':4000']);
  });

  test('a power loss of another directory is no pass', inOneEnvironment, async () => {
    const directory = '/dev/shm/other';
    const changes = { start: { directory }, compose: { ...parse(read('store.yaml')).compose, directory } };
    const { code, output } = await runHere('--option bug=no-sync --nemesis power:n1 --time-limit 4s', changes);
    expect(code, output).toBe(2);
    expect(output).toMatch(/n1 writes .*store.*outside the data directory.*\.directory/);
  });

  test(
    'a partition is proven through a proxied engine, without a route to the containers',
    inOneEnvironment,
    async () => {
      vi.stubEnv('DOCKER_HOST', await relayAt(join(cwd, `${environment}.sock`)));
      vi.stubEnv('NODE_OPTIONS', `--require=${join(cwd, 'no-route.cjs')}`);
      const { code, output } = await runHere('--nemesis partition --time-limit 8s');
      expect(code, output).toBe(0);
    },
  );
});

test.each([
  ['slow-shutdown', false],
  ['late-crash', true],
])('in Compose, the exit of %s long after a full disk is a crash: %s', nightly, async (bug, isCrash) => {
  const services = { n1: { build: '.', environment: { BUG: bug } } };
  writeFileSync(join(cwd, 'single.yaml'), stringify({ services }));
  const changes = { compose: { file: 'single.yaml', port: 4000 }, progress: { within: '15s' } };
  const { output } = await run('--environment compose --nodes 1 --nemesis disk:full --time-limit 4s', changes);
  const { findings } = JSON.parse(read('runs/latest/verdict.json'));
  const finding = { checker: 'nodes stayed up', verdict: isCrash ? 'violation' : 'pass' };
  expect(findings, output).toContainEqual(expect.objectContaining(finding));
  expect(JSON.parse(read('runs/latest/observations.json')).recoveredNs, output).toBeDefined();
  expect(output.includes('the assumed cause'), output).toBe(!isCrash);
});

test('an image needs no --environment, and gets certificates, files and commands', async () => {
  const { code, output } = await run('--time-limit 4s', {
    tls: { generate: true },
    start: {
      nodes: 1,
      user: '0',
      environment: { CERTIFICATE: '{{tls.certificate}}', KEY: '{{tls.key}}' },
      files: { '/etc/store/name': 'I am {{node}}' },
    },
    bootstrap: [{ command: ['/store', 'cat', '/etc/store/name'], inContainer: true, succeeds: 'body = "I am n1"' }],
  });
  expect(code, output).toBe(0);
  expect(read('runs/latest/n1.log')).toMatch(/^uid 0,/);
});

test('a failed start quotes the output of the node, and keeps its log', async () => {
  const { code, output } = await run('--time-limit 3s', { start: { nodes: 1, command: ['cat', '/missing'] } });
  expect(code, output).toBe(3);
  expect(output).toContain('open /missing');
  expect(read(/runs\/\S+\/n1\.log/.exec(output)![0])).toContain('open /missing');
});

test('a node can read a private directory, and its peer port need not respond', async () => {
  const server = `
    const [port, peerPort, primary] = process.argv.slice(2);
    const net = require('node:net');
    net.createServer((socket) => socket.on('error', () => undefined).resume()).listen(peerPort);
    setInterval(() => net.connect(peerPort, primary.split(':')[0]).on('error', () => undefined).end('hello'), 100);
    require('node:http').createServer((_, response) => response.end('null')).listen(port);`;
  writeFileSync(join(cwd, 'silent.cjs'), server, { mode: 0o600 });
  const command = ['node', 'silent.cjs', '{{clientPort}}', '{{peerPort}}', '{{nodes[0].peer}}'];
  const withoutImage = { command, build: undefined, clientPort: undefined, directory: undefined };
  const { output } = await run('--environment docker --nemesis partition --time-limit 4s --details', {
    start: withoutImage,
  });
  expect(output).toMatch(/partition [1-9]\d* of \d+ injections? proven/);
});

test('init drafts the port and the directory of an image', async () => {
  const image = `faultline-test-init:${process.pid}`;
  execFileSync('docker', ['build', '--quiet', '--tag', image, cwd], { stdio: 'pipe' });
  onTestFinished(async () => void (await engine.getImage(image).remove()));
  const { code, stderr } = await start(['init', 'draft.yaml', '--image', image], { cwd }).ended;
  expect(code, stderr).toBe(0);
  expect(parse(read('draft.yaml')).start).toEqual({ image, clientPort: 4000, directory: '/var/lib/store' });
});
