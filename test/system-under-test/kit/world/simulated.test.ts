import { describe, expect, test } from 'vitest';
import type { World } from '../../../../system-under-test/contract/world.ts';
import { partsOfWorld } from '../../../../system-under-test/kit/world/parts.ts';
import { worldContract } from './contract.ts';
import { Universe } from './simulated.ts';

describe.each([
  ['the simulated world of the tests', (world: World) => world],
  ['a part of it', (world: World) => partsOfWorld(world)('part')],
])('%s keeps the contract', (_, seen) =>
  worldContract(async () => {
    const universe = new Universe();
    const a = seen(universe.boot('a'));
    const b = seen(universe.boot('b'));
    // Disks complete on virtual time, so it must advance while a test waits for one.
    const passing = setInterval(() => void universe.pass(1), 1);
    return {
      a,
      b,
      pass: (ms) => universe.pass(ms),
      async crashA() {
        return seen(universe.boot('a')).disk;
      },
      async close() {
        clearInterval(passing);
      },
    };
  }),
);

test('the parts of a node have separate messages and files', async () => {
  const universe = new Universe();
  const a = partsOfWorld(universe.boot('a'));
  const b = partsOfWorld(universe.boot('b'));
  const heard: unknown[] = [];
  for (const part of ['x', 'y']) b(part).network.receive((from, message) => heard.push([part, from, message]));
  a('x').network.send('b', 1);
  a('z').network.send('b', 2);
  await universe.pass(10);
  expect(heard).toEqual([['x', 'a', 1]]);
  const written = a('x').disk.writeFile('note', 7);
  await universe.pass(10);
  await written;
  const found = Promise.all([a('x'), a('y')].map(({ disk }) => disk.readFile('note')));
  await universe.pass(10);
  expect(await found).toEqual([7, undefined]);
});
