import { fieldsIn, type Json } from '../../../system-under-test/contract/json.ts';
import { offersOperation } from '../../../system-under-test/contract/system.ts';
import { type Expected, type Experiment, type Step, SystemFileError, type Trial } from './experiment.ts';
import { sampleLeaseMs } from './sample-operations.ts';

/** A token beyond 2^53 is a string. */
const tokenIn = ({ result }: Expected): number | string => result as number | string;
const exactly = (token: number | string): number | bigint => (typeof token === 'string' ? BigInt(token) : token);
const isGranted = ({ result }: Expected): boolean => typeof result === 'number' || typeof result === 'string';
const released = ({ system }: Trial): Expected => ({ result: system.leases?.quietRelease ? null : true });

async function releaseAgain(trial: Trial, step: Step, why: string): Promise<void> {
  const advice = "if the service does not report that, declare 'leases.quietRelease'";
  await trial.expect(step, ({ result }) => result !== true, `${why}; ${advice}`);
}

export const lockExperiments: readonly Experiment[] = [
  {
    needs: ['acquire', 'release'],
    shows: 'a lock has one holder, and its tokens increase',
    async perform(trial) {
      const lock = trial.key('lock');
      const acquire = (owner: string, expected: Parameters<Trial['expect']>[1], why: string) =>
        trial.expect(['acquire', lock, { owner, ttlMs: sampleLeaseMs(trial.system) }], expected, why);
      const first = tokenIn(await acquire('p1', isGranted, 'the lock is free, so there must be a token'));
      await acquire('p2', { result: false }, 'p1 holds the lock, so it must be refused: {"held": true}');
      const mine = { owner: 'p1', token: first };
      await trial.expect(['release', lock, mine], released(trial), 'p1 holds the lock, so it must be true');
      await releaseAgain(trial, ['release', lock, mine], 'p1 has released it already, so it must be false');
      const second = tokenIn(await acquire('p2', isGranted, 'the lock is free again, so there must be a token'));
      if (exactly(second) <= exactly(first))
        await acquire('p2', () => false, `the token ${second} is not greater than ${first}`);
      await trial.expect(['release', lock, { owner: 'p2', token: second }], released(trial), 'p2 holds the lock');
    },
  },
  {
    needs: ['acquire', 'release', 'renew'],
    shows: 'only its holder can renew a lease',
    async perform(trial) {
      const lock = trial.key('lease');
      const granted = await trial.expect(
        ['acquire', lock, { owner: 'p1', ttlMs: sampleLeaseMs(trial.system) }],
        isGranted,
        'it is free',
      );
      const mine = { owner: 'p1', token: tokenIn(granted) };
      await trial.expect(['renew', lock, mine], { result: true }, 'p1 holds the lock, so it must be true');
      await trial.expect(['release', lock, mine], released(trial), 'p1 holds the lock');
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
        tokenIn(
          await trial.expect(['acquire', lock, { owner, ttlMs: sampleLeaseMs(trial.system) }], isGranted, 'it is free'),
        );
      const token = await grant('p1');
      const value = { n: 1, by: 'p1' };
      const read = (given: Json | undefined, result: boolean, under: number | string, why: string) =>
        trial.expect(
          ['fenced-read', resource, { token: under }],
          { value: { token: under, ...(given === undefined ? {} : { value: given }) }, result },
          why,
        );
      await read(null, true, token, 'the resource was never written, so its value is null');
      await trial.expect(['fenced-write', resource, { token, value }], { result: true }, 'the token is current');
      await read(value, true, token, 'the same client has just written it');
      await trial.expect(['release', lock, { owner: 'p1', token }], released(trial), 'p1 holds the lock');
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
    needs: ['lease-acquire', 'lease-release'],
    shows: 'a lock without fencing tokens has one holder and reports how long it is valid',
    async perform(trial) {
      const lock = trial.key('leased');
      const ttlMs = sampleLeaseMs(trial.system);
      const renews = offersOperation(trial.system, 'lease-renew');
      const inTime = ({ value }: Expected): boolean => {
        const { validMs } = fieldsIn(value);
        return typeof validMs === 'number' && validMs > 0 && validMs <= ttlMs;
      };
      const acquire: Step = ['lease-acquire', lock, { owner: 'p1', ttlMs }];
      const why = `it is free, so there must be a token, and a validMs of at most ${ttlMs}`;
      const { result: token } = await trial.expect(acquire, (given) => given.result !== false && inTime(given), why);
      const mine = { owner: 'p1', token: token! };
      if (renews)
        await trial.expect(['lease-renew', lock, { ...mine, ttlMs }], inTime, 'p1 holds the lock, so it must be valid');
      // A quorum client cannot always identify the holder, so any outcome but a grant is acceptable.
      const second = await trial.perform(['lease-acquire', lock, { owner: 'p2', ttlMs }]);
      if (second.outcome.kind === 'ok' && second.outcome.result !== false)
        throw new SystemFileError(second.origin.rule, 'p2 acquired a lock that p1 holds');
      await trial.expect(['lease-release', lock, mine], released(trial), 'p1 holds the lock, so it must be true');
      await releaseAgain(trial, ['lease-release', lock, mine], 'p1 has released it, so it must be false');
      if (renews)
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
