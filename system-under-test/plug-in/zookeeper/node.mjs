// One ZooKeeper server with its gateway.
import { existsSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { launch, self, serve, start, superviseServer } from '../gateway/gateway.mjs';
import { keepSession } from './session.mjs';

/**
 * @typedef {import('../gateway/gateway.mjs').Json} Json
 * @typedef {import('./session.mjs').Session} Session
 */

startServer();
// A server handles a session's requests in order, so a hanging write would block the reads that reveal stale values.
const reader = keepSession();
const writer = keepSession();

serve({
  async status() {
    const socket = connect(launch.peerPort, '127.0.0.1').setTimeout(1000, () => socket.destroy());
    socket.write('srvr');
    const [, mode] = /Mode: (\w+)/.exec(await text(socket)) ?? [];
    if (mode === undefined) throw new Error('the server is not serving');
    for (const refusesUnlessConnected of [reader, writer]) refusesUnlessConnected();
    return { leads: mode !== 'follower' };
  },
  read: async ({ key }) => (await readNode(await caughtUp(reader()), key)).value,
  async write({ key, value }) {
    const session = writer();
    const replace = () => session.request('setData', pathOf(key), bytesOf(value), -1);
    const isDone = (await succeeds(replace(), 'NO_NODE')) || (await creates(session, key, value));
    if (!isDone) await replace();
    return null;
  },
  async cas({ key, from, to }) {
    const session = await caughtUp(writer());
    const { value, version } = await readNode(session, key);
    if (value !== from) return false;
    if (version === undefined) return creates(session, key, to);
    return succeeds(session.request('setData', pathOf(key), bytesOf(to), version), 'BAD_VERSION');
  },
  async append({ key, value }) {
    const session = writer();
    const path = `${pathOf(key)}/${nameOf(JSON.stringify(value))}`;
    if (await succeeds(session.request('create', path), 'NO_NODE')) return null;
    await creates(session, key, null);
    await session.request('create', path);
    return null;
  },
  async elements({ key }) {
    const session = await caughtUp(reader());
    const [names] = await session.request('getChildren', pathOf(key)).catch(instead('NO_NODE', [[]]));
    return /** @type {string[]} */ (names).map((name) => JSON.parse(Buffer.from(name, 'hex').toString()));
  },
});

/** @param {string} name */
const nameOf = (name) => Buffer.from(name).toString('hex');
/** @param {string} key */
const pathOf = (key) => `/${nameOf(key)}`;
/** @param {Json} value */
const bytesOf = (value) => Buffer.from(JSON.stringify(value));

/** @type {<T>(expected: string, result: T) => (error: Error) => T} */
const instead = (expected, result) => (error) => {
  if (error.message === expected) return result;
  throw error;
};

/** @type {(pending: Promise<unknown>, refusal: string) => Promise<boolean>} */
const succeeds = (pending, refusal) => pending.then(() => true, instead(refusal, false));

/** @type {(session: Session, key: string, value: Json) => Promise<boolean>} */
const creates = ({ request }, key, value) => succeeds(request('create', pathOf(key), bytesOf(value)), 'NODE_EXISTS');

/** @type {(session: Session, key: string) => Promise<{ value: Json, version?: number }>} */
const readNode = ({ request }, key) =>
  request('getData', pathOf(key)).then(
    ([data, stat]) => ({ value: JSON.parse(String(data)), version: /** @type {{ version: number }} */ (stat).version }),
    instead('NO_NODE', { value: null }),
  );

/**
 * A session sees every write that preceded its own last request.
 *
 * @param {Session} session
 */
async function caughtUp(session) {
  if (launch.options.reads === 'after-write') await session.request('setData', '/', bytesOf(null), -1);
  if (launch.options.reads === 'after-sync') await session.sync();
  return session;
}

function startServer() {
  const { directory, nodes, host, peerPort, options } = launch;
  const jar = process.env.ZOOKEEPER_CLASSPATH ?? '/usr/share/java/zookeeper.jar';
  if (process.env.ZOOKEEPER_CLASSPATH === undefined && !existsSync(jar)) {
    console.error(`Error: ${jar} not found: set ZOOKEEPER_CLASSPATH, or on Debian: sudo apt-get install zookeeper`);
    process.exit(1);
  }
  const settings = [
    ...['tickTime=500', 'initLimit=20', 'syncLimit=2', `dataDir=${directory}`, `forceSync=${options['force-sync']}`],
    ...[`clientPortAddress=${host}`, `clientPort=${peerPort}`, 'maxClientCnxns=0'],
    ...['admin.enableServer=false', '4lw.commands.whitelist=srvr,ruok'],
    ...nodes.map(
      ({ addresses: { quorum, election = '' } }, at) => `server.${at + 1}=${quorum}:${election.split(':')[1]}`,
    ),
  ];
  writeFileSync(join(directory, 'myid'), `${nodes.indexOf(self) + 1}\n`);
  writeFileSync(join(directory, 'zoo.cfg'), settings.join('\n'));
  const java = ['java', '-Xmx256m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', '-XX:-UsePerfData'];
  // By default, a partitioned node waits up to a minute before it retries leader election.
  const properties = ['-Dzookeeper.fastleader.maxNotificationInterval=1000', '-Dzookeeper.jmx.log4j.disable=true'];
  const logger = ['-Dorg.slf4j.simpleLogger.showDateTime=true', '-cp', `${jar}:/usr/share/java/slf4j-simple.jar`];
  const main = ['org.apache.zookeeper.server.quorum.QuorumPeerMain', join(directory, 'zoo.cfg')];
  superviseServer(start([...java, ...properties, ...logger, ...main], 'zookeeper'));
}
