import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import net, { type AddressInfo } from 'node:net';
import { createInterface } from 'node:readline';
import { afterEach, expect, test } from 'vitest';
import { Gate } from '../../../../harness/environments/network/gate.ts';
import { LinkProxy } from '../../../../harness/environments/network/link-proxy.ts';
import { canIdentifySocketOwners, SocketOwners } from '../../../../harness/environments/network/socket-owners.ts';
import { needs } from '../../../system-under-test/plug-in/need-program.ts';

const host = '127.0.0.1';
const cleanups: (() => unknown)[] = [];
afterEach(async () => {
  for (const cleanup of cleanups.splice(0)) await cleanup();
});

/** Connects to this port, prints each received chunk on its own line, and sends its stdin. */
const clientScript = `
const socket = require('node:net').connect(Number(process.argv[1]), '${host}');
process.stdin.on('data', (bytes) => socket.write(bytes));
socket.on('data', (bytes) => console.log('heard ' + bytes));
socket.on('close', () => console.log('closed'));
`;

/** `through` can start it from a shell, as many programs are. */
function startClient(port: number, through: 'directly' | 'a shell') {
  const words = through === 'directly' ? [] : ['-c', '"$0" "$@"; true', process.execPath];
  const program = through === 'directly' ? process.execPath : 'sh';
  const child: ChildProcess = spawn(program, [...words, '-e', clientScript, String(port)], { detached: true });
  const heard: string[] = [];
  createInterface({ input: child.stdout! }).on('line', (line) => heard.push(line));
  cleanups.push(() => process.kill(-child.pid!, 'SIGKILL'));
  return { pid: child.pid!, heard, say: (text: string) => child.stdin!.write(text) };
}

async function until(holds: () => boolean, what: string): Promise<void> {
  for (let waited = 0; !holds(); waited += 5) {
    if (waited > 5000) throw new Error(`never: ${what}`);
    await new Promise((resolve) => setTimeout(resolve, 5));
  }
}

test.runIf(canIdentifySocketOwners)(
  'a gate identifies the connecting node, and cuts each direction independently',
  async () => {
    // The node echoes every byte in upper case.
    const node = net.createServer((socket) => {
      socket.on('error', () => undefined);
      socket.on('data', (bytes) => socket.write(bytes.toString().toUpperCase()));
    });
    node.listen(0, host);
    await once(node, 'listening');
    cleanups.push(() => node.close());
    const target = { host, port: (node.address() as AddressInfo).port };
    const forward = await LinkProxy.open(host, () => 0.9);
    const reverse = await LinkProxy.open(host, () => 0.9);
    const candidates: { name: string; pid: number }[] = [];
    const known = new SocketOwners('run', () => candidates);
    const callers: string[] = [];
    const gate = await Gate.open(host, async (socket) => {
      const caller = await known.of(socket);
      callers.push(caller.kind === 'known' ? caller.name : caller.kind);
      if (caller.kind === 'known') return { forward, reverse };
      return caller.kind === 'stranger' ? null : undefined;
    });
    forward.setTarget(target);
    gate.setTarget(target);

    const direct = startClient(gate.port, 'directly');
    candidates.push({ name: 'direct', pid: direct.pid });
    direct.say('a');
    await until(() => direct.heard.includes('heard A'), 'an answer');
    const shell = startClient(gate.port, 'a shell');
    candidates.push({ name: 'shell', pid: shell.pid });
    shell.say('a');
    await until(() => shell.heard.includes('heard A'), 'an answer through the shell');
    const stranger = startClient(gate.port, 'directly');
    stranger.say('a');
    await until(() => stranger.heard.includes('heard A'), 'an answer for a stranger');
    expect([...new Set(callers)].toSorted()).toEqual(['direct', 'shell', 'stranger']);
    known.setStarting('late', true);
    const late = startClient(gate.port, 'directly');
    await new Promise((resolve) => setTimeout(resolve, 300)); // long enough to classify any connection
    candidates.push({ name: 'late', pid: late.pid });
    known.setStarting('late', false);
    await until(() => callers.includes('late'), 'a node that is registered late');

    reverse.cut(true);
    direct.say('b');
    stranger.say('b');
    await until(() => stranger.heard.includes('heard B'), 'unrelated processes are never partitioned');
    await until(() => forward.counters.forwardedBytes >= 3, 'the way there is whole');
    expect(direct.heard).toEqual(['heard A']);
    forward.cut(true);
    direct.say('c');
    reverse.cut(false);
    await until(() => direct.heard.includes('heard B'), 'the answer that was held back');
    expect(direct.heard).not.toContain('heard C');
    forward.cut(false);
    await until(() => direct.heard.includes('heard C'), 'the reply to the stalled request');
  },
);

