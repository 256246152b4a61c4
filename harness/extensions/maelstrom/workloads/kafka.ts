import { maelstromKafka } from '../../../../checkers/properties/queues/kafka.ts';
import type { Workload } from '../../../workloads/workload.ts';
import type { MaelstromSettings } from '../settings.ts';
import { kafkaClient } from './kafka-client.ts';
import { finalPolls } from './kafka-final-polls.ts';
import { kafkaLoad } from './kafka-load.ts';
import { firstKeyOf, keysPerRequest } from './keys.ts';
import { maelstromDefaults } from './settings.ts';

export function kafka(settings: MaelstromSettings): Workload {
  // The clients collect these, because a replay does not use the load's generator.
  const ends = new Map<string, number>();
  return {
    ...maelstromDefaults,
    name: 'kafka',
    summary: 'send to logs, poll them and commit offsets; nothing lost, moved, repeated or skipped',
    operations: ['send', 'poll'],
    settleMs: settings.restMs,
    load: (series) => kafkaLoad(settings, firstKeyOf(series)),
    final(nodes) {
      const polls = finalPolls(nodes, new Map(ends), keysPerRequest(settings));
      ends.clear();
      return polls;
    },
    checkers: () => [maelstromKafka()],
    protocol: { client: () => kafkaClient(ends) },
  };
}
