import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { dockerEnvironment } from '../../../harness/environments/docker/docker.ts';
import { localEnvironment } from '../../../harness/environments/local/local.ts';
import { canIdentifySocketOwners } from '../../../harness/environments/network/socket-owners.ts';
import { engineFor } from './engine/need-engine.ts';
import { startServers, statusQueries } from './two-servers.ts';

test.for(['processes', 'containers'])(
  'a cut link is silent on every port that nodes use: %s',
  async (where, context) => {
    const inContainers = where === 'containers';
    if (inContainers) await engineFor(context);
    else context.skip(!canIdentifySocketOwners, 'socket owners cannot be identified on this platform');
    const directory = mkdtempSync(join(tmpdir(), 'faultline-test-'));
    const words = `'{{host}}', '{{clientPort}}', '{{ports.data}}', '{{nodes[0].addresses.data}}'`;
    const start = `{ command: [node, server.mjs, ${words}], ports: [gossip, data] }`;
    const environment = inContainers ? dockerEnvironment(() => undefined) : localEnvironment();
    const running = await startServers(directory, start, environment);
    try {
      const { ask, until } = statusQueries(running);
      const { partitioning, processes } = running.cluster;
      await until('n2', 404);
      for (const [from, to] of [
        ['n2', 'n1'],
        ['n1', 'n2'],
      ] as const) {
        await partitioning!.cut([{ from, to }]);
        expect(await ask('n1')).toBe(404);
        expect(await ask('n2')).not.toBe(404);
        await partitioning!.cut([]);
        await until('n2', 404);
      }
      await processes!.kill('n1');
      await until('n2', 502); // refused rather than timed out
    } finally {
      await running.stop();
      rmSync(directory, { recursive: true });
    }
  },
);