test.runIf(canIdentifySocketOwners)('data from a process that has since exited does not bypass a cut', async () => {
  let heard = '';
  const node = net.createServer((socket) => {
    socket.on('error', () => undefined);
    socket.on('data', (bytes) => {
      heard += bytes;
    });
  });
  node.listen(0, host);
  await once(node, 'listening');
  cleanups.push(() => node.close());
  const known = new SocketOwners('run', () => []);
  const gate = await Gate.open(host, async (socket) => {
    const { kind } = await known.of(socket);
    return kind === 'gone' ? undefined : null;
  });
  gate.setTarget({ host, port: (node.address() as AddressInfo).port });
  await new Promise(setImmediate); // it listens from the next tick on
  const leaveWord = (word: string) =>
    execFileSync(process.execPath, [
      '-e',
      `const socket = require('node:net').connect(${gate.port}, '${host}', () => socket.write('${word}', () => process.exit()))`,
    ]);
  leaveWord('before ');
  await until(() => heard === 'before ', 'what arrives while nothing is cut');
  gate.cut(true);
  leaveWord('during');
  const stranger = startClient(gate.port, 'directly');
  stranger.say('between ');
  await until(() => heard.includes('between '), 'an unrelated process, which is never partitioned');
  expect(heard).not.toContain('during');
  gate.cut(false);
  await until(() => heard.includes('during'), 'what waited for the heal');
});

test.runIf(canIdentifySocketOwners)('abandoned connections do not delay others', async () => {
  const node = net.createServer((socket) =>
    socket
      .on('error', () => undefined)
      .resume()
      .end('hello'),
  );
  node.listen(0, host);
  await once(node, 'listening');
  cleanups.push(() => node.close());
  const forward = await LinkProxy.open(host, () => 0);
  const reverse = await LinkProxy.open(host, () => 0);
  const known = new SocketOwners('run', () => [{ name: 'here', pid: process.pid }]);
  const gate = await Gate.open(host, async (socket) => {
    const { kind } = await known.of(socket);
    return kind === 'known' ? { forward, reverse } : undefined;
  });
  const target = { host, port: (node.address() as AddressInfo).port };
  for (const each of [forward, gate]) each.setTarget(target);
  const leave = async (): Promise<void> => {
    const socket = net.connect(gate.port, host);
    await once(socket, 'connect');
    socket.resetAndDestroy();
  };
  for (let round = 0; round < 5; round++) await Promise.all(Array.from({ length: 100 }, leave));
  const [bytes] = await once(net.connect(gate.port, host), 'data', { signal: AbortSignal.timeout(10_000) });
  expect(String(bytes)).toBe('hello');
});

test.runIf(canIdentifySocketOwners)(
  'a child with hidden sockets is not treated as an unrelated process',
  async (context) => {
    needs('python3')(context);
    // The kernel does the same for programs with file capabilities (prctl(2), PR_SET_DUMPABLE). Only root can still read
    // their descriptors.
    const dial = `
import ctypes, socket, sys, time
ctypes.CDLL(None).prctl(4, 0, 0, 0, 0)
open = socket.create_connection(('${host}', int(sys.argv[1])))
time.sleep(60)`;
    const node = net.createServer();
    node.listen(0, host);
    await once(node, 'listening');
    cleanups.push(() => node.close());
    const isRoot = process.geteuid!() === 0;
    const unprivilegedId = 65_534;
    const words = ['-c', 'python3 -c "$0" "$@" & wait', dial, String((node.address() as AddressInfo).port)];
    const as = isRoot ? { uid: unprivilegedId, gid: unprivilegedId } : {};
    const leader = spawn('sh', words, { detached: true, stdio: ['ignore', 'ignore', 'inherit'], ...as });
    cleanups.push(() => process.kill(-leader.pid!, 'SIGKILL'));
    const [socket] = (await once(node, 'connection')) as [net.Socket];
    socket.on('error', () => undefined);
    if (isRoot) {
      process.setegid!(unprivilegedId);
      process.seteuid!(unprivilegedId);
    }
    try {
      const known = new SocketOwners('run', () => [{ name: 'it', pid: leader.pid! }]);
      expect(await known.of(socket)).toEqual({ kind: 'hidden' });
    } finally {
      if (isRoot) {
        process.seteuid!(0);
        process.setegid!(0);
      }
    }
  },
);

test('a connection known to have no link is not delayed', async () => {
  const node = net.createServer((socket) => socket.end('hello'));
  node.listen(0, host);
  await once(node, 'listening');
  cleanups.push(() => node.close());
  let asked = 0;
  const gate = await Gate.open(host, () => {
    asked++;
    return null;
  });
  gate.setTarget({ host, port: (node.address() as AddressInfo).port });
  const socket = net.connect(gate.port, host);
  const [bytes] = await once(socket, 'data');
  expect(String(bytes)).toBe('hello');
  expect(asked).toBe(1);
  socket.destroy();
});
