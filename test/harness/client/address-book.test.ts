import type { ContainerInspectInfo } from 'dockerode';
import { describe, expect, test } from 'vitest';
import { addressBookOf, combinations, locate } from '../../../harness/client/address-book.ts';
import { addressesOfContainer } from '../../../harness/environments/compose/client-route.ts';
import type { Topology } from '../../../system-under-test/contract/topology.ts';

const from = { node: 'n1', path: '/kv/x' };

describe('nodes with several addresses', () => {
  const book = {
    n1: ['127.0.0.1:7001', 'shared:80'],
    n2: ['127.0.0.1:7002', 'db2:443', 'shared:80', ...combinations(['fd00::2'], [7000])],
    down: ['127.0.0.1:7003'],
  };
  const routeTo = (node: string) =>
    ({ n1: { host: '127.0.0.1', port: 9001 }, n2: { host: '127.0.0.1', port: 9002 } })[node];

  test.each([
    ['http://127.0.0.1:7002/kv/x?a=%2F#part', 'n2', '/kv/x?a=%2F'],
    ['http://127.0.0.1:9002/kv/x', 'n2', '/kv/x'],
    ['http://LOCALHOST:7002', 'n2', '/'],
    ['ws://0.0.0.0:7002/kv/x', 'n2', '/kv/x'],
    ['//[::1]:7002/kv/x', 'n2', '/kv/x'],
    ['https://db2/kv/x', 'n2', '/kv/x'],
    ['http://[fd00:0::2]:7000/kv/x', 'n2', '/kv/x'],
    ['http://127.0.0.1:7003/kv/x', 'down', '/kv/x'],
    ['/v2/x', 'n1', '/v2/x'],
    ['y?a=1', 'n1', '/kv/y?a=1'],
  ])('%s is on %s', (location, node, path) => expect(locate(location, from, book, routeTo)).toEqual({ node, path }));

  test.each([
    'http://127.0.0.1:7004/kv/x',
    'http://db2/kv/x',
    'http://127.0.0.1:7002@other.invalid/kv/x',
    'http://shared/kv/x',
    'ftp://127.0.0.1:7002/kv/x',
    'http://[',
  ])('%s is on no single node', (location) => expect(locate(location, from, book, routeTo)).toBeUndefined());

  test('a relative redirect stays on a node that has just lost its address', () =>
    expect(locate('/y', from, { n1: [] }, () => undefined)).toEqual({ node: 'n1', path: '/y' }));
});

test.each([
  ['http://gateway/two/kv/x', { node: 'n2', path: '/kv/x' }],
  ['/two/kv/x', { node: 'n2', path: '/kv/x' }],
  ['y', { node: 'n1', path: '/kv/y' }],
  ['/twofold/kv/x', undefined],
])('behind a gateway, the prefix of %s selects the node', (location, target) => {
  const routeTo = (node: string) => ({ host: 'gateway', port: 80, base: node === 'n1' ? '/one' : '/two' });
  expect(locate(location, from, { n1: [], n2: [] }, routeTo)).toEqual(target);
});

test('only the role that clients use is listed', () => {
  const roles = ['app', 'db'].map((name) => ({ name, nodes: [`${name}1`] }));
  const topology = { clientsUse: 'app', roles } as unknown as Topology;
  expect(addressBookOf({ system: { topology }, nodes: ['app1', 'db1'] }, (node) => [`${node}:80`])).toEqual({
    app1: ['app1:80'],
  });
});

test('a container is known by its names, its addresses and its published port', () => {
  const container = {
    Name: '/shop-db-1',
    Config: { Hostname: 'one', Labels: { 'faultline.published.80': '127.0.0.1:8001' } },
    NetworkSettings: {
      Networks: { shop: { IPAddress: '172.18.0.2', Aliases: ['db'] } },
      Ports: { '80/tcp': [{ HostIp: '0.0.0.0', HostPort: '8080' }] },
    },
  } as unknown as ContainerInspectInfo;
  expect(addressesOfContainer(container, 80)).toEqual([
    'shop-db-1:80',
    'one:80',
    '172.18.0.2:80',
    'db:80',
    '0.0.0.0:8080',
    '127.0.0.1:8001',
  ]);
});
