/** Tests web applications: their races, and the invariants of their databases. */
import type { Extension } from '../extension.ts';

export const webApps: Extension = {
  commands: [
    {
      group: 'Other tests',
      usage: 'race [name..]',
      summary: "find the races of a web application, by forcing the orders of its requests' statements",
      examples: [
        "race --system tickets.yaml --record 'npm test'",
        'race --system tickets.yaml',
        'race --system tickets.yaml same-seat --nemesis kill,lost-reply',
      ],
      hasVerdict: true,
      load: async () => (await import('./cli/race.ts')).race,
    },
  ],
  stored: {
    kind: 'races',
    page: async (directory, css) => (await import('./report/page.ts')).storedRacePage(directory, css),
    replay: async (directory, args) => (await import('./cli/race.ts')).replayRaces(directory, args),
  },
  drafter: async () => (await import('./init/init.ts')).drafter,
  wireProtocols: async () => (await import('./databases/index.ts')).wireProtocols,
  systemCheck: async (system) =>
    system.application && (await import('./load/system-check.ts')).invariantsCheck(system, system.application),
  observers: (plan) =>
    (plan.system.topology ?? plan.system.application) &&
    import('./load/observers.ts').then(({ observersOf }) => observersOf(plan)),
  jobKind: async () => (await import('./campaign/race-kind.ts')).raceKind,
  entryPlanner: async () => (await import('./campaign/campaign-entry.ts')).racesOf,
  shardMerger: async () => (await import('./campaign/merge-races.ts')).racesMerger,
};
