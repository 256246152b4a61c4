import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { expect, test } from 'vitest';
import { defineSystem } from '../../../../harness/config/define-system.ts';
import type { RunningCluster } from '../../../../harness/environments/cluster/environment.ts';
import { readyWithinField } from '../../../../harness/environments/cluster/ready-within.ts';
import { explainFailedStart, notListeningNote } from '../../../../harness/run/phases/failed-start.ts';
import { separateCopies } from '../../../../harness/run/phases/separate-copies.ts';
import { systems } from '../../../../system-under-test/catalogue.ts';
import type { System } from '../../../../system-under-test/contract/system.ts';
import { bound } from '../../../system-under-test/plug-in/bound.ts';

const fileWith = (fields: string): System => bound(`name: it\nsummary: s\n${fields}\n`);
const plain = fileWith('start: { command: [server] }');
const inTypeScript = defineSystem({
  name: 'it',
  summary: 's',
  start: () => ['server'],
  connect: (address) => address,
  operations: { read: async () => null },
}) as unknown as System;

test.each([
  ["'start.readyWithin' (it.yaml:3:1)", plain, 'local'],
  ["'start.readyWithin' (it.yaml:3:29)", fileWith('start: { command: [server], readyWithin: 4s }'), 'docker'],
  [
    "'readyWithin' (it.yaml:4:1)",
    fileWith('roles: { app: { command: [server] } }\nreadyWithin: 4s\nclientsUse: app'),
    'local',
  ],
  ["'compose.readyWithinSeconds' (it.yaml:1:1)", plain, 'compose'],
  ["'readyWithinMs' in the definition of system 'it'", inTypeScript, 'local'],
  ["'ssh.readyWithinSeconds' in the definition of system 'it'", inTypeScript, 'ssh'],
  [undefined, systems['raft-kv']!, 'local'],
])('the field that allows more time is %s', (field, system, environment) => {
  expect(readyWithinField(system, environment)).toBe(field);
});

/** Only n1 has responded. */
function explain(logs: Record<string, string>, crashed?: string): Promise<string> {
  const statuses = new Map(['n1', 'n2', 'n3'].map((id) => [id, id === 'n1' ? { id } : undefined]));
  const running = {
    crashes: () => (crashed === undefined ? [] : [{ node: crashed, how: 'SIGABRT' }]),
    logOf: (node: string) => ({ path: `${node}.log`, text: logs[node] ?? '' }),
    cluster: { processes: { state: async (node: string) => (node === crashed ? 'gone' : 'running') } },
  } as unknown as RunningCluster;
  return explainFailedStart({ missing: 'not ready', statuses }, running, plain, 'local');
}

test('quotes an unready node that has logged an error', async () => {
  expect(await explain({ n1: 'error: no peers', n2: 'waiting', n3: 'error: no key' })).toBe(
    "not ready; n3's log n3.log reports: error: no key. If the start is only slow, raise 'start.readyWithin' (it.yaml:3:1)",
  );
});

test('does not suggest more time for a node that has exited', async () => {
  expect(await explain({ n2: 'error: no peers', n3: 'panic: no key' }, 'n3')).toBe(
    'not ready; n3 terminated with SIGABRT; its log n3.log ends with: panic: no key',
  );
});

test('quotes the log of a node that counted as ready, but does not listen', async () => {
  const server = createServer((socket) => socket.end()).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const running = {
    cluster: { nodes: ['n1'], addressOf: () => ({ host: '127.0.0.1', port }) },
    logOf: () => ({ text: 'error: no key' }),
  } as unknown as RunningCluster;
  const whileListening = await notListeningNote(running, plain, 'local');
  await once(server.close(), 'close');
  expect(whileListening).toBeUndefined();
  expect(await notListeningNote(running, plain, 'local')).toMatch(
    /^n1 .* does not listen .* its log reports: error: no key$/,
  );
});

const pair = ['n1', 'n2'];
const unconnected = { usedLinks: async () => [] };

test.each([
  [plain, "set nodes: 1; see 'start.nodes' (it.yaml:3:1)"],
  [inTypeScript, "set nodes: 1; see 'nodes' in the definition of system 'it'"],
])('suggests one node if the nodes never connect', async (system, advice) => {
  expect(await separateCopies(system, pair, { traffic: unconnected })).toContain(advice);
});

test.each([
  ['have used a link', plain, { usedLinks: async () => [{ from: 'n1', to: 'n2' }] }],
  ['cannot be observed', plain, undefined],
  ['may bypass the links', plain, { ...unconnected, mayBypassLinks: async () => true }],
  ['use another server', plain, { ...unconnected, outsideServers: () => ['127.0.0.1:5432'] }],
  ['have a declared number', fileWith('start: { command: [server], nodes: 2 }'), unconnected],
])('does not suggest one node if the nodes %s', async (_, system, traffic) => {
  expect(await separateCopies(system, pair, traffic ? { traffic } : {})).toBeUndefined();
});
