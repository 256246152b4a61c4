import { fieldsIn, type Json } from '../../system-under-test/contract/json.ts';
import type { System } from '../../system-under-test/contract/system.ts';
import { noConnection } from '../../system-under-test/define/client-slot.ts';
import type { RunningCluster } from '../cluster/environment.ts';
import { untilReady } from '../run/readiness.ts';
import type { Time } from '../support/time.ts';
import { applicationExperiments } from './applications.ts';
import { feedExperiments } from './feeds.ts';
import { offersOperation } from './own-operations.ts';
import { queueAndLogExperiments } from './queues-and-logs.ts';
import { transactionExperiments } from './transactions.ts';
import {
  type Expected,
  type Experiment,
  operationNamed,
  outcomeLabels,
  type Step,
  SystemFileError,
  type Trial,
} from './trial.ts';

const numbers: readonly Json[] = [7, 2 ** 53 - 1];
/** Many systems store only numbers and reject these values. */
const others: readonly Json[] = ['7', 'žluťoučký 🐎', 'x'.repeat(20_000), { n: 1, by: 'p0' }];

const tokenIn = ({ result }: Expected): number => result as number;
const isGranted = ({ result }: Expected): boolean => typeof result === 'number';

export const experiments: readonly Experiment[] = [
  {
    needs: ['read'],
    shows: 'an unwritten key reads as null',
    perform: async (trial) => {
      await trial.expect(
        ['read', trial.key('nobody')],
        { value: null },
        'this key was never written, so it must be null',
      );
    },
  },
  {
    needs: ['read', 'write'],
    shows: 'a written value of any type can be read by another client on another node',
    async perform(trial) {
      for (const value of [...numbers, ...others]) {
        const write: Step = ['write', trial.key('x'), value];
        if (others.includes(value) && (await trial.isRefused(write))) continue;
        await trial.expect(write, {}, 'a write returns nothing');
        if (value === '7' && (await trial.reads(trial.key('x'))) === 7)
          return 'the string "7" was read as the number 7, so use this system only for numbers, as the workload register does';
        const why = `another client has just written ${JSON.stringify(value).slice(0, 60)}`;
        await trial.expectElsewhere(['read', trial.key('x')], { value }, why);
      }
      return undefined;
    },
  },
  {
    needs: ['read', 'cas'],
    shows: 'a compare-and-set succeeds if the value matches, and returns false otherwise',
    async perform(trial) {
      const swap = (from: Json, to: Json, result: boolean, why: string) =>
        trial.expect(['cas', trial.key('swapped'), [from, to]], { result }, why);
      await swap(null, 1, true, 'this key was never written, so the swap from null must return true');
      await swap(null, 5, false, 'the key holds 1 and not null, so the swap must return false');
      await swap(1, 2, true, 'the key holds 1, so the swap must return true');
      await swap(1, 3, false, 'the key holds 2 and not 1, so the swap must return false');
      await trial.expect(['read', trial.key('swapped')], { value: 2 }, 'the last successful swap set it to 2');
    },
  },
  {
    needs: ['read', 'cas'],
    shows: 'no two of ten concurrent swaps replace the same value',
    async perform(trial) {
      const key = trial.key('contended');
      await trial.expect(['cas', key, [null, 0]], { result: true }, 'this key was never written');
      let done = 0;
      for (let round = 0; round < 5; round++) {
        const { value } = await trial.expect(['read', key], () => true, 'a read returns the value');
        const swaps = Array.from(
          { length: 10 },
          (_, client): Step => ['cas', key, [value as Json, 10 * round + client + 1]],
        );
        const results = await trial.performConcurrently(swaps);
        const won = results.filter(({ outcome }) => outcome.kind === 'ok' && outcome.result === true);
        if (won.length > 1)
          throw new SystemFileError(
            won[1]!.origin.rule,
            `${won.length} concurrent clients each swapped ${value} for another value`,
          );
        done += won.length;
      }
      if (done === 0)
        throw new SystemFileError(trial.placeOf('cas'), 'none of ten concurrent swaps succeeded in any round');
    },
  },
  {
    needs: ['read', 'write', 'delete'],
    shows: 'a deleted key reads as null, and other keys remain',
    async perform(trial) {
      // One name is a prefix of the other, to catch the delete of a range.
      const deleted = trial.key('deleted');
      const kept = `${deleted}0`;
      for (const key of [deleted, kept]) {
        await trial.expect(['write', key, 1], {}, 'a write returns nothing');
        await trial.expectElsewhere(['read', key], { value: 1 }, 'another client has just written 1');
      }
      await trial.expect(['delete', deleted], { result: true }, 'the key exists, so the delete must return true');
      await trial.expectElsewhere(['read', deleted], { value: null }, 'another client has just deleted this key');
      await trial.expectElsewhere(['read', kept], { value: 1 }, 'only another key was deleted');
    },
  },
  {
    needs: ['set-add', 'set-read'],
    shows: 'a set contains the added elements',
    async perform(trial) {
      await trial.expect(['set-read', trial.key('set')], { value: [] }, 'nothing was added, so it must be []');
      for (const element of [1, 2]) {
        await trial.expect(['set-add', trial.key('set'), element], {}, 'an add returns nothing');
        const holds = ({ value }: Expected): boolean =>
          Array.isArray(value) && value.length === element && value.includes(element);
        const why = `the whole numbers from 1 to ${element} were added`;
        await trial.expectElsewhere(['set-read', trial.key('set')], holds, why);
      }
    },
  },
  {
    needs: ['counter-add', 'counter-read'],
    shows: 'a counter adds up',
    async perform(trial) {
      await trial.expect(['counter-read', trial.key('counter')], { value: 0 }, 'nothing was added, so it must be 0');
      await trial.expect(['counter-add', trial.key('counter'), 5], { result: 5 }, 'the total is 0 + 5');
      await trial.expect(['counter-add', trial.key('counter'), -2], { result: 3 }, 'the total is 5 - 2');
      await trial.expectElsewhere(['counter-read', trial.key('counter')], { value: 3 }, 'the total is 3');
    },
  },
  {
    needs: ['txn'],
    shows: 'a transaction reads null for an unwritten key',
    async perform(trial) {
      const steps: Json = [['r', trial.key('nothing'), null]];
      await trial.expect(['txn', trial.key('t'), steps], { value: steps }, 'this key was never written');
    },
  },
  ...transactionExperiments,
  ...queueAndLogExperiments,
  ...applicationExperiments,
  ...feedExperiments,
  {
    needs: ['acquire', 'release'],
    shows: 'a lock has one holder, and its tokens increase',
    async perform(trial) {
      const lock = trial.key('lock');
      const acquire = (owner: string, expected: Parameters<Trial['expect']>[1], why: string) =>
        trial.expect(['acquire', lock, { owner, ttlMs: 10_000 }], expected, why);
      const first = tokenIn(await acquire('p1', isGranted, 'the lock is free, so there must be a token'));
      await acquire('p2', { result: false }, 'p1 holds the lock, so it must be refused: {"held": true}');
      const mine = { owner: 'p1', token: first };
      await trial.expect(['release', lock, mine], { result: true }, 'p1 holds the lock, so it must be true');
      await trial.expect(['release', lock, mine], { result: false }, 'p1 has released it already, so it must be false');
      const second = tokenIn(await acquire('p2', isGranted, 'the lock is free again, so there must be a token'));
      if (second <= first) await acquire('p2', () => false, `the token ${second} is not greater than ${first}`);
      await trial.expect(['release', lock, { owner: 'p2', token: second }], { result: true }, 'p2 holds the lock');
    },
  },
  {
    needs: ['acquire', 'release', 'renew'],
    shows: 'only its holder can renew a lease',
    async perform(trial) {
      const lock = trial.key('lease');
      const granted = await trial.expect(['acquire', lock, { owner: 'p1', ttlMs: 10_000 }], isGranted, 'it is free');
      const mine = { owner: 'p1', token: tokenIn(granted) };
      await trial.expect(['renew', lock, mine], { result: true }, 'p1 holds the lock, so it must be true');
      await trial.expect(['release', lock, mine], { result: true }, 'p1 holds the lock');
      await trial.expect(['renew', lock, mine], { result: false }, 'p1 has released it, so it must be false');
    },
  },
  {
    needs: ['acquire', 'release', 'fenced-read', 'fenced-write'],
    shows: 'a resource rejects the token of an earlier grant',
    async perform(trial) {
      const lock = trial.key('fenced');
      const resource = `resource-${lock}`;
      const grant = async (owner: string) =>
        tokenIn(await trial.expect(['acquire', lock, { owner, ttlMs: 10_000 }], isGranted, 'it is free'));
      const token = await grant('p1');
      const value = { n: 1, by: 'p1' };
      const read = (given: Json | undefined, result: boolean, under: number, why: string) =>
        trial.expect(
          ['fenced-read', resource, { token: under }],
          { value: { token: under, ...(given === undefined ? {} : { value: given }) }, result },
          why,
        );
      await read(null, true, token, 'the resource was never written, so its value is null');
      await trial.expect(['fenced-write', resource, { token, value }], { result: true }, 'the token is current');
      await read(value, true, token, 'the same client has just written it');
      await trial.expect(['release', lock, { owner: 'p1', token }], { result: true }, 'p1 holds the lock');
      const later = await grant('p2');
      await read(value, true, later, 'p1 has written it');
      await trial.expect(
        ['fenced-write', resource, { token, value }],
        { result: false },
        'p2 holds the lock now, so the token of p1 must be refused',
      );
    },
  },
  {
    needs: ['lease-acquire', 'lease-renew', 'lease-release'],
    shows: 'a lock without fencing tokens has one holder and reports how long it is valid',
    async perform(trial) {
      const lock = trial.key('leased');
      const ttlMs = 10_000;
      const inTime = ({ value }: Expected): boolean => {
        const { validMs } = fieldsIn(value);
        return typeof validMs === 'number' && validMs > 0 && validMs <= ttlMs;
      };
      const acquire: Step = ['lease-acquire', lock, { owner: 'p1', ttlMs }];
      const why = `it is free, so there must be a token, and a validMs of at most ${ttlMs}`;
      const { result: token } = await trial.expect(acquire, (given) => given.result !== false && inTime(given), why);
      const mine = { owner: 'p1', token: token! };
      await trial.expect(['lease-renew', lock, { ...mine, ttlMs }], inTime, 'p1 holds the lock, so it must be valid');
      // A quorum client cannot always identify the holder, so any outcome but a grant is acceptable.
      const second = await trial.perform(['lease-acquire', lock, { owner: 'p2', ttlMs }]);
      if (second.outcome.kind === 'ok' && second.outcome.result !== false)
        throw new SystemFileError(second.origin.rule, 'p2 acquired a lock that p1 holds');
      await trial.expect(['lease-release', lock, mine], { result: true }, 'p1 holds the lock, so it must be true');
      await trial.expect(['lease-release', lock, mine], { result: false }, 'p1 has released it, so it must be false');
      await trial.expect(['lease-renew', lock, { ...mine, ttlMs }], { result: false }, 'p1 has released it');
    },
  },
  {
    needs: ['lease-read', 'lease-write'],
    shows: 'a resource without fencing tokens returns the written value',
    async perform(trial) {
      const resource = `resource-${trial.key('unfenced')}`;
      const value = { n: 1, by: 'p1' };
      await trial.expect(['lease-read', resource], { value: null }, 'the resource was never written');
      await trial.expect(['lease-write', resource, value], {}, 'a write returns nothing');
      await trial.expectElsewhere(['lease-read', resource], { value }, 'another client has just written it');
    },
  },
];

