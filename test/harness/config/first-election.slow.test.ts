import { expect, test } from 'vitest';
import { defineSystem, didNotHappen } from '../../../harness/api/index.ts';
import { HttpTransport } from '../../../harness/client/http-transport.ts';
import type { RunningCluster } from '../../../harness/environments/cluster/environment.ts';
import { Trial } from '../../../harness/run/system-check/experiment.ts';
import { realTime } from '../../../harness/support/real-time.ts';
import { systemIn } from '../../../system-under-test/define/system-in.ts';

test('rejections during the first election are not reported as errors', async () => {
  let asked = 0;
  const operations = {
    read() {
      if (++asked <= 5) throw didNotHappen(new Error('no leader'));
      return null;
    },
  };
  const system = systemIn(defineSystem({ name: 'electing', start: () => ['true'], connect: () => null, operations }));
  const address = { host: '127.0.0.1', port: 1 };
  const running = {
    cluster: { nodes: ['n1', 'n2'], leader: async () => undefined, addressOf: () => address },
    transport: () => new HttpTransport(() => address, {}, system.connections),
  } as unknown as RunningCluster;
  const trial = new Trial({ system, running, series: '0', time: realTime() });
  await trial.untilServed();
  expect(asked).toBeGreaterThan(5);
  await expect(trial.expect(['read', 'k'], { value: null }, 'nothing is there')).resolves.toEqual({ value: null });
});
