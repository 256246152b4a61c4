import { expect, test } from 'vitest';
import { leasesIn } from '../../../../../harness/extensions/web-apps/race/verdict/leases.ts';

function stepOf(shape: string) {
  const [text, ...parameters] = shape.split(' ');
  const connection = { protocol: text === 'POST' ? 'http' : 'redis' };
  return { shape, exchange: { connection, statements: [{ text, parameters }] } } as never;
}

test.each([
  ['SET a me nx px 500; POST /x; DEL a', [500]],
  ['SETNX a me; EXPIRE a 3; POST /x; EVAL script 1 a me', [3000]],
  ['EVALSHA hash 1 locks:a me 900; POST /x; EVALSHA hash 1 locks:a me', [900]],
  ['SET a me NX EX 5; DEL a; POST /x', []],
  ['SET a me NX EX 5; POST /x', []],
  ['SET a me EX 5; POST /x; DEL a', []],
  ['SET a me NX; POST /x; DEL a', []],
])('the leases of %s', (commands, expected) => {
  expect(leasesIn(commands.split('; ').map(stepOf)).map(({ ms }) => ms)).toEqual(expected);
});
