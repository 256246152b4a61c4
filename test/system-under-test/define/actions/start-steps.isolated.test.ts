import { copyFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { simulatedRun } from '../../../../harness/extensions/simulation/seeds/one-run.ts';
import { defaults, plan } from '../../../../harness/run/plan.ts';
import { temporaryStore } from '../../../support/command-line.ts';

const store = temporaryStore();
afterAll(() => store.remove());
copyFileSync(join(import.meta.dirname, 'sealed.mjs'), join(store.path, 'sealed.mjs'));

const init = { method: 'POST', path: '/init', secrets: { token: 'body.token', key: 'body.key' } };
const unseal = { method: 'POST', path: '/unseal', text: '{{secrets.key}}' };
const command = ['node', 'sealed.mjs', '{{configDirectory}}/sealed.json'];
const files = { 'sealed.json': { port: '{{clientPort}}', directory: '{{directory}}' } };

function requestFor(fields: object) {
  const system = join(store.path, 'sealed.json');
  const file = {
    name: 'sealed',
    summary: 'a store with an init and an unseal',
    start: { command, files, nodes: 1 },
    bootstrap: [init],
    afterStart: [unseal],
    headers: { authorization: '{{secrets.token}}' },
    operations: {
      write: {
        request: { method: 'PUT', path: '/kv/{{key}}', text: '{{$json(value)}}' },
        answers: [{ when: 'status = 200', ok: true }],
      },
      read: { request: { path: '/kv/{{key}}' }, answers: [{ when: 'status = 200', ok: 'body' }] },
    },
    ...fields,
  };
  writeFileSync(system, JSON.stringify(file, null, 2));
  const load = { workload: 'register', nemesis: 'kill', rate: 20, timeLimit: '10s', seed: 1 };
  return { ...defaults, ...load, system, environment: 'simulated', bugs: [], options: {} };
}

const run = (fields: object = {}) => simulatedRun(requestFor(fields));

test('a node is unsealed after every kill, identically in each run', async () => {
  const { verdict, history } = await run();
  expect(verdict.verdict, verdict.why).toBe('pass');
  expect((await run()).history).toBe(history);
});

test('a node that is unsealed only once does not pass', async () => {
  const { verdict } = await run({ bootstrap: [init, unseal], afterStart: undefined });
  expect(verdict).toMatchObject({ verdict: 'undecided', why: expect.stringContaining('sealed') });
  expect(verdict.doubts?.[0]).toMatchObject({ class: 'suspect', kind: 'no-recovery' });
});

test('a step that keeps failing is suspect even if the node serves', async () => {
  const once = [
    { path: '/kv/once', succeeds: '$not(body = 1)' },
    { method: 'PUT', path: '/kv/once', text: '1' },
  ];
  const { verdict } = await run({ afterStart: [unseal, ...once] });
  expect(verdict.doubts).toMatchObject([{ class: 'suspect', what: expect.stringContaining('afterStart never') }]);
});

test('a step that fails after a restart is named', async () => {
  const { verdict } = await run({ bootstrap: undefined, afterStart: [init, unseal] });
  expect(verdict.verdict).toBe('undecided');
  expect(JSON.stringify(verdict)).toMatch(/afterStart never succeeded after the last start of n1.*already initialized/);
});

test.each([
  [{ bootstrap: [init, { path: '/nowhere' }] }, /bootstrap\.1 on n1: expected HTTP 2xx, got HTTP 503.*sealed/],
  [{ afterStart: [{ ...unseal, text: 'wrong' }] }, /afterStart\.0 on n1: expected HTTP 2xx, got HTTP 503/],
  [
    { bootstrap: [{ ...init, secrets: { token: 'body.root', key: 'body.key' } }] },
    /sealed\.json:\d+.*'body\.root' has no value on n1; the body has the fields token, key$/,
  ],
  [{ bootstrap: [init, { command: ['true'] }] }, /a simulation cannot run a command/],
])('%j fails the start', async (fields, message) => {
  await expect(run(fields)).rejects.toThrow(message);
});

test('generated certificates are refused where nodes cannot get them', () => {
  expect(() => plan(requestFor({ tls: { generate: true } }))).toThrow(/sealed\.json:\d+.*use --environment local/);
});
