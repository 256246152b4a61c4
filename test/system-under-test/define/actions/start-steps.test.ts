import { expect, test } from 'vitest';
import type { HttpRequest } from '../../../../system-under-test/contract/http.ts';
import type { NodeLaunch } from '../../../../system-under-test/contract/nodes.ts';
import type { OperatorContext } from '../../../../system-under-test/contract/operator.ts';
import { StepMistake } from '../../../../system-under-test/contract/start-steps.ts';
import { bound } from '../../plug-in/bound.ts';

const head = 'name: it\nsummary: a system\n';
const start = 'start: { command: [server] }\n';
const nodes = ['n1', 'n2', 'n3'].map((name, at) => ({ name, host: 'h', port: at, address: `peer:${at}` }));

test('steps run in order, for the nodes that they name, and a completed one is not repeated', async () => {
  const system = bound(`${head}${start}
headers: { token: '{{secrets.token}}', app: test }
bootstrap:
  - { path: /init, secrets: { token: body.token } }
  - { for: others, on: first, path: '/add/{{node}}/{{peer}}' }
  - { for: all, path: '/leader/{{nodes[0].peer}}', succeeds: '$count(nodes) = 3' }`);
  const sent: string[] = [];
  const on = (node: string) =>
    ({
      node,
      async http({ path, headers }: HttpRequest) {
        sent.push(`${node} ${path} ${Object.values(headers!)}`);
        return { status: sent.length === 3 ? 503 : 200, body: { token: 'the-token' } };
      },
    }) as unknown as OperatorContext;
  const context = { on, completed: new Set<string>() };
  await expect(system.bootstrap!(nodes, context)).rejects.toThrow('got HTTP 503 {"token":"***"}');
  await system.bootstrap!(nodes, context);
  expect(sent).toEqual([
    'n1 /init test',
    'n1 /add/n2/peer:1 the-token,test',
    'n1 /add/n3/peer:2 the-token,test',
    'n1 /add/n3/peer:2 the-token,test',
    ...nodes.map(({ name }) => `${name} /leader/peer:0 the-token,test`),
  ]);
  expect(system.savedSecrets!.saved).toEqual({ token: 'the-token' });
  expect(system.configured!({}).savedSecrets!.saved).toEqual({});
});

test('a missing program is not retried, and a failed handshake mentions TLS', async () => {
  const context = {
    node: 'n1',
    http: () => Promise.reject(new Error('connect-timeout')),
    operator: { addressOf: () => ({ tls: {} }), run: async () => ({ exitCode: 127, stdout: '', stderr: 'not found' }) },
  } as unknown as OperatorContext;
  const attempt = (step: string) =>
    bound(`${head}${start}bootstrap: [${step}]`).bootstrap!(nodes, { on: () => context, completed: new Set() });
  await expect(attempt('{ command: [missing] }')).rejects.toBeInstanceOf(StepMistake);
  await expect(attempt('{ path: / }')).rejects.toThrow("connect-timeout, with HTTPS because of the field 'tls'");
});

const launch = {
  id: 'n1',
  members: ['n1'],
  peers: { n1: 'h:2' },
  addresses: {},
  ports: {},
  host: 'h',
  clientPort: 1,
  dataDirectory: '/run/n1',
} as unknown as NodeLaunch;

test('files are text or JSON, outside the data directory', async () => {
  const { processes } = bound(`${head}start:
  command: [server, '{{configDirectory}}']
  files:
    a.conf: "port {{clientPort}}\\nname {{'{{'}} node }}"
    conf/b.json: { port: '{{clientPort}}', peers: '{{nodes.peer[]}}' }`);
  const { arguments: args, files } = await processes!.command(launch);
  expect(args).toEqual(['/run/config-n1']);
  expect(files!['/run/config-n1/a.conf']).toBe('port 1\nname {{ node }}');
  expect(JSON.parse(files!['/run/config-n1/conf/b.json']!)).toEqual({ port: 1, peers: ['h:2'] });
});

test('a file with a missing value is an error', async () => {
  const { processes } = bound(`${head}start: { command: [server], files: { a: 'join {{nodes[0].pear}}' } }`);
  await expect(processes!.command(launch)).rejects.toThrow(/it\.yaml:3.*nodes\[0\]\.pear}} has no value/);
});

test.each([
  ["start: { command: [server], files: { '../a': '' } }", 'expected a relative path'],
  ["start: { command: [server, '{{tls.ca}}'] }", "need 'tls: { generate: true }'"],
  ["start: { command: ['{{secrets.a}}'] }\nbootstrap: [{ path: /, secrets: { a: body } }]", "unknown name 'secrets.a'"],
  [`${start}bootstrap: [{ path: '/{{secrets.a}}' }, { path: /, secrets: { a: body } }]`, "unknown name 'secrets.a'"],
  [`${start}headers: { a: '{{secrets.b}}' }\nbootstrap: [{ path: / }]`, "field 'headers.a'"],
  [`${start}bootstrap: [{ method: PUT }]`, "expected either 'path' or 'command'"],
  [`${start}afterStart: [{ path: /, for: all }]`, 'unknown field'],
  [`${start}tls: { generate: true, ca: ca.pem }`, "cannot be combined with 'generate'"],
  [`${start}tls: { names: [a.test] }`, "needs 'generate'"],
])('%s is refused', (fields, message) => {
  expect(() => bound(`${head}${fields}`)).toThrow(message);
});
