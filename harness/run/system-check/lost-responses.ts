import type { Json } from '../../../system-under-test/contract/json.ts';
import type { System } from '../../../system-under-test/contract/system.ts';
import type { Address } from '../../client/http-transport.ts';
import type { RunningCluster } from '../../environments/cluster/environment.ts';
import { LinkProxy } from '../../environments/network/link-proxy.ts';
import { placeIn, SystemFileError, type Trial } from './experiment.ts';

/** A mutation that is performed once normally and once with its response dropped. */
interface Change {
  readonly name: string;
  readonly first: Json;
  readonly second: Json;
  /** The result of the second call. A retry returns something else, unless the server deduplicates it. */
  readonly result?: Json;
  readonly read: string;
  /** The expected final value. */
  readonly leaves: number;
}

/** Sorted by how clearly each reveals a retry. */
const changes: readonly Change[] = [
  { name: 'counter-add', first: 1, second: 1, result: 2, read: 'counter-read', leaves: 2 },
  { name: 'cas', first: [null, 1], second: [1, 2], result: true, read: 'read', leaves: 2 },
  { name: 'write', first: 1, second: 2, read: 'read', leaves: 2 },
];

const losses = {
  break: 'the connection broke before the response arrived',
  die: 'the server died before it responded',
  silence: 'no response arrived',
};
type Loss = keyof typeof losses;

const host = '127.0.0.1';

const retryAdvice =
  'the client retried it. Disable retries (docs/guide/npm-clients.md has the settings of some clients)';

/**
 * Drops the response to an operation in each possible way. Resolves to a note if the client retries requests, which
 * only some servers deduplicate.
 * @throws if an operation that took effect counts as failed, or took effect twice
 */
export async function checkLostResponses(
  trial: Trial,
  system: System,
  { cluster }: RunningCluster,
): Promise<string | undefined> {
  const offers = (name: string): boolean => Object.hasOwn(system.operations, name);
  const change = changes.find(({ name, read }) => offers(name) && offers(read));
  const addressOf = cluster.addressOf?.bind(cluster);
  if (change === undefined || addressOf === undefined) return undefined;
  const node = (await cluster.leader()) ?? (await trial.server());

  async function lose(loss: Loss): Promise<string | undefined> {
    const { name, first, second, result, read, leaves } = change!;
    const key = trial.key(`lost-${loss}`);
    const proxies = new Map<string, LinkProxy>();
    const addresses = new Map<string, Address>();
    for (const one of trial.nodes) {
      const proxy = await LinkProxy.open(host, () => 0);
      proxy.relayTo(() => addressOf!(one));
      proxies.set(one, proxy);
      addresses.set(one, { host, port: proxy.port });
    }
    const client = trial.clientBy((one) => addresses.get(one));
    try {
      await client.ask([name, key, first], node);
      for (const proxy of proxies.values()) proxy.loseNextReply(loss);
      const outcome = await client.ask([name, key, second], node);
      const total = await trial.reads(key, read, node);
      const wrong = (what: string) => new SystemFileError(placeIn(system, 'connect'), `${losses[loss]}, and ${what}`);
      if (outcome.kind === 'fail' && total === leaves)
        throw wrong(`the ${name} counts as failed, but took effect: ${outcome.error}`);
      if (name === 'counter-add' && Number(total) > leaves)
        throw wrong(`the ${name} took effect ${Number(total) - 1} times: ${retryAdvice}`);
      if (outcome.kind !== 'ok') return undefined;
      if (result === undefined)
        return `${losses[loss]}, and the ${name} succeeded: ${retryAdvice}, unless your server deduplicates requests`;
      if (outcome.result !== result)
        throw wrong(`the ${name} returned ${outcome.result}, but took effect: ${retryAdvice}`);
      return undefined;
    } finally {
      await client.close();
      await Promise.all([...proxies.values()].map((proxy) => proxy.close()));
    }
  }

  const remarks: (string | undefined)[] = [];
  for (const loss of Object.keys(losses) as Loss[]) remarks.push(await lose(loss));
  return remarks.find((remark) => remark !== undefined);
}
