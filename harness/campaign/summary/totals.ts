/** What the runs of a campaign injected, in total. An undecided run proves nothing, so it does not count. */

import { count, counted } from '../../support/format.ts';
import type { CampaignRun } from '../record/record.ts';

export const isDecided = ({ verdict }: CampaignRun): boolean => verdict === 'pass' || verdict === 'violation';

/** The largest first. */
function sums(entries: readonly (readonly [name: string, number: number])[]): Map<string, number> {
  const totals = new Map<string, number>();
  for (const [name, number] of entries) totals.set(name, (totals.get(name) ?? 0) + number);
  return new Map([...totals].sort(([, a], [, b]) => b - a));
}

export const injectionsIn = (runs: readonly CampaignRun[]): Map<string, number> =>
  sums(runs.filter(isDecided).flatMap(({ reached }) => Object.entries(reached?.faults ?? {})));

/** The singular and the plural. Faults with one noun are counted together. */
const nouns: Readonly<Record<string, readonly [string, string]>> = {
  partition: ['partition', 'partitions'],
  clock: ['clock fault', 'clock faults'],
  kill: ['crash', 'crashes'],
  power: ['power loss', 'power losses'],
  pause: ['pause', 'pauses'],
  disk: ['disk fault', 'disk faults'],
  'slow-disk': ['disk fault', 'disk faults'],
  'stuck-disk': ['disk fault', 'disk faults'],
  'data-loss': ['disk fault', 'disk faults'],
  link: ['network fault', 'network faults'],
  'lost-reply': ['network fault', 'network faults'],
  'connection-reset': ['network fault', 'network faults'],
  'graceful-restart': ['graceful restart', 'graceful restarts'],
  membership: ['membership change', 'membership changes'],
  resize: ['membership change', 'membership changes'],
  admin: ['admin action', 'admin actions'],
  'client-pause': ['client pause', 'client pauses'],
};

const mainFaults = ['partition', 'clock', 'kill'];

/** `12 partitions`, and so on. The main faults and the elections come first, even if there were none. */
export function faultsIn(runs: readonly CampaignRun[]): string[] {
  const decided = runs.filter((run) => isDecided(run) && run.reached?.faults !== undefined);
  if (decided.length === 0) return [];
  const hasCluster = decided.some(({ nodes }) => nodes !== 1);
  const main = mainFaults.filter((fault) => hasCluster || fault !== 'partition');
  const injections = injectionsIn(decided);
  const nounsOf = (fault: string): readonly [string, string] =>
    (Object.hasOwn(nouns, fault) && nouns[fault]) || [`${fault} fault`, `${fault} faults`];
  const byNoun = Map.groupBy(new Set([...main, ...injections.keys()]), (fault) => nounsOf(fault)[0]);
  const phrases = [...byNoun].map(([one, [fault = '', ...more]]) => {
    const total = [fault, ...more].reduce((sum, name) => sum + (injections.get(name) ?? 0), 0);
    return `${count(total)} ${total === 1 ? one : nounsOf(fault)[1]}`;
  });
  const changes = decided.flatMap(({ reached }) => reached?.leaderChanges ?? []);
  const total = changes.reduce((sum, one) => sum + one, 0);
  const elections = hasCluster && changes.length > 0 ? [counted(total, 'election')] : [];
  return [...phrases.slice(0, main.length), ...elections, ...phrases.slice(main.length)];
}
