import fc from 'fast-check';
import jsonata from 'jsonata';
import { expect, test } from 'vitest';
import { program } from '../../../system-under-test/define/compiler.ts';
import {
  directProgram,
  evaluateWithLibrary,
  type SyntaxNode,
} from '../../../system-under-test/define/direct-evaluation.ts';

const direct = (source: string) =>
  directProgram(jsonata(source).ast() as unknown as SyntaxNode, { json: (value) => JSON.stringify(value) });

test.each([
  ['status = 200 and $exists(body.leader)', true],
  ['$number(body.term) >= 7 ? {"value": $json(body.kvs[0].value), "missing": body.none} : null', { value: '"a"' }],
  ['$$.body.leader != "" ? body.kvs', [{ value: 'a' }]],
])('%s needs no library', (source, result) => {
  expect(direct(source)({ status: 200, body: { leader: 'n1', term: '7', kvs: [{ value: 'a' }] } })).toEqual(result);
});

const literals = [0, 1, 2.5, '', '1', 'a', true, false, null];
const name = fc.constantFrom('a', 'b');

const { json } = fc.letrec((tie) => ({
  json: fc.oneof(
    { maxDepth: 3 },
    fc.constantFrom(...literals),
    fc.array(tie('json'), { maxLength: 2 }),
    fc.record({ a: tie('json'), b: tie('json') }, { requiredKeys: [] }),
  ),
}));

const step = fc.tuple(name, fc.constantFrom('', '', '', '', '[0]', '[1]', '[-1]', '[]', '[a]', '[0][0]'));
const path = fc
  .tuple(fc.constantFrom('', '', '$$.'), fc.array(step, { minLength: 1, maxLength: 3 }))
  .map(([root, steps]) => root + steps.map((parts) => parts.join('')).join('.'));

const { expression } = fc.letrec<{ expression: string }>((tie) => {
  const inner = tie('expression');
  const operator = fc.constantFrom('=', '!=', '<', '<=', '>', '>=', '&', 'and', 'or', '+');
  const callee = fc.constantFrom('exists', 'boolean', 'not', 'number', 'json', 'base64encode', 'count');
  return {
    expression: fc.oneof(
      { maxDepth: 2 },
      fc.oneof(path, fc.constantFrom(...literals.map((value) => JSON.stringify(value)))),
      fc.tuple(inner, operator, inner).map((parts) => `(${parts.join(' ')})`),
      fc.tuple(callee, inner).map(([called, argument]) => `$${called}(${argument})`),
      fc.tuple(inner, inner).map(([condition, value]) => `(${condition} ? ${value})`),
      fc.tuple(inner, inner, inner).map(([condition, value, other]) => `(${condition} ? ${value} : ${other})`),
      fc.tuple(name, inner, name, inner).map(([key, one, next, other]) => `{"${key}": ${one}, "${next}": ${other}}`),
    ),
  };
});

test('a program has the result or the error that the library gives', async () => {
  await fc.assert(
    fc.asyncProperty(expression, json, json, async (source, a, b) => {
      const outcome = () => program(source)(structuredClone({ a, b })).catch((error: Error) => error);
      const actual = await outcome();
      using _ = evaluateWithLibrary();
      expect(actual).toStrictEqual(await outcome());
    }),
    { numRuns: Number(process.env.FAULTLINE_SWEEP ?? 500), seed: Number(process.env.FAULTLINE_SEED ?? 1) },
  );
});
