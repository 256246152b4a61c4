import { convergentSimulators } from './convergent.ts';
import { counterSimulators } from './counters.ts';
import { deletesSimulator } from './deletes.ts';
import { kafkaSimulator, maelstromKafkaSimulator } from './kafka.ts';
import { listingsSimulator } from './listings.ts';
import { logSimulator } from './logs.ts';
import { queueSimulators } from './queues.ts';
import { setSimulators } from './sets.ts';
import type { Simulator } from './simulator.ts';
import { watchSimulator } from './watches.ts';

export const collectionSimulators: Simulator[] = [
  ...setSimulators,
  ...counterSimulators,
  ...queueSimulators,
  deletesSimulator,
  ...convergentSimulators,
  listingsSimulator,
  logSimulator,
  kafkaSimulator,
  maelstromKafkaSimulator,
  watchSimulator,
];
