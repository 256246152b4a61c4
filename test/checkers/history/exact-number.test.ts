import fc from 'fast-check';
import { expect, test } from 'vitest';
import { exactNumber, parseJson, parseWithExactIntegers } from '../../../checkers/history/tables/exact-number.ts';

test.each([
  ['1766000000.123456789', '1766000000.123456789'],
  ['1766000000.1234567890', '1766000000.123456789'],
  ['9007199254740991', 9007199254740991],
  ['9007199254740993', '9007199254740993'],
  ['-1700000000073308289', '-1700000000073308289'],
  ['1e22', 1e22],
  ['10000000000000000000000', 1e22],
  ['1e400', `1${'0'.repeat(400)}`],
  ['0.30000000000000004', 0.30000000000000004],
  ['0.10000000000000001', 0.1],
  ['1.50', 1.5],
  ['-0', 0],
])('%s is %j', (numeral, exact) => {
  expect(exactNumber(numeral)).toBe(exact);
});

test('every double round-trips, in its shortest form and with seventeen digits', () => {
  const double = fc.double({ noNaN: true, noDefaultInfinity: true }).filter((number) => !Number.isInteger(number));
  fc.assert(
    fc.property(double, (number) => {
      expect(exactNumber(JSON.stringify(number))).toBe(number);
      expect(exactNumber(number.toPrecision(17))).toBe(number);
    }),
  );
});

test('two decimals parse to the same value if and only if they are equal', () => {
  const digits = fc.tuple(fc.nat(99), fc.bigInt(0n, 10n ** 18n));
  fc.assert(
    fc.property(digits, fc.bigInt(0n, 3n), ([whole, fraction], more) => {
      const numeral = (tail: bigint) => `${whole}.${String(tail).padStart(19, '0')}`;
      const a = numeral(fraction);
      const b = numeral(fraction + more);
      expect(exactNumber(a) === exactNumber(b)).toBe(more === 0n);
    }),
  );
});

test('strings are unchanged, and invalid JSON stays invalid', () => {
  const text = '{"a\\"12345678901234567890":["\\\\",12345678901234567890,true,-1.5e3],"b":"12345678901234567.5"}';
  expect(parseJson(text)).toEqual({
    'a"12345678901234567890': ['\\', '12345678901234567890', true, -1500],
    b: '12345678901234567.5',
  });
  expect(() => parseJson('[012345678901234567]')).toThrow(SyntaxError);
  expect(() => parseJson('{9007199254740993 : 1}')).toThrow(SyntaxError);
  expect(() => parseJson('["a 12345678901234567')).toThrow(SyntaxError);
});

test.each([
  ['9007199254740991', 9007199254740991],
  ['9007199254740992', '9007199254740992'],
  ['[-9007199254740993,1000000000000000000]', ['-9007199254740993', '1000000000000000000']],
  ['{"a\\\\": 9007199254740993}', { 'a\\': '9007199254740993' }],
  ['"\\" 9007199254740993"', '" 9007199254740993'],
  ['[0.50000000000000000001, 10000000000000000001e-3]', [0.5, 1e16]],
])('with exact integers only, %s is %j', (text, value) => expect(parseWithExactIntegers(text)).toEqual(value));

test('every JSON value is parsed as by JSON.parse', () => {
  fc.assert(
    fc.property(fc.jsonValue(), (value) => {
      const safe = JSON.stringify(value, (_, part) =>
        Number.isInteger(part) && !Number.isSafeInteger(part) ? 0 : part,
      );
      expect(parseJson(safe)).toEqual(JSON.parse(safe));
    }),
  );
});
