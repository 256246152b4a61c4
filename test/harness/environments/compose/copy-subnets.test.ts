import type Docker from 'dockerode';
import { expect, test } from 'vitest';
import type { Resource } from '../../../../harness/config/compose-config.ts';
import { requireFreeSubnets } from '../../../../harness/environments/compose/copy-subnets.ts';

const fixed = (subnet: string): Resource => ({ ipam: { config: [{ subnet }] } });

function check(network: Resource, Subnet: string, owner?: string, used = 'default'): Promise<void> {
  const Labels = owner === undefined ? {} : { 'com.docker.compose.project': owner };
  const existing = { Name: 'lan', Scope: 'local', Labels, IPAM: { Driver: 'default', Config: [{ Subnet }] } };
  const engine = { listNetworks: async () => [existing] } as unknown as Docker;
  const config = { services: { app: { networks: { [used]: null } } }, networks: { default: network } };
  return requireFreeSubnets(engine, config, 'shop');
}

test.each([
  ['10.1.2.0/24', '10.1.2.0/24', 'shop', 'or set compose.join'],
  ['10.1.2.0/24', '10.1.0.0/16', 'blog', "the Compose project 'blog'"],
  ['10.1.0.0/16', '10.1.2.128/25', undefined, 'remove that network'],
  ['fd00:1::/64', 'fd00::/16', undefined, 'remove that network'],
])('%s is refused beside %s', (subnet, taken, owner, remedy) =>
  expect(check(fixed(subnet), taken, owner)).rejects.toThrow(remedy),
);

test.each<[string, Resource, string?]>([
  ['an adjacent subnet', fixed('10.1.3.0/24')],
  ['another family', fixed('::/0')],
  ['an invalid subnet', fixed('10.9.0.0/99')],
  ['a network without a fixed subnet', {}],
  ['a shared network that exists', { ...fixed('10.1.2.0/24'), name: 'lan' }],
  ['a network that no service uses', fixed('10.1.2.0/24'), 'other'],
])('%s is not refused', (_, network, used) =>
  expect(check(network, '10.1.2.0/24', 'shop', used)).resolves.toBeUndefined(),
);
