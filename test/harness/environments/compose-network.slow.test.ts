import { spawn } from 'node:child_process';
import { randomInt, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { PassThrough } from 'node:stream';
import type Docker from 'dockerode';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { NetworkFaults } from '../../../harness/environments/compose/network-faults.ts';
import { removeLeftoverRules } from '../../../harness/environments/compose/network-helper.ts';
import { ensureImage } from '../../../harness/environments/engine/image.ts';
import { runFilter } from '../../../harness/environments/engine/labels.ts';
import { connectionCapability } from '../../../harness/environments/network/proxy-control.ts';
import type { Link } from '../../../nemesis/cluster.ts';
import { engineFor } from './engine/need-engine.ts';

/** Runs as root. Echoes lines on port 7000, and records them with their sender's address. */
const server = `
const net = require('net'), fs = require('fs');
net.createServer((s) => s.on('error', () => {}).on('data', (d) => {
  fs.appendFileSync('/tmp/seen', s.remoteAddress + ' ' + d); s.write(d);
})).listen(7000, () => fs.writeFileSync('/tmp/seen', 'ready '));
const held = {};
require('readline').createInterface({ input: process.stdin }).on('line', (line) => {
  const { host, port, text, waitMs, keep } = JSON.parse(line), start = Date.now();
  if (!host) return console.log(JSON.stringify({ result: fs.readFileSync('/tmp/seen', 'utf8') }));
  const s = (keep && held[host]) || net.connect(port, host);
  let isDone = false;
  const done = (result) => {
    if (isDone) return;
    isDone = true;
    if (!keep) s.destroy();
    held[host] = keep && !s.destroyed ? s : held[host]?.destroyed ? undefined : held[host];
    console.log(JSON.stringify({ result, ms: Date.now() - start }));
  };
  s.on('error', (e) => done(e.code)).once('data', () => done('echo')).write(text + ' ');
  setTimeout(done, waitMs, 'timeout');
});`;

const ab: Link = { from: 'a', to: 'b' };
const ba: Link = { from: 'b', to: 'a' };
const soon = { timeout: 30_000, interval: 100 };
let engine: Docker;
let image: string;
let cluster: string;
let network: Docker.Network;
let down: Set<string>;
const containers = new Map<string, Docker.Container>();
const attached: NetworkFaults[] = [];
const notices: string[] = [];

beforeEach(async (context) => {
  engine = await engineFor(context);
  image = await ensureImage(engine, () => undefined);
  cluster = `test-${randomUUID()}`;
  down = new Set();
  const Config = [{ Subnet: `fd66:${randomInt(1, 9999)}:${randomInt(1, 9999)}::/64` }];
  network = await engine.createNetwork({ Name: cluster, EnableIPv6: true, IPAM: { Driver: 'default', Config } });
}, 120_000);
afterEach(async () => {
  await Promise.allSettled(attached.splice(0).map((faults) => faults.close()));
  await Promise.all([...containers.values()].map((container) => container.remove({ force: true })));
  containers.clear();
  await network?.remove();
}, 60_000);

async function create(name: string, NetworkMode = cluster): Promise<Docker.Container> {
  // NET_ADMIN is for `rulesOf`.
  const HostConfig = { NetworkMode, CapAdd: NetworkMode === cluster ? ['NET_ADMIN'] : [] };
  const options = { Image: image, User: 'root', Cmd: ['-e', server], OpenStdin: true, HostConfig };
  containers.set(name, await engine.createContainer({ ...options, ExposedPorts: { '7001/tcp': {} } }));
  return containers.get(name)!;
}

async function start(...names: readonly string[]): Promise<void> {
  await Promise.all(names.map(async (name) => (containers.get(name) ?? (await create(name))).start()));
  for (const name of names) await expect.poll(() => seenBy(name), soon).toContain('ready');
}

const ids = () => new Map(['a', 'b'].map((name) => [name, containers.get(name)!.id]));

async function attach(more: Partial<Parameters<typeof NetworkFaults.attach>[0]> = {}): Promise<NetworkFaults> {
  const faults = await NetworkFaults.attach({
    engine,
    cluster,
    seed: 1,
    containers: ids(),
    usesProxies: false,
    notify: (line) => notices.push(line),
    state: (node) => (down.has(node) ? 'gone' : 'running'),
    ...more,
  });
  attached.push(faults);
  return faults;
}

async function command(name: string, request: object): Promise<{ result: string; ms: number }> {
  const stream = await containers.get(name)!.attach({ stream: true, stdin: true, stdout: true, hijack: true });
  const stdout = new PassThrough();
  engine.modem.demuxStream(stream, stdout, stdout);
  stream.write(`${JSON.stringify(request)}\n`);
  const [line] = await once(stdout, 'data');
  stream.end();
  return JSON.parse(String(line));
}

const seenBy = async (name: string) => (await command(name, {})).result;
const addressOf = async (name: string) => (await containers.get(name)!.inspect()).NetworkSettings.Networks[cluster]!;

async function send({ from, to }: Link, { v6 = false, ...more }: Record<string, unknown> = {}) {
  const host = (await addressOf(to))[v6 ? 'GlobalIPv6Address' : 'IPAddress'];
  return command(from, { host, port: 7000, text: 'hello', waitMs: 10_000, ...more });
}
const outcome = async (...args: Parameters<typeof send>) => (await send(...args)).result;
const briefly = { waitMs: 400 };

async function rulesOf(name: string): Promise<string> {
  const exec = await containers.get(name)!.exec({
    Cmd: ['sh', '-c', 'for t in iptables ip6tables; do $t-nft-save; $t-legacy-save; done'],
    AttachStdout: true,
    Tty: true,
  });
  let text = '';
  for await (const bytes of await exec.start({ Tty: true })) text += bytes;
  expect(text).toContain('DOCKER_OUTPUT');
  return text.replace(/^#.*\r?\n|\[\d+:\d+\]/gm, '');
}

const helpers = () => engine.listContainers({ all: true, filters: runFilter(cluster) });
const states = async ({ capabilities }: NetworkFaults) =>
  (await capabilities.partitioning!.probe([ab, ba])).map(({ state }) => state);

test('cuts only the named direction, also after a change of address, and restores the rules', async () => {
  await start('a', 'b', 'client');
  const before = await rulesOf('a');
  const faults = await attach();
  expect(faults.obstacle).toBeUndefined();
  const { cut } = faults.capabilities.partitioning!;
  await cut([ab]);
  expect(await states(faults)).toEqual(['cut', 'through']);
  for (const v6 of [false, true]) {
    expect(await outcome(ab, { v6, text: 'lost', ...briefly })).toBe('timeout');
    expect(await outcome(ba, { v6, text: `arrives-${v6}`, ...briefly })).toBe('timeout');
    await expect.poll(() => seenBy('a'), soon).toContain(`arrives-${v6}`);
  }
  expect(await seenBy('b')).not.toContain('lost');

  await cut([ab, ba]);
  expect(await outcome({ from: 'client', to: 'b' })).toBe('echo');
  const old = await addressOf('b');
  await containers.get('b')!.kill();
  await containers.get('b')!.wait();
  down.add('b');
  await start('other');
  expect((await addressOf('other')).IPAddress).toBe(old.IPAddress);
  expect(await outcome({ from: 'other', to: 'a' })).toBe('echo');
  await start('b');
  down.delete('b');
  await faults.reattach('b', containers.get('b')!.id);
  expect(await states(faults)).toEqual(['cut', 'cut']);
  expect(await outcome(ba, briefly)).toBe('timeout');
  await cut([]);
  expect([await outcome(ab), await outcome(ba, { v6: true })]).toEqual(['echo', 'echo']);

  await cut([ab, ba]);
  await faults.close();
  expect([faults.infrastructureError(), await rulesOf('a'), await helpers()]).toEqual([undefined, before, []]);
}, 120_000);

test('proxies the connections between nodes', async () => {
  await start('a', 'b');
  const before = await rulesOf('a');
  expect(await outcome(ab, { keep: true })).toBe('echo');
  const faults = await attach({ usesProxies: true });
  expect([faults.obstacle, faults.routes]).toEqual([undefined, [ab, ba]]);
  expect(notices.join()).toContain('reset once');
  expect(await outcome(ab, { keep: true })).toBe('ECONNRESET');
  expect(await outcome(ab, { text: 'proxied' })).toBe('echo');
  expect(await seenBy('b')).toContain(`${(await addressOf('a')).IPAddress} proxied`);
  for (const port of [7001, 7002]) expect(await outcome(ab, { port })).toBe('ECONNREFUSED');

  const { connections } = connectionCapability(() => faults.routes, faults.controls);
  await connections!.disrupt([ab], { kind: 'lost-reply', share: 1, outcome: 'reset' });
  expect(await outcome(ab, { text: 'unanswered', v6: true })).toBe('ECONNRESET');
  expect(await seenBy('b')).toContain('unanswered');
  expect(await connections!.events('lost-reply')).toMatchObject([ab]);
  await connections!.restore('lost-reply');
  expect(await outcome(ab, { keep: true })).toBe('echo');
  await connections!.disrupt([ab], { kind: 'reset' });
  await connections!.restore('reset');
  expect(await connections!.events('reset')).toContainEqual(expect.objectContaining(ab));

  await faults.capabilities.partitioning!.cut([ba]);
  expect(await outcome(ab, { text: 'one-way', ...briefly })).toBe('timeout');
  await expect.poll(() => seenBy('b'), soon).toContain('one-way');
  await faults.capabilities.partitioning!.cut([]);

  const qualities = faults.capabilities.linkQualities!;
  await qualities.shape([ab], { delayMs: 300 });
  await containers.get('a')!.restart({ t: 0 });
  await faults.reattach('a', containers.get('a')!.id);
  await expect.poll(() => seenBy('a'), soon).toContain('ready');
  const slow = await send(ab);
  expect([slow.result, slow.ms > 290]).toEqual(['echo', true]);
  await expect.poll(async () => (await qualities.probe([ab]))[0]!.roundTripMs, soon).toBeGreaterThan(290);
  await faults.close();
  // The ports of Docker's DNS server change with a restart.
  const masked = (rules: string) => rules.replace(/\d{5}/g, 'PORT');
  expect([masked(await rulesOf('a')), await outcome(ab)]).toEqual([masked(before), 'echo']);
}, 120_000);

test('heals after the harness or a helper is killed', async () => {
  await start('a', 'b');
  const before = await rulesOf('a');
  const url = (path: string) => JSON.stringify(new URL(`../../../harness/environments/${path}`, import.meta.url));
  const script = `
    const { NetworkFaults } = await import(${url('compose/network-faults.ts')});
    const engine = await (await import(${url('engine/engine.ts')})).engine();
    const containers = new Map(${JSON.stringify([...ids()])});
    const faults = await NetworkFaults.attach({
      engine, cluster: '${cluster}', seed: 1, containers, usesProxies: true, state: () => 'running', notify() {} });
    await faults.capabilities.partitioning.cut(${JSON.stringify([ab, ba])});
    console.log('cut');`;
  const harness = spawn(process.execPath, ['--input-type=module', '-e', script], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  try {
    await once(harness.stdout, 'data');
    expect(await outcome(ab, briefly)).toBe('timeout');
    expect((await attach()).obstacle).toContain('another run has a helper in this container');
    expect(await rulesOf('a')).toContain('DROP');
  } finally {
    harness.kill('SIGKILL');
  }
  await expect.poll(() => rulesOf('a'), soon).toBe(before);
  await expect.poll(helpers, soon).toEqual([]);
  expect(await outcome(ab)).toBe('echo');

  const faults = await attach();
  await faults.capabilities.partitioning!.cut([ab, ba]);
  await Promise.all((await helpers()).map(({ Id }) => engine.getContainer(Id).kill()));
  await expect.poll(() => faults.infrastructureError(), soon).toContain('exited during the run');
  expect(await rulesOf('a')).toContain('DROP');
  await removeLeftoverRules({ engine, cluster }, [containers.get('a')!.id]);
  expect(await rulesOf('a')).toBe(before);
  await faults.close();
  expect(await outcome(ab)).toBe('echo');
}, 120_000);

test('reports a missing NET_ADMIN, and host networking', async () => {
  await start('a', 'b');
  expect(await attach({ linuxCapabilities: [] })).toMatchObject({
    obstacle:
      'cannot start the network helper of a: the engine did not grant it the NET_ADMIN capability: use an engine that allows `docker run --cap-add NET_ADMIN`',
  });
  // Never started, so that no helper could join the host's namespace.
  const { id } = await create('h', 'host');
  const { obstacle, capabilities } = await attach({ containers: new Map([...ids(), ['h', id]]) });
  expect(obstacle).toBe(
    "h uses the host's network, whose firewall faultline never changes: remove 'network_mode: host' from its service, or leave the service out of compose.services",
  );
  expect([capabilities, await helpers()]).toEqual([{}, []]);
}, 120_000);

test('a cut counts only once a node sends into it', async () => {
  await start('a', 'b');
  const { hits, partitioning } = (await attach()).capabilities;
  const check = await hits!.links!([ab, ba], 'cut');
  await partitioning!.cut([ab, ba]);
  expect(await partitioning!.probe([ab])).toMatchObject([{ state: 'cut' }]);
  expect(await check()).toMatchObject({ kind: 'unconfirmed' });
  expect(await outcome(ab, briefly)).toBe('timeout');
  expect(await check()).toBeUndefined();
});
