/** A harness that starts a cluster in containers, cuts a link, reports that, and waits to be killed. */
import { join } from 'node:path';
import { dockerEnvironment } from '../../../harness/environments/docker/docker.ts';
import { systems } from '../../../system-under-test/catalogue.ts';

const directory = process.argv[2] ?? '';
const plan = {
  system: systems['raft-kv']!,
  nodes: ['n1', 'n2', 'n3'],
  options: {},
  bugs: [],
  seed: 1,
  clientProcesses: 0,
  runDirectory: join(directory, 'run'),
  storeDirectory: join(directory, 'store'),
};
const { cluster } = await dockerEnvironment(() => undefined).start(plan, new AbortController().signal);
await cluster.partitioning?.cut([{ from: 'n1', to: 'n2' }]);
console.log('ready');
