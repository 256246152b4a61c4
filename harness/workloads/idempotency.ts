import { idempotency } from '../../checkers/properties/applications/idempotency.ts';
import { fieldsIn, type Json } from '../../system-under-test/contract/json.ts';
import { integer } from '../support/random.ts';
import { finalReads } from './final-reads.ts';
import { conversations, type Round } from './generator/conversations.ts';
import type { ClientOperation, Completed } from './generator/generator.ts';
import { overlapping } from './situations/overlaps.ts';
import type { Workload } from './workload.ts';

const keysPerSecond = 30;
const maxRetries = 8;
const retryMs = 100;

export const idempotencyWorkload: Workload = {
  name: 'idempotency',
  summary: 'repeat requests with the same idempotency key; each key takes effect once and always gets the same reply',
  operations: ['idempotent-request', 'idempotent-effects'],
  traits: { idempotentOperation: 'idempotent-request' },
  situations: [overlapping('concurrent requests with one key', ['idempotent-request'])],
  clients: 'in-process',
  roaming: true,
  sessions: false,
  attempts: 1,
  timeoutMs: 1500,
  load: (series = '') =>
    conversations({
      perSecond: keysPerSecond,
      maxActive: 20,
      start(number, random) {
        const request = { f: 'idempotent-request', key: `k${series}${number}`, value: integer(random, 1, 100) };
        const copies = random() < 0.6 ? 1 : integer(random, 2, 4);
        return { operations: Array.from({ length: copies }, () => ({ ...request })), next: after(request, maxRetries) };
      },
    }),
  final: (nodes, keys) => finalReads(nodes, keys, (key) => ({ f: 'idempotent-effects', key })),
  checkers: () => [idempotency()],
};

const hasReply = ({ type, result }: Completed): boolean =>
  type === 'ok' && fieldsIn(result as Json | undefined).reply !== undefined;

/** Retries until there is a reply, repeats the request once more, and then reads the effects. */
const after =
  (request: ClientOperation, retries: number) =>
  (completed: readonly Completed[]): Round => {
    const operations = [{ ...request }];
    if (completed.some(hasReply)) return { operations, next: () => reading(request, maxRetries) };
    return retries === 0 ? reading(request, 0) : { operations, afterMs: retryMs, next: after(request, retries - 1) };
  };

const reading = (request: ClientOperation, retries: number, afterMs = 0): Round => ({
  operations: [{ f: 'idempotent-effects', key: request.key! }],
  afterMs,
  next: ([read]) => (read!.type === 'ok' || retries === 0 ? undefined : reading(request, retries - 1, retryMs)),
});
