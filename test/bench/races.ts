/**
 * The speed of `faultline race` on correct handlers, with and without skipping equivalent orders.
 *
 * `FAULTLINE_RACE_PEER` may name a module to compare with, on the same application. It exports `explorer`, see `Peer`.
 * `SUITE_ROWS` adds that many rows to the database, which is otherwise almost empty.
 */
import { resolve } from 'node:path';
import { race } from '../../harness/api/index.ts';
import { registerSystem } from '../../harness/config/in-use.ts';
import { createEnvironment } from '../../harness/environments/catalogue.ts';
import { freePorts } from '../../harness/environments/network/free-ports.ts';
import { clusterOf } from '../../harness/run/plan.ts';
import type { RaceVerdict } from '../../harness/store/race-record.ts';
import { definitionOf, groups, pair, post, systemOf } from '../harness/extensions/web-apps/race/suite/suite.ts';
import { temporaryStore } from '../support/command-line.ts';
import { print } from './print.ts';

type Send = () => Promise<number>;

interface Peer {
  /** Starts a proxy for the URL `database` on the port `listen`. */
  explorer(where: { listen: number; database: string }): Promise<{
    save(): Promise<void>;
    pair(name: string, first: Send, second: Send): Promise<void>;
    close(): Promise<void>;
  }>;
}

const paths = { checkout: 'ten', 'one-row': 'ten?hot=1', 'for-update': 'deposit?lock=for%20update', mutex: 'mutex' };
const group = groups.traps!;
const store = temporaryStore();
const rows: Record<string, string | number>[] = [];
const add = (name: string, search: string, executions: number, seconds: number) =>
  rows.push({
    race: name,
    search,
    executions,
    seconds: +seconds.toFixed(2),
    'executions/s': Math.round(executions / seconds),
  });

async function measurePeer({ explorer }: Peer): Promise<void> {
  const [listen] = await freePorts(1);
  let database!: URL;
  const start = ({ urls, port }: { urls: { db: string }; port: number }) => {
    database = Object.assign(new URL(urls.db), { port: listen });
    return { command: [process.execPath, 'sql.mjs'], environment: { PORT: String(port), DATABASE_URL: database.href } };
  };
  // As in a race, commits do not wait for the disk.
  const db = { service: 'postgres', config: { synchronous_commit: 'off' } };
  const roles = { ...definitionOf(group).roles, db, app: { dependsOn: ['db', 'migrate'], start } };
  const cluster = clusterOf({ system: registerSystem(systemOf(group, { roles })), environment: 'local', options: {} });
  const plan = {
    ...cluster,
    runDirectory: store.path,
    storeDirectory: store.path,
    bugs: [],
    seed: 0,
    clientProcesses: 0,
  };
  const running = await (await createEnvironment('local')).start(plan, new AbortController().signal);
  const transports = [running.transport(), running.transport()];
  try {
    database.port = String(running.cluster.addressOf!('db1')!.port);
    const peer = await explorer({ listen: listen!, database: database.href });
    await peer.save();
    for (const [name, path] of Object.entries(paths)) {
      let requests = 0;
      const [first, second] = ['alice', 'bob'].map((client, at) => async () => {
        requests++;
        const reply = await transports[at]!.send('app1', post(path, client), { timeoutMs: 10_000 });
        return reply.kind === 'response' ? reply.status : 0;
      });
      const startMs = performance.now();
      await peer.pair(name, first!, second!);
      add(name, 'peer', requests / 2, (performance.now() - startMs) / 1000);
    }
    await peer.close();
  } finally {
    await Promise.all([running.stop(), ...transports.map((transport) => transport.close())]);
  }
}

try {
  for (const [name, path] of Object.entries(paths))
    for (const allOrders of [false, true]) {
      const startMs = performance.now();
      const { races, explanation } = await race({
        system: systemOf(group, { races: { [name]: pair(path) } }),
        allOrders,
        store: store.path,
      });
      const { verdict, executions, seconds } = races[0] as RaceVerdict;
      if (verdict !== 'pass') throw new Error(explanation);
      add(name, allOrders ? 'all orders' : 'reduced', executions, seconds);
      rows.at(-1)!['with start and stop'] = +((performance.now() - startMs) / 1000).toFixed(1);
    }
  const peer = process.env.FAULTLINE_RACE_PEER;
  if (peer !== undefined) await measurePeer(await import(resolve(peer)));
} finally {
  store.remove();
}
print('two requests on one instance with PostgreSQL; checkout and one-row have ten statements each', rows);
