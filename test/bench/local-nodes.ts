import { type ChildProcess, spawn } from 'node:child_process';
import { createServer } from 'node:net';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { NodeStatus } from '../../system-under-test/contract/health.ts';
import type { Json } from '../../system-under-test/contract/json.ts';
import type { System } from '../../system-under-test/contract/system.ts';
import { statusOfBody } from '../../system-under-test/kit/client/api-client.ts';

const members = ['n1', 'n2', 'n3'];

/** Starts three directly connected nodes of a system and adds them to `processes`. Resolves to their URLs. */
export async function startNodes(
  { processes: nodes }: Pick<System, 'processes'>,
  folder: string,
  processes: ChildProcess[],
  options: Readonly<Record<string, string>> = {},
): Promise<readonly string[]> {
  const ports = await freePorts(6);
  const launched = members.map(async (id, at) => {
    const launch = {
      id,
      generation: 1,
      members,
      peers: Object.fromEntries(
        members.flatMap((peer, other) => (peer === id ? [] : [[peer, `127.0.0.1:${ports[other]}`]])),
      ),
      host: '127.0.0.1',
      clientPort: ports[3 + at]!,
      peerPort: ports[at]!,
      ports: {},
      addresses: {},
      dataDirectory: path.join(folder, id),
      cluster: 'bench',
      seed: 1,
      options,
      bugs: [],
      testHooks: false,
    };
    const command = await nodes!.command(launch);
    processes.push(spawn(process.execPath, [...command.arguments], { stdio: ['pipe', 'ignore', 'inherit'] }));
    return `http://127.0.0.1:${ports[3 + at]}`;
  });
  return Promise.all(launched);
}

export async function statusAt(url: string): Promise<NodeStatus | undefined> {
  return statusOfBody((await (await fetch(`${url}/v1/status`)).json()) as Json);
}

export async function untilFound(urls: readonly string[], isIt: (url: string) => Promise<boolean>): Promise<string> {
  for (let tries = 0; tries < 100; tries++) {
    for (const url of urls) if (await isIt(url).catch(() => false)) return url;
    await sleep(100);
  }
  throw new Error(`none of ${urls.join(', ')} was ready within 10 s`);
}

export async function freePorts(count: number): Promise<readonly number[]> {
  const servers = Array.from({ length: count }, () => createServer().listen(0, '127.0.0.1'));
  await Promise.all(servers.map((server) => new Promise((resolve) => server.once('listening', resolve))));
  const ports = servers.map((server) => (server.address() as { port: number }).port);
  await Promise.all(servers.map((server) => new Promise((resolve) => server.close(resolve))));
  return ports;
}