/** One call of each mutating operation. */
const changes: readonly (readonly [name: string, value: Json])[] = [
  ['write', 1],
  ['cas', [null, 1]],
  ['delete', null],
  ['set-add', 1],
  ['counter-add', 1],
  ['txn', [['w', 'x', 1]]],
  ['list-txn', [['append', 'x', 1]]],
  ['counter-txn', [['add', 'x', 1]]],
  ['fenced-write', { token: 1, value: 1 }],
  ['lease-write', 1],
  ['idempotent-request', 1],
  ['job-submit', null],
  ['feed-put', 1],
];

/** Replaces the last response of each operation with HTTP 504. A gateway timeout leaves the outcome indeterminate. */
export async function timeoutsAreUnknown(trial: Trial, system: System): Promise<void> {
  for (const [name, value] of changes.filter(([name]) => offersOperation(system, name))) {
    const operation = { ...operationNamed(name), value };
    const requests = await trial.performWithResponses(
      { ...operation, key: trial.key(`counted-${name}`) },
      () => undefined,
    );
    if (requests.count === 0) continue; // not an HTTP operation
    const { outcome } = await trial.performWithResponses({ ...operation, key: trial.key(`late-${name}`) }, (at) =>
      at === requests.count ? { status: 504, body: { message: 'timeout' } } : undefined,
    );
    if (outcome.kind !== 'info')
      throw new SystemFileError(
        outcome.origin?.rule ?? trial.placeOf(name),
        `HTTP 504 to a ${name} counts as ${outcomeLabels[outcome.kind]}, but a request that timed out may have happened`,
      );
  }
}

