import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { networkInterfaces } from 'node:os';
import { expect, test } from 'vitest';
import { peerUidOf } from '../../../../harness/environments/network/socket-table.ts';

const hosts = Object.values(networkInterfaces()).flatMap((all) => all!.map(({ address }) => address));

test.runIf(process.platform === 'linux').for(['127.0.0.1', '::1'].filter((host) => hosts.includes(host)))(
  "the owner of a client at %s is known until it closes its socket, which then looks like root's",
  async (host, { onTestFinished }) => {
    const server = createServer({ allowHalfOpen: true }).listen(0, host);
    onTestFinished(() => void server.close());
    await once(server, 'listening');
    const client = connect((server.address() as AddressInfo).port, host);
    const [accepted] = (await once(server, 'connection')) as [Socket];
    onTestFinished(() => void accepted.destroy());
    expect(peerUidOf(accepted)).toBe(process.geteuid!());
    await once(client.destroy(), 'close');
    expect(peerUidOf(accepted)).toBeUndefined();
  },
);
