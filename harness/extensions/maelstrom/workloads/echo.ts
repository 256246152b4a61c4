import { echoes } from '../../../../checkers/properties/applications/echoes.ts';
import { integer } from '../../../support/random.ts';
import { each, list } from '../../../workloads/generator/combinators.ts';
import type { Workload } from '../../../workloads/workload.ts';
import { anyValue } from './fields.ts';
import { replyWith } from './protocol.ts';
import { maelstromDefaults } from './settings.ts';

const reply = replyWith({ echo: anyValue });

export const echo = (): Workload => ({
  ...maelstromDefaults,
  name: 'echo',
  summary: 'send a text to a node; the reply has the same text',
  operations: ['echo'],
  load: () => each((_, { random }) => ({ f: 'echo', value: `Please echo ${integer(random, 0, 128)}` })),
  final: () => list([]),
  checkers: () => [echoes()],
  protocol: {
    client:
      () =>
      async ({ value = null }, rpc) => ({ result: (await rpc({ type: 'echo', echo: value }, reply)).echo }),
  },
});
