/** Crashes a server at each step at which it changes its files. */
import type { Extension } from '../extension.ts';

export const crashPoints: Extension = {
  commands: [
    {
      group: 'Test a system',
      usage: 'crash',
      summary: 'crash a server at every step at which it changes its files, and check what survives',
      examples: [
        'crash --system my-db.yaml --nodes 1',
        'crash --system my-db.yaml --list',
        "crash --system etcd --nemesis disk:error --at 'admin defragment'",
      ],
      hasVerdict: true,
      load: async () => (await import('./command.ts')).crash,
    },
  ],
  driver: (plan) =>
    plan.request.at === undefined ? undefined : import('./run/driver.ts').then(({ crashDriver }) => crashDriver(plan)),
  explainer: ({ nemesis, crash }) =>
    crash && import('./run/explain.ts').then(({ explainerOf }) => explainerOf({ nemesis, crash })),
  conclusion: (record) =>
    record.crash && import('./search/output.ts').then(({ conclusionOfSearch }) => conclusionOfSearch(record)),
};
