import { canonical } from '../../../checkers/history/tables/values.ts';
import {
  defaultWatchWithinMs,
  type WatchEvent,
  type WatcherMessage,
} from '../../../system-under-test/contract/watch.ts';
import { type Expected, type Experiment, type Step, SystemFileError, type Trial } from './experiment.ts';

const pollMs = 20;
/** For a system that does not report when a subscription is established. */
const connectMs = 500;

/** A change that a watcher must get. The position is unknown if the write does not report it. */
type Change = Omit<WatchEvent, 'position'> & { readonly position?: number };

export const feedExperiments: readonly Experiment[] = [
  {
    needs: ['feed-put', 'feed-watch'],
    shows: 'a watcher gets the changes of its prefix, with the positions of their writes',
    async perform(trial) {
      const prefix = `${trial.key('feed')}/`;
      const a = `${prefix}a`;
      const b = `${prefix}b`;
      const offers = (name: string): boolean => Object.hasOwn(trial.system.operations, name);
      const write = async (...step: Step): Promise<{ readonly position?: number }> => {
        const isDone = ({ result }: Expected): boolean => result !== false;
        const { result } = await trial.expect(step, isDone, 'the key exists, so this must be a position');
        return typeof result === 'number' ? { position: result } : {};
      };
      const { position } = await watching(trial, prefix, null, async (expect) => {
        await write('feed-put', trial.key('unwatched'), 1);
        const [first] = await expect({ key: a, value: 2, ...(await write('feed-put', a, 2)) });
        if (offers('feed-delete')) await expect({ key: a, value: null, ...(await write('feed-delete', a)) });
        if (offers('feed-batch')) {
          const changes = [a, b].map((key, at) => ({ key, value: 3 + at }));
          const pairs = changes.map(({ key, value }) => [key, value]);
          const written = await write('feed-batch', prefix, pairs);
          await expect(...changes.map((change) => ({ ...change, ...written })));
        }
        const [last] = await expect({ key: a, value: 'five', ...(await write('feed-put', a, 'five')) });
        if (last!.position > first!.position) return last!;
        throw mistake(
          trial,
          `expected a later write to have a higher position than ${first!.position}, got ${last!.position}`,
        );
      });
      if (trial.system.guarantees?.watch?.resumable !== false) {
        const missed = { key: b, value: 6, ...(await write('feed-put', b, 6)) };
        await watching(trial, prefix, position, (expect) => expect(missed));
      }
      if (offers('feed-compact')) await trial.expect(['feed-compact', prefix, position], {}, 'it returns nothing');
    },
  },
];

const mistake = (trial: Trial, what: string): SystemFileError => new SystemFileError(trial.placeOf('feed-watch'), what);

/** `expect` waits for the next events, in any order, and returns them. */
async function watching<Result>(
  trial: Trial,
  prefix: string,
  after: number | null,
  work: (expect: (...changes: Change[]) => Promise<readonly WatchEvent[]>) => Promise<Result>,
): Promise<Result> {
  const { duplicates, withinMs = defaultWatchWithinMs } = trial.system.guarantees?.watch ?? {};
  const subject = `a watch of ${prefix}${after === null ? '' : ` after ${after}`}`;
  const node = await trial.server();
  const client = trial.client();
  const events: WatchEvent[] = [];
  const seen = new Set<string>();
  let isCreated = false;
  const until = async (isDone: () => boolean, limitMs: number): Promise<void> => {
    for (let waitedMs = 0; !isDone() && waitedMs < limitMs; waitedMs += pollMs) {
      await trial.sleep(pollMs);
      const outcome = await client.ask(['feed-watch', prefix, { watcher: 0 }], node);
      for (const message of (outcome.kind === 'ok' ? outcome.result : []) as readonly WatcherMessage[]) {
        if ('ended' in message) throw mistake(trial, `${subject} ended: ${message.ended}`);
        if ('cancelled' in message) throw mistake(trial, `${subject} was cancelled: ${message.cancelled}`);
        isCreated = true;
        for (const event of 'events' in message ? message.events : []) {
          if (!duplicates || !seen.has(canonical({ ...event }))) events.push(event);
          seen.add(canonical({ ...event }));
        }
      }
    }
  };
  try {
    await client.ask(['feed-subscribe', prefix, { watcher: 0, after }], node);
    await until(() => isCreated, connectMs);
    return await work(async (...changes) => {
      await until(() => events.length >= changes.length, withinMs);
      const got = events.splice(0, changes.length);
      if (
        changes.every((change) => got.some((event) => canonical({ ...event, ...change }) === canonical({ ...event })))
      )
        return got;
      const found = got.length === 0 ? `no event within ${withinMs} ms` : JSON.stringify(got);
      throw mistake(trial, `${subject} must deliver ${JSON.stringify(changes)}; got ${found}`);
    });
  } finally {
    await client.close();
  }
}
