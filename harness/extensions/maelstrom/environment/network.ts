import { startOrStop } from '../../../environments/cluster/start-or-stop.ts';
import type { StdioNetwork } from '../../../environments/cluster/stdio.ts';
import { MaelstromCluster } from './cluster.ts';
import { localHost } from './local-host.ts';

export const network: StdioNetwork = {
  start: (plan, createHost, signal) => startOrStop(new MaelstromCluster(plan, createHost), signal),
  startLocally: (plan, time, signal) => network.start(plan, (events) => localHost(plan, time, events), signal),
};
