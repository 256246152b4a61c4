import type { Workload } from './workload.ts';

/** For any workload on locks without fencing tokens. */
export const unfencedAssumptions: NonNullable<Workload['assumptions']> = ({ operations }) => ({
  absentFaults: {
    clock: 'locks without fencing tokens assume correct clocks',
    ...(Object.hasOwn(operations, 'lease-write') && {
      'client-pause': 'without fencing tokens, nothing stops a client that was paused beyond its lease',
    }),
  },
});
