import fc from 'fast-check';
import { expect, test } from 'vitest';
import { type Arrival, matchCalls } from '../../../../harness/race/sources/calls.ts';
import { onlyReturnIn } from '../../../../harness/race/sources/returned-query.ts';
import { tagsIn } from '../../../../harness/race/sources/tags.ts';
import { shapeOf } from '../../../../harness/race/traffic/step.ts';

test('a statement never gets the line of another call, however calls overtake each other or fail', () => {
  const call = fc.record({
    line: fc.integer({ min: 1, max: 3 }),
    text: fc.constantFrom('a 1', 'a 2', 'b 1'),
    value: fc.constantFrom('x', 'y'),
    logs: fc.constantFrom('all', 'all', 'text', 'template'),
    delay: fc.constantFrom(0, 0, 1, 2, 4, Infinity),
  });
  let located = 0;
  const property = fc.property(fc.array(call, { maxLength: 8 }), (calls) => {
    let log = 'half a li\n';
    const arrivals: (Arrival & { line: number })[] = [];
    for (const [now, { line, text, value, logs }] of calls.entries()) {
      const parts = logs === 'template' ? [text[0], ''] : [text];
      const origin = { frames: [{ file: 'é', line }] };
      log += `${JSON.stringify({ parts, values: [logs === 'all' ? value : null], origin })}\n`;
      for (const sent of calls.filter(({ delay }, at) => at + delay === now)) {
        const statement = { text: sent.text, parameters: [sent.value] };
        arrivals.push({ statement, line: sent.line, loggedBytes: Buffer.byteLength(log) });
      }
    }
    const origins = matchCalls(Buffer.from(log), arrivals);
    for (const { statement, line } of arrivals) {
      const origin = origins.get(statement)!;
      if ('why' in origin && calls.some(({ delay }) => delay > 0)) continue;
      expect(origin).toEqual({ frames: [{ file: 'é', line }] });
      located++;
    }
  });
  fc.assert(property, { seed: 1, numRuns: 500 });
  expect(located).toBeGreaterThan(500);
});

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
