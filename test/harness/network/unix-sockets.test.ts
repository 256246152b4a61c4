import { expect, test } from 'vitest';
import { describeUnixSockets } from '../../../harness/network/hosts/differences.ts';

const path = '/var/run/postgresql/.s.PGSQL.5432';
const server = { node: 'n1', path, listens: true };
const callOf = (node: string) => ({ node, path, listens: false });

test('a connection to a socket that no node has had leaves the run', () => {
  expect(describeUnixSockets([callOf('n1')], []).difference).toBe(
    `n1 connects to the Unix socket ${path}, outside the run`,
  );
});

test("a connection that outlives its own node's listener does not leave the run", () => {
  expect(describeUnixSockets([callOf('n1')], [server])).toEqual({});
});

test("a connection that outlives another node's listener still bypasses the links", () => {
  expect(describeUnixSockets([callOf('n2')], [server])).toEqual({
    bypass: `n2 connects to the Unix socket ${path} of n1`,
  });
});
