import { expect, test } from 'vitest';
import { onlyReturnIn } from '../../../../../../harness/extensions/web-apps/race/sources/returned-query.ts';
import { tagsIn } from '../../../../../../harness/extensions/web-apps/race/sources/tags.ts';
import { shapeOf } from '../../../../../../harness/extensions/web-apps/race/traffic/step.ts';

test.each([
  ['async function f() {\n  if (a) return null;\n  return q();\n}\nreturn r();', 3],
  ['  async f({\n    a,\n  }: A) {\n\n    return q();\n  }', 5],
  ['const f = async (a) => q(a);\nfunction g() {\n  return r();\n}', 1],
  ['async function f() {\n  if (a) return q();\n  return r();\n}', undefined],
  ['async function f() {\n  if (a) return q(`\nselect`);\n  return r();\n}', undefined],
  ['function f() {\n  return q();\n}', undefined],
])('the line that returns the query of %j is %s', (code, line) => expect(onlyReturnIn(code, 1)).toBe(line));

test.each([
  ["select 1 /*route='%2Fa%20b',name='O\\'Neil',traceparent='00-1'*/;", { route: '/a b', name: "O'Neil" }],
  ["/* action='pay' */ select 1", { action: 'pay' }],
  ["select 1 /*action='100%'*/", { action: '100%' }],
  ["select 1 /* where a='b' */", undefined],
  ["select '/*a=''b''*/'", undefined],
  ['select 1', undefined],
])('the tags of %s', (sql, tags) => expect(tagsIn(sql)).toEqual(tags));

test('tags that vary leave the shape of a statement', () => {
  const shapeWith = (tags: string) => shapeOf({ text: `select a from t /*${tags}*/`, parameters: [] }, 'postgres');
  expect(shapeWith("traceparent='00-ab'")).toBe(shapeWith("route='%2F',traceparent='00-cd'"));
});
