import { describe, expect, test } from 'vitest';
import { systemFields } from '../../../../harness/config/system-fields.ts';
import { jsonSchema } from '../../../../system-under-test/define/yaml/format.ts';
import { bound, head } from '../../plug-in/bound.ts';

const read = '  read:\n    request: { path: /x }\n';

test('the published schema is the one that files are checked with', async () => {
  const file = '../../../../system-under-test/plug-in/binding.schema.json';
  // After a change of the format: npx vitest run test/system-under-test/define/yaml/format.test.ts -u
  await expect(`${JSON.stringify(jsonSchema(systemFields), null, 2)}\n`).toMatchFileSnapshot(file);
});

describe('errors in a file are reported with line, column and what was expected', () => {
  test.each([
    ['a no-break space', 'name: it\nsummary:\u00a0x\nserves: []\n', /^it\.yaml:2:9: not YAML: a no-break space/],
    [
      'a condition on a version that no read reports',
      `${head}${read}  cas:\n    request: { path: '/{{version}}' }\n`,
      /^it\.yaml:7:16: .*version/,
    ],
    [
      'a version of a failure',
      `${head}${read}    answers: [{ failed: body, version: body }]\n`,
      /^it\.yaml:6:\d+: .*only beside 'ok'/,
    ],
    [
      'leases without a length',
      `${head}${read}leases: { min: 2m, max: 1m }\n`,
      /^it\.yaml:6:1: .*min must not exceed max/,
    ],
    ['no YAML', 'name: [it\nsummary: x\n', /^it\.yaml:\d+:\d+: not YAML: /],
    ['an unknown field', `${head}${read}extra: 1\n`, /^it\.yaml:6:1: field 'extra': .*known: .*operations/],
    [
      'a missing field',
      'name: it\nserves: [read]\n',
      /^it\.yaml:1:1: field 'summary': this required field is missing; expected text/,
    ],
    ['an unknown operation', `${head}  raed: 1\n`, /^it\.yaml:4:3: field 'operations\.raed': .*known: read/],
    [
      'a field of the wrong type, within one of the forms of an operation',
      `${head}  read:\n    request: { path: 7 }\n`,
      /^it\.yaml:5:16: field 'operations\.read\.request\.path': .*expected string/,
    ],
    [
      'a path without a slash',
      `${head}  read:\n    request: { path: x }\n`,
      /^it\.yaml:5:16: .*a path must start with \//,
    ],
    [
      'an operation that a client program cannot know',
      'name: it\nsummary: x\nclients:\n  command: [it]\n  operations: [read, raed]\n',
      /^it\.yaml:5:22: field 'clients\.operations\.1': .*"read"/,
    ],
    [
      'requests besides client programs',
      'name: it\nsummary: x\nclients: { command: [it], operations: [read] }\nserves: [read]\n',
      /^it\.yaml:4:1: field 'serves': this field defines operations over HTTP.*'clients'/,
    ],
    ['an unknown method', `${head}  read:\n    request: { path: /x, method: GRAB }\n`, /^it\.yaml:5:26: .*"POST"/],
    [
      'a rule with two outcomes',
      `${head}${read}    answers:\n      - ok: 1\n        failed: 2\n`,
      /^it\.yaml:7:9: .*exactly one of ok, failed/,
    ],
    [
      'an expression that is none',
      `${head}${read}    answers:\n      - when: status = = 200\n        ok: 1\n`,
      /^it\.yaml:7:9: field 'operations\.read\.answers\.0\.when': 'status = = 200' is not valid JSONata/,
    ],
    [
      '==',
      `${head}${read}    answers:\n      - { when: status == 200, ok: 1 }\n`,
      /^it\.yaml:7:11: .*use = instead of ==$/,
    ],
    ['!==', `${head}${read}    answers:\n      - { when: status !== 200, ok: 1 }\n`, /use != instead of !==$/],
    [
      'an unquoted template',
      `start:\n  command:\n    - {{clientPort}}\n${head}${read}`,
      /^it\.yaml:3:7: .*put quotes around/,
    ],
    [
      'an unquoted template within a word',
      `start:\n  command: [it, --port={{clientPort}}]\n${head}${read}`,
      /^it\.yaml:2:\d+: .*put quotes around/,
    ],
    [
      'an unknown name, in a template',
      `${head}  write:\n    request:\n      path: /x\n      body:\n        - { to: "{{vlaue}}" }\n`,
      /^it\.yaml:8:13: field 'operations\.write\.request\.body\.0\.to': 'vlaue': unknown name 'vlaue'; available here: key, value/,
    ],
    [
      'an unknown port',
      `start: { command: [it, '{{ports.gosip}}'], ports: [gossip] }\n${head}${read}`,
      /^it\.yaml:1:24: .*unknown name 'ports\.gosip'; available here: .*ports\.gossip/,
    ],
    [
      'an unknown option',
      `${head}  read:\n    request: { path: "/{{options.x}}" }\n`,
      /^it\.yaml:5:16: .*unknown name 'options\.x'/,
    ],
    [
      'next without a following request',
      `${head}${read}    answers:\n      - next: { a: 1 }\n`,
      /^it\.yaml:7:9: .*there is no next request/,
    ],
    [
      'a secret that is not set',
      `secrets: [TOKEN]\n${head}${read}`,
      /^it\.yaml:1:11: .*set the environment variable TOKEN/,
    ],
  ])('%s', (_, source, message) => {
    expect(() => bound(source)).toThrow(message);
  });

  test('nested field names in an expression are not validated', () => {
    const rule = 'body.kvs[mod = $$.status].{"a": anything, "b": $.b}^(c) ~> $map(function($x) { $x.d })';
    expect(() => bound(`${head}${read}    answers:\n      - ok: '${rule}'\n`)).not.toThrow();
  });
});

test('a client program can be combined with a status over HTTP', async () => {
  const { health, setUp } = bound(`name: it
summary: x
clients: { command: [it], operations: [read] }
status: { request: { path: /status }, leads: body.leads }
setup: [{ method: PUT, path: /bucket }]
sign: { accessKey: id, secretKey: key }
`);
  const requests: unknown[] = [];
  const http = async (request: unknown) => {
    requests.push(request);
    return { status: 200, body: { leads: true } };
  };
  expect(await health.status({ node: 'n1', http } as never)).toEqual({ id: 'n1', role: 'leader' });
  await setUp!({ node: 'n1', http } as never);
  const signing = { accessKey: 'id', secretKey: 'key', region: 'us-east-1', service: 's3' };
  expect(requests).toMatchObject([
    { path: '/status', signing },
    { path: '/bucket', signing },
  ]);
});
