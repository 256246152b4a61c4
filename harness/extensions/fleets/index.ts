/** Spreads jobs over the workers of a queue. */
import type { Extension } from '../extension.ts';
import { queueFlags } from './queue-flags.ts';

export const fleets: Extension = {
  commands: [
    {
      group: 'Manage machines and stores',
      usage: 'worker',
      summary: 'execute the seeds and runs that other machines submit with --queue',
      examples: ['worker --queue redis://localhost:6379 --jobs 4'],
      load: async () => (await import('./worker-command.ts')).worker,
    },
  ],
  executor: queueFlags,
};
