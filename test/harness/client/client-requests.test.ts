import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { DirectPerformer } from '../../../harness/client/performer.ts';
import { TimeLimit } from '../../../harness/client/time-limit.ts';
import { failedReply, type Reply, type Transport } from '../../../harness/client/transport.ts';
import type { HttpRequest } from '../../../system-under-test/contract/http.ts';
import type { OperationContext, Perform } from '../../../system-under-test/contract/operation.ts';
import { VirtualTime } from '../../support/virtual-time.ts';

const replies = {
  answered: { kind: 'response', status: 200, body: null },
  refused: failedReply('refused', 'ECONNREFUSED'),
  lost: failedReply('reset', 'ECONNRESET'),
} as const satisfies Record<string, Reply>;
type Fate = keyof typeof replies;

const never = new Promise<never>(() => undefined);
const timeoutMs = 1000;

/** A client of a system with one operation. `send` determines the reply for each request path. */
function clientOf(act: Perform, send: (path: string) => Reply | Promise<Reply>) {
  const time = new VirtualTime();
  const sent: string[] = [];
  const transport: Transport = {
    async send(_node, { path }) {
      sent.push(path);
      return send(path);
    },
    close: async () => undefined,
  };
  const performer = new DirectPerformer({
    system: { operations: { act } },
    nodes: ['n1', 'n2'],
    transport,
    time,
    limit: new TimeLimit(time),
    pause: async () => undefined,
  });
  const perform = () => performer.perform({ node: 'n1', operation: { f: 'act' }, timeoutMs });
  return { time, sent, perform };
}

const requestTo = (path: string, harmless = false): HttpRequest => ({ method: 'POST', path, harmless });

describe('an operation of several requests', () => {
  test('fails definitely only if no mutating request can have arrived', async () => {
    const step = fc.record({
      harmless: fc.boolean(),
      fate: fc.constantFrom(...(Object.keys(replies) as Fate[])),
    });
    await fc.assert(
      fc.asyncProperty(fc.array(step, { minLength: 1, maxLength: 5 }), async (steps) => {
        const act: Perform = async (_, { http }) => {
          for (const [at, { harmless }] of steps.entries()) await http(requestTo(`/${at}`, harmless));
          return {};
        };
        const { time, perform } = clientOf(act, (path) => replies[steps[Number(path.slice(1))]!.fate]);
        const sent = steps.slice(0, steps.findIndex(({ fate }) => fate !== 'answered') + 1 || undefined);
        const isWhole = sent.every(({ fate }) => fate === 'answered');
        const mayHaveChanged = sent.some(({ harmless, fate }) => !harmless && fate !== 'refused');
        expect((await time.run(perform())).kind).toBe(isWhole ? 'ok' : mayHaveChanged ? 'info' : 'fail');
      }),
    );
  });

  test('is indeterminate if one request is refused while another is in flight', async () => {
    const act: Perform = async (_, { http }) => {
      await Promise.all([http(requestTo('/slow'), 'n1'), http(requestTo('/refused'), 'n2')]);
      return {};
    };
    const { time, perform } = clientOf(act, (path) => (path === '/slow' ? never : replies.refused));
    expect(await time.run(perform())).toEqual({ kind: 'info', error: 'refused' });
  });

  test('sends no more requests once its outcome is known', async () => {
    const gate = Promise.withResolvers<void>();
    let late: Promise<unknown> | undefined;
    const act: Perform = async (_, { http }) => {
      late = gate.promise.then(() => http(requestTo('/late')));
      await http(requestTo('/refused'));
      return {};
    };
    const { time, sent, perform } = clientOf(act, () => replies.refused);
    expect((await time.run(perform())).kind).toBe('fail');
    gate.resolve();
    await expect(late).rejects.toMatchObject({ notSent: true });
    expect(sent).toEqual(['/refused']);
  });
});

describe('an operation that hangs', () => {
  test('is indeterminate after its timeout, and its signal is aborted', async () => {
    let context: OperationContext | undefined;
    const act: Perform = (_, given) => {
      context = given;
      return never;
    };
    const { time, perform } = clientOf(act, () => replies.answered);
    expect(await time.run(perform())).toEqual({ kind: 'info', error: 'timeout' });
    expect(time.nowNs() / 1e6).toBeGreaterThanOrEqual(timeoutMs);
    expect(context!.signal.aborted).toBe(true);
  });

  test('does not affect the timeout of the next one, even if it settles late', async () => {
    const time = new VirtualTime();
    const limit = new TimeLimit(time);
    const first = Promise.withResolvers<string>();
    await expect(time.run(limit.within(100, first.promise))).rejects.toThrow('timeout');
    const second = limit.within(100, never);
    first.resolve('late');
    await expect(time.run(second)).rejects.toThrow('timeout');
  });

  test('times out on schedule, even if the previous operation had a longer timeout', async () => {
    const time = new VirtualTime();
    const limit = new TimeLimit(time);
    await time.run(limit.within(10_000, Promise.resolve()));
    await expect(time.run(limit.within(100, never))).rejects.toThrow('timeout');
    expect(time.nowNs() / 1e6).toBe(100);
  });
});
