/** Runs a system on virtual time, so that a seed repeats a run exactly. */
import type { Extension } from '../extension.ts';
import { simulated } from './environment/descriptor.ts';
import { defaultRate } from './seeds/default-rate.ts';

export const simulation: Extension = {
  commands: [
    {
      group: 'Test a system',
      usage: 'simulate',
      summary: 'run a Node server or a reference system on virtual time, for many seeds, and shrink a failure',
      examples: [
        'simulate --system raft-kv --swarm --seeds 1..100',
        'simulate --system raft-kv --swarm --for 8h',
        'simulate --system raft-kv --bug stale-follower-read --seeds 1..20',
        'simulate --system my-db.yaml --workload register --nemesis partition,power --seeds 1..100',
      ],
      hasVerdict: true,
      load: async () => (await import('./cli/simulate.ts')).simulate,
    },
    {
      group: 'Other tests',
      usage: 'scorecard',
      summary: 'measure how often and how fast each planted bug is caught, and check that the correct build passes',
      examples: ['scorecard --system paxos --seeds 20 --catches 3'],
      hasVerdict: true,
      load: async () => (await import('./cli/scorecard.ts')).scorecard,
    },
  ],
  environments: [simulated],
  exactReplayer: {
    environment: simulated.name,
    seedOptions: {
      rate: { type: 'number', defaultDescription: `${defaultRate}, or 100 for the requests workload` },
      swarm: { type: 'boolean', describe: 'the seeds come from simulate --swarm' },
    },
    load: async () => (await import('./cli/exact-replays.ts')).exactReplays,
  },
  watchStore: async (store) => (await import('./soak/soak-index.ts')).watchSoaks(store),
  jobKind: async () => (await import('./seeds/seed-kind.ts')).seedKindOn(),
  shardMerger: async () => (await import('./seeds/merge-seeds.ts')).seedsMerger,
};
