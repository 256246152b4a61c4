import { expect, test } from 'vitest';
import { type FailedCluster, withAdvice } from '../../../../harness/environments/cluster/failure-advice.ts';

const network = { name: 'namespaces', mayNeedSharing: true } as const;
const tracer = () => ({ isOptional: true }) as const;
const exitsWith = (how: string) => () => [{ how }];

test.each<[string, FailedCluster, RegExp]>([
  ['namespaces', { network }, /^failed\. Each node .* --network proxies$/],
  ['an optional tracer', { tracer, crashes: exitsWith('exit code 3') }, /set FAULTLINE_TRACER=off$/],
  ['a denied call', { tracer: () => ({ denied: ['io_uring'] }) }, /denied them io_uring.*=off, and choose/],
  ['a dead tracer', { network, tracer: () => ({ isOptional: true, obstacle: 'it died' }) }, /^failed\. To run .*=off$/],
])('a failure names the setting for %s', (_, cluster, expected) => {
  expect(withAdvice('failed', cluster)).toMatch(expected);
});

test.each<[string, FailedCluster]>([
  ['a system that cannot share a network', { network: { name: 'namespaces' } }],
  ['a missing program', { network, tracer, crashes: exitsWith('exit code 127') }],
  ['a failure of the environment', { network, infrastructureError: () => 'the supervisor has exited' }],
])('%s gets no advice', (_, cluster) => {
  expect(withAdvice('failed', cluster)).toBe('failed');
});
