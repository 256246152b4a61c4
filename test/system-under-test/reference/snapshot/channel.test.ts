import fc from 'fast-check';
import { expect, test } from 'vitest';
import { bugs } from '../../../../system-under-test/reference/snapshot/bugs.ts';
import { type Frame, Inbox, Outbox } from '../../../../system-under-test/reference/snapshot/channel.ts';
import { rules } from '../../../../system-under-test/reference/snapshot/rules.ts';

const message = (snapshot: string) => ({ kind: 'abort', snapshot }) as const;

/** What a faulty network does to each frame: drop, delay or duplicate it. */
const fates = fc.array(fc.record({ copies: fc.nat(2), delay: fc.nat(5) }), { minLength: 60, maxLength: 60 });

test('a channel delivers every message once and in order, whatever the network does', () => {
  fc.assert(
    fc.property(fates, (fate) => {
      const outbox = new Outbox();
      const inbox = new Inbox(rules);
      const taken: string[] = [];
      let flying: { readonly frame: Frame; readonly at: number }[] = [];
      let sent = 0;
      const send = (frame: Frame, now: number): void => {
        const { copies, delay } = fate[sent++ % fate.length]!;
        for (let copy = 0; copy < copies; copy++) flying.push({ frame, at: now + delay + copy });
      };
      for (let now = 0; now < 400 && (now < 10 || outbox.size > 0); now++) {
        if (now < 10) send(outbox.put(message(String(now))), now);
        outbox.durable = 10;
        for (const { frame } of flying.filter(({ at }) => at <= now)) {
          for (const due of inbox.arrive(frame)) taken.push((due.message as ReturnType<typeof message>).snapshot);
        }
        flying = flying.filter(({ at }) => at > now);
        if (now % 3 === 0) outbox.acknowledged(inbox.taken);
        if (now % 5 === 0) for (const frame of outbox.overdue()) send(frame, now);
      }
      expect(taken).toEqual(Array.from({ length: 10 }, (_, at) => String(at)));
    }),
    { numRuns: 200, seed: 1, examples: [] },
  );
});

test('no message is sent before it is on disk', () => {
  const outbox = new Outbox();
  outbox.put(message('a'));
  expect(outbox.overdue()).toEqual([]);
  expect(outbox.overdue()).toEqual([]);
  outbox.durable = 1;
  expect(outbox.overdue()).toHaveLength(1);
});

test('every rule has a planted bug', () => {
  expect(bugs.flatMap(({ wrong }) => Object.keys(wrong)).sort()).toEqual(Object.keys(rules).sort());
});
