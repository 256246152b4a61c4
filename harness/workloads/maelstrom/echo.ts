import { z } from 'zod';
import type { Json } from '../../../system-under-test/contract/json.ts';
import { integer } from '../../support/random.ts';
import { each, list } from '../generator/combinators.ts';
import type { Workload } from '../workload.ts';
import { replyWith } from './protocol.ts';
import { maelstromDefaults } from './settings.ts';

const reply = replyWith({ echo: z.custom<Json>((value) => value !== undefined) });

export const echo = (): Workload => ({
  ...maelstromDefaults,
  name: 'echo',
  summary: 'send a text to a node; the reply has the same text',
  operations: ['echo'],
  load: () => each((_, { random }) => ({ f: 'echo', value: `Please echo ${integer(random, 0, 128)}` })),
  final: () => list([]),
  checkers: () => [],
  maelstrom: {
    client:
      () =>
      async ({ value = null }, rpc) => ({ result: (await rpc({ type: 'echo', echo: value }, reply)).echo }),
  },
});