/** Longer than servers wait for a majority before they give up. */
const giveUpMs = 12_000;

/** Writes to one node while the others are paused. A timeout there must not be classified as a definite failure. */
export async function lostMajorityIsUnknown(trial: Trial, { cluster }: RunningCluster): Promise<string | undefined> {
  const target = (await cluster.leader()) ?? trial.nodes[0]!;
  const others = trial.nodes.filter((node) => node !== target);
  const each = (act: (node: string) => Promise<void>) => Promise.all(others.map(act));
  await each((node) => cluster.processes!.pause(node));
  const results = await trial
    .perform(['write', trial.key('alone'), 1], target, giveUpMs)
    .finally(() => each((node) => cluster.processes!.resume(node)));
  const { outcome, origin } = results;
  if (outcome.kind !== 'fail') return undefined;
  if (origin.status === 0 || !/time|deadline/i.test(outcome.error))
    return `not tested, because ${target} rejected the write without a timeout: ${outcome.error}`;
  const what = `a write that did not reach a majority counts as failed, but it may still take effect: ${outcome.error}`;
  throw new SystemFileError(origin.rule, what);
}

/** A refused connection is a definite failure. A missing response is indeterminate. */
export async function deadAndPausedNodes(
  trial: Trial,
  running: RunningCluster,
  { health }: System,
  time: Time,
): Promise<void> {
  const { nodes } = trial;
  const node = nodes.at(-1)!;
  const { kill, start, pause, resume } = running.cluster.processes!;
  const write: Step = ['write', trial.key('dead'), 1];
  await kill(node);
  const dead = await trial.perform(write, node).finally(() => start(node));
  if (dead.outcome.kind !== 'fail')
    throw new SystemFileError(
      dead.origin.path,
      `a write to a dead node must fail, but its outcome is ${outcomeLabels[dead.outcome.kind]}`,
    );
  // Wait for the restart: a node that is not listening yet refuses connections, paused or not.
  await untilReady({ running, health, nodes, time, limitMs: 10_000, signal: new AbortController().signal });
  await pause(node);
  const paused = await trial.perform(write, node, 1000).finally(() => resume(node));
  const { kind } = paused.outcome;
  // If the protocol starts with a handshake, the client never gets a connection.
  const isUnconnected = kind === 'fail' && paused.outcome.error.startsWith(noConnection);
  if (kind !== 'info' && !isUnconnected)
    throw new SystemFileError(
      paused.origin.rule,
      `a write to a paused node must be unknown, but its outcome is ${outcomeLabels[kind]}`,
    );
}
