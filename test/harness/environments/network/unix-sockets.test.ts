import { expect, test } from 'vitest';
import { describeUnixSockets } from '../../../../harness/environments/network/hosts/unix-sockets.ts';

const path = '/var/run/postgresql/.s.PGSQL.5432';
const server = { node: 'n1', path, listens: true };
const callOf = (node: string) => ({ node, path, listens: false });

test("a connection that outlives its own node's listener bypasses no link", () => {
  expect(describeUnixSockets([callOf('n1')], [server])).toEqual({});
});

test("a connection that outlives another node's listener still bypasses the links", () => {
  expect(describeUnixSockets([callOf('n2')], [server])).toEqual({
    bypass: `n2 connects to the Unix socket ${path} of n1`,
  });
});
