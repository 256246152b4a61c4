import { splitFaults } from './fault-list.ts';

/**
 * Documented names of scenarios, by their names in release 0.1.0. Both names are accepted, and a run records the one
 * that it was given.
 */
const aliases: ReadonlyMap<string, string> = new Map([
  ['abdication', 'partition-after-transfer'],
  ['cut-off-voter', 'partitioned-participant'],
  ['deaf-leader', 'unaware-leader'],
  ['double-reign', 'reelected-leader'],
  ['early-return', 'stale-participant-recovery'],
  ['forgetful-voter', 'restarted-voter'],
  ['half-informed', 'interrupted-view-change'],
  ['leader-on-leave', 'self-removing-leader'],
  ['lost-witness', 'lost-replica'],
  ['missed-entry', 'log-gap'],
  ['rival-orders', 'cross-term-config-changes'],
  ['same-entry', 'mixed-ballot-majority'],
  ['second-acks', 'read-index-retry'],
  ['short-reign', 'short-lived-leader'],
  ['sleeping-coordinator', 'paused-coordinator'],
  ['sleeping-leader', 'paused-leader'],
  ['two-orders', 'concurrent-config-changes'],
]);

export const documentedScenarioName = (name: string): string => aliases.get(name) ?? name;

/** Rewrites a value of `--nemesis` to use the documented names. */
export const documentedNemesis = (nemesis: string): string =>
  splitFaults(nemesis).map(documentedScenarioName).join(',');
