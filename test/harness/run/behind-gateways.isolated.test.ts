/** The targets of faults in a system whose clients use nodes without data. */
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { faultline, temporaryStore } from '../../support/command-line.ts';
import { writeProject } from '../../support/project.ts';

const store = temporaryStore();
afterAll(store.remove);

const keeper = `
import { appendFileSync, fsyncSync, openSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
const [port, directory] = process.argv.slice(2);
const path = directory + '/journal';
const journal = openSync(path, 'a');
const values = new Map(readFileSync(path, 'utf8').split('\\n').map((line) => line.split('=')));
createServer(({ url }, response) => {
  const [, key, value] = url.split('/');
  if (value !== undefined) {
    appendFileSync(journal, key + '=' + value + '\\n');
    fsyncSync(journal);
    values.set(key, value);
  }
  response.end(values.get(key) ?? 'null');
}).listen(port, '127.0.0.1');`;

const gateway = `
import { createServer } from 'node:http';
const [port, keeper] = process.argv.slice(2);
createServer(({ url }, response) =>
  fetch('http://' + keeper + url)
    .then(async (reply) => response.end(await reply.text()))
    .catch(() => response.writeHead(502).end()),
).listen(port, '127.0.0.1');`;

function systemFile(status?: object): string {
  const system = {
    name: 'gateways',
    summary: 'gateways in front of the first of two keepers',
    roles: {
      keeper: {
        count: 2,
        command: ['node', 'keeper.mjs', '{{clientPort}}', '{{directory}}'],
        status: status && { request: { path: '/status' }, term: 1, applied: 1, ...status },
      },
      gateway: {
        count: 3,
        dependsOn: ['keeper'],
        command: ['node', 'gateway.mjs', '{{clientPort}}', '{{addresses.keeper[0]}}'],
      },
    },
    clientsUse: 'gateway',
    operations: {
      read: { request: { path: '/{{key}}' }, answers: [{ when: 'status = 200', ok: 'body' }] },
      write: { request: { method: 'PUT', path: '/{{key}}/{{value}}' }, answers: [{ when: 'status = 200', ok: true }] },
    },
  };
  const files = { 'keeper.mjs': keeper, 'gateway.mjs': gateway, 'system.yaml': JSON.stringify(system) };
  return join(writeProject(files), 'system.yaml');
}

const flags = '--workload register --environment simulated --rate 30 --time-limit 8s --seed 2'.split(' ');

test.each([
  ['random-walk,pause,slow-disk', undefined, 0, 'or more on keeper1'],
  ['slow-disk:gateway', undefined, 2, 'target a node that syncs its data'],
  ['kill:leader', undefined, 2, "add 'leads' to the 'status'"],
  ['kill:leader', { leads: 'node = "keeper1"', digest: 7 }, 0, 'killed: keeper1'],
  ['none', { leads: true }, 2, 'both claimed to lead term 1'],
  ['none', { digest: 'node' }, 1, 'keeper2'],
])('%s, with the status %j, exits with %i', async (nemesis, status, expected, text) => {
  const system = systemFile(status);
  const { code, stdout } = await faultline(
    'run',
    ...flags,
    '--system',
    system,
    '--nemesis',
    nemesis,
    '--store',
    store.path,
  );
  expect(code, stdout).toBe(expected);
  expect(stdout.replaceAll(/\s+/g, ' ')).toContain(text);
});
