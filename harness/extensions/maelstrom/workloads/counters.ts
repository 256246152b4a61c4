import { z } from 'zod';
import { integer } from '../../../support/random.ts';
import { each } from '../../../workloads/generator/combinators.ts';
import { pnCounterWorkload } from '../../../workloads/pn-counter.ts';
import type { Workload } from '../../../workloads/workload.ts';
import type { MaelstromSettings } from '../settings.ts';
import { convergent } from './convergent.ts';
import { indefinite } from './fields.ts';
import { emptyReply, readOnly, replyWith } from './protocol.ts';

const readReply = replyWith({ value: z.int() });

/** Half of the operations add -5 to 4. As in Maelstrom, those that would add less than `minDelta` are left out. */
const counter =
  (name: string, summary: string, minDelta: number) =>
  (settings: MaelstromSettings): Workload => ({
    ...convergent(settings),
    name,
    summary,
    operations: ['add', 'read'],
    load: () =>
      each((_, { random }) => {
        const value = integer(random, minDelta, 15);
        return value < 5 ? { f: 'add', value } : { f: 'read' };
      }),
    checkers: pnCounterWorkload.checkers,
    protocol: {
      client:
        () =>
        async ({ f, value = null }, rpc) => {
          if (f === 'read') return { value: (await readOnly(rpc({ type: 'read' }, readReply))).value };
          await indefinite(rpc({ type: 'add', delta: value }, emptyReply));
          return {};
        },
    },
  });

export const gCounter = counter('g-counter', 'add to a counter; every node eventually returns the sum', 0);
export const pnCounter = counter(
  'pn-counter',
  'add to and subtract from a counter; every node eventually returns the sum',
  -5,
);
