import { expect, test } from 'vitest';
import type { Hosting } from '../../../../system-under-test/contract/simulation.ts';
import { program } from '../../../../system-under-test/reference/paxos/program.ts';
import { parseRequest } from '../../../../system-under-test/reference/paxos/request.ts';
import { rules } from '../../../../system-under-test/reference/paxos/rules.ts';
import { paxos } from '../../../../system-under-test/reference/paxos/system.ts';
import { outcomeOf, requestOf } from '../../contract/exchange.ts';

const success = (value: number | null) => ({ status: 200, body: { ok: true, value } });

test('a proposal returns the chosen value, whether or not it is the proposed one', async () => {
  const propose = { f: 'propose', key: 'k', value: 1 };
  expect(await requestOf(paxos, propose)).toMatchObject({ path: '/v1/propose', body: { key: 'k', value: 1 } });
  expect(await outcomeOf(paxos, propose, success(2))).toMatchObject({ kind: 'ok', result: 2 });
});

test('a get returns the chosen value, or null', async () => {
  const get = { f: 'get', key: 'k' };
  expect(await requestOf(paxos, get)).toMatchObject({ path: '/v1/get', body: { key: 'k' } });
  expect(await outcomeOf(paxos, get, success(2))).toMatchObject({ kind: 'ok', value: 2 });
  expect(await outcomeOf(paxos, get, success(null))).toMatchObject({ kind: 'ok', value: null });
});

test.each([
  ['propose', { key: 'k' }, '"value" is missing'],
  ['propose', { key: 'k', value: null }, '"value" must not be null'],
  ['propose', { key: '', value: 1 }, '"key" must be a string'],
  ['get', { key: 'k', value: 1 }, 'unknown field "value"'],
  ['get', [], 'the body must be an object'],
])('%s %j is refused: %s', (operation, body, why) => {
  expect(() => parseRequest(operation, body)).toThrow(why);
});

test('a node that has lost its data does not rejoin as the same acceptor', async () => {
  const hosting = { id: 'n3', generation: 2, options: {}, bugs: [] } as unknown as Hosting;
  await expect(program.start(hosting)).rejects.toThrow('n3 has lost its data');
});

test('every rule has a planted bug', () => {
  expect(paxos.bugs.map(({ replaces }) => replaces).sort()).toEqual(
    Object.keys(rules)
      .sort()
      .map((rule) => `rule ${rule}`),
  );
});
