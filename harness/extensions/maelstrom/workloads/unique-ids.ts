import { list } from '../../../workloads/generator/combinators.ts';
import { uniqueIdsWorkload } from '../../../workloads/unique-ids.ts';
import type { Workload } from '../../../workloads/workload.ts';
import { anyValue } from './fields.ts';
import { replyWith } from './protocol.ts';
import { maelstromDefaults } from './settings.ts';

const reply = replyWith({ id: anyValue });

export const uniqueIds = (): Workload => ({
  ...uniqueIdsWorkload,
  ...maelstromDefaults,
  final: () => list([]),
  protocol: { client: () => async (_, rpc) => ({ value: (await rpc({ type: 'generate' }, reply)).id }) },
});
