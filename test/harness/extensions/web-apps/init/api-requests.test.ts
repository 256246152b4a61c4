import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { expect, test } from 'vitest';
import { Compiler } from '../../../../../system-under-test/define/compiler.ts';
import { LocatedYaml } from '../../../../../system-under-test/define/yaml/located-yaml.ts';
import { initialized, packageJson } from './projects.ts';

const json = (schema: object) => ({ content: { 'application/json': { schema } } });
const described = (content: object) => ({ 'docs/openapi.json': JSON.stringify({ openapi: '3.1.0', ...content }) });
const Show = { $ref: '#/components/schemas/Show' };

test('writes come first, and use earlier responses', async () => {
  const seat = { name: 'seat', in: 'path', schema: { type: 'integer', exclusiveMinimum: 4, maximum: 7 } };
  const key = { name: 'Idempotency-Key', in: 'header', required: true };
  const order = { properties: { show_id: { type: 'integer' }, kind: { enum: ['a', 'b'] }, email: { type: 'string' } } };
  const { requests, warnings } = await initialized(
    described({
      servers: [{ url: 'https://real.invalid/{version}/', variables: { version: { default: 'v1' } } }],
      paths: {
        '/shows/{id}': { get: {}, delete: { operationId: 'cancel', security: [{ token: [] }] } },
        '/shows/{showId}/seats/{seat}': { parameters: [seat], post: { operationId: 'book-seat', parameters: [key] } },
        '/orders': { post: { requestBody: json(order) } },
        '/shows': { post: { requestBody: json(Show), responses: { 201: json({ properties: { data: Show } }) } } },
        '/posters': { post: { requestBody: { content: { 'image/png': {} } } } },
      },
      components: {
        schemas: {
          Show: {
            allOf: [{ properties: { id: { readOnly: true }, title: {}, next: Show } }, { required: ['id', 'title'] }],
          },
        },
      },
    }),
  );
  const show = '{{postShows.body.data.id}}';
  expect(Object.entries(requests)).toEqual(
    Object.entries({
      postOrders: {
        method: 'POST',
        path: '/v1/orders',
        body: { show_id: show, kind: '{{$pick(["a", "b"])}}', email: 'user{{$randomInt(1, 1000000)}}@example.com' },
      },
      postShows: { method: 'POST', path: '/v1/shows', body: { title: 'title-{{$randomInt(1, 1000)}}' } },
      bookSeat: {
        method: 'POST',
        path: `/v1/shows/${show}/seats/{{$randomInt(5, 7)}}`,
        headers: { 'Idempotency-Key': '{{$uuid()}}' },
      },
      cancelShows: { method: 'DELETE', path: `/v1/shows/${show}` },
      getShows: { method: 'GET', path: `/v1/shows/${show}` },
    }),
  );
  expect(warnings).toEqual(['docs/openapi.json requires credentials for cancelShows: add them as headers']);
});

test('Swagger 2, with a form and a reference to another file', async () => {
  const parameters = [
    { name: 'on', in: 'formData', type: 'boolean' },
    { name: 'n', in: 'query', required: true, enum: ['a b'] },
  ];
  const paths = { '/lamp': { put: { parameters } }, '/other': { $ref: 'other.yaml' } };
  const { requests, warnings } = await initialized({
    'swagger.yml': JSON.stringify({ swagger: '2.0', basePath: '/api', paths }),
  });
  expect(requests).toEqual({
    putLamp: { method: 'PUT', path: '/api/lamp?n=a%20b', form: { on: '{{$pick([true, false])}}' } },
  });
  expect(warnings.join()).toContain('cannot follow $ref other.yaml');
});

test.each(["it's: #1", '{{secrets.run}}', 'a {{ b', 'x\ninvariants: {}', '*a', 'null', '12', '\u001b[2J\u2028', '<<'])(
  'the text %j stays text',
  async (text) => {
    const post = { operationId: text, requestBody: json({ properties: { [text]: { const: text } } }) };
    const written = await initialized({
      ...packageJson({ name: text }),
      ...described({ paths: { '/a': { post } } }),
      [`${text}.js`]: "connect('postgres://localhost')",
    });
    const fill = new Compiler(LocatedYaml.parse('', ''), []).template(
      [],
      Object.values(written.requests)[0]!.body!,
      [],
    );
    expect(await fill({})).toEqual({ [text]: text });
    expect(written).not.toHaveProperty('invariants');
  },
);

const posting = (...references: string[]): string => {
  const paths = references.map(($ref, at) => [`/p${at}`, { post: { requestBody: json({ $ref }) } }]);
  return JSON.stringify({ openapi: '3.1.0', paths: Object.fromEntries(paths) });
};

test.each(['api', 'my äpi 100% #1 [x]'])('references between the files in %j may form cycles', async (directory) => {
  const { requests, warnings } = await initialized({
    [`${directory}/openapi.json`]: posting('parts/a b.yaml#/a~1{id}', 'b.yaml#/loop', 'b.yaml#/none'),
    [`${directory}/parts/a b.yaml`]: "a/{id}: { $ref: '../b.yaml#/node' }\nsize: { const: 7 }",
    [`${directory}/b.yaml`]: Buffer.from(
      `\uFEFFloop: { $ref: '#/back' }\r
back: { $ref: '#/loop' }\r
node: { properties: { size: { $ref: 'parts/a%20b.yaml#/size' }, next: { $ref: '#/node', title: next } } }`,
      'utf16le',
    ),
  });
  expect(requests.postP0).toMatchObject({ body: { size: 7, next: { size: 7 } } });
  expect(warnings).toEqual([expect.stringContaining('b.yaml#/loop'), expect.stringContaining('b.yaml#/none')]);
});

test('a reference to a URL is reported, and not fetched', async () => {
  let connections = 0;
  await using server = createServer((socket) => {
    connections++;
    socket.destroy();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/a.json`;
  const { warnings } = await initialized({ 'openapi.json': posting(`${url}#/a`) });
  expect(warnings.join()).toContain(`cannot follow $ref ${url}: expected a local`);
  expect(connections).toBe(0);
});
