import { expect, test } from 'vitest';
import { Compiler } from '../../../system-under-test/define/compiler.ts';

const compiler = new Compiler({ placeOf: (field) => field.join('.'), error: (_, what) => new Error(what) }, []);
const known = ['wanted', 'tag'];
const optional = '{{wanted ? tag}}';

const build = (parts: object, context: Record<string, unknown>) =>
  compiler.request(['request'], { method: 'PUT', path: '/', ...parts }, known)(context);

test.each([
  [{ headers: { a: optional, b: 'b' } }, { headers: { b: 'b' } }],
  [{ path: `/k?a=${optional}` }, { path: '/k' }],
  [{ path: `/k?a=${optional}&b=&${optional}&c=x${optional}` }, { path: '/k?b=&c=x' }],
  [{ path: `/k${optional}` }, { path: '/k' }],
  [{ body: { a: optional, list: [optional, null, { b: optional }] } }, { body: { list: [null, {}] } }],
  [{ body: optional }, {}],
  [{ text: optional }, {}],
])('%j has its optional parts only if their condition holds', async (parts, without) => {
  const filled = JSON.parse(JSON.stringify(parts).replaceAll(optional, 'v1'));
  expect(await build(parts, { wanted: true, tag: 'v1' })).toStrictEqual({ method: 'PUT', path: '/', ...filled });
  expect(await build(parts, { wanted: false, tag: 'v1' })).toStrictEqual({ method: 'PUT', path: '/', ...without });
});

test.each(['wanted ? tag', '($t := tag; wanted ? $t;)', 'false ? "?" : wanted ? tag', 'true ? (wanted ? tag)'])(
  'the header %s is null, which is not sent, if it is wanted but has no value',
  async (expression) => {
    const parts = { headers: { a: `{{${expression}}}` } };
    expect((await build(parts, { wanted: true })).headers).toStrictEqual({ a: null });
    expect((await build(parts, { wanted: true, tag: 'v1' })).headers).toStrictEqual({ a: 'v1' });
    expect((await build(parts, { wanted: false })).headers).toStrictEqual({});
  },
);

test('forms and shared headers omit a field, but the parameters of a statement keep their positions', async () => {
  const fill = compiler.template([], { form: { a: optional }, parameters: [optional, 1] }, known, []);
  expect(await fill({ wanted: false })).toStrictEqual({ form: {}, parameters: [null, 1] });
});
