/**
 * Measures in virtual time how a group joining sharded-kv and taking over its ranges affects clients: operations per
 * second, and how long a key is unavailable.
 */

import { simulatedRun } from '../../harness/extensions/simulation/seeds/one-run.ts';
import { defaults } from '../../harness/run/plan.ts';
import { median, print } from './print.ts';

const seeds = process.argv.includes('small') ? 2 : 10;
/** The window before the join request and after its completion. */
const besideNs = 1e9;

interface Line {
  readonly time: number;
  readonly type: string;
  readonly f: string;
  readonly key?: string;
  readonly phase?: string;
  readonly value?: { readonly target?: { readonly order: string }; readonly evidence?: { readonly proven: boolean } };
}

interface Window {
  readonly fromNs: number;
  readonly toNs: number;
}

/** The intervals from each request to add a group until all ranges have moved. */
function joinsIn(lines: readonly Line[]): Window[] {
  const orders = lines.filter(({ f, value }) => f === 'admin-start' && value?.target?.order === 'add-group');
  return orders.flatMap(({ time, value }, at) =>
    value?.evidence?.proven ? [{ fromNs: orders[at - 1]!.time, toNs: time }] : [],
  );
}

/**
 * Successes in the window, and the longest wait that overlaps it: from a request for a key until any operation on that key
 * succeeds. The time between two successes would also count keys that clients have left.
 */
function noticed(lines: readonly Line[], { fromNs, toNs }: Window) {
  const waitingSince = new Map<string, number>();
  let successes = 0;
  let longestNs = 0;
  for (const { time, type, key, phase } of lines) {
    if (key === undefined || phase !== 'load') continue;
    if (type === 'invoke' && !waitingSince.has(key)) waitingSince.set(key, time);
    if (type !== 'ok') continue;
    if (time >= fromNs && time < toNs) successes++;
    const sinceNs = waitingSince.get(key);
    if (sinceNs !== undefined && time > fromNs && sinceNs < toNs) longestNs = Math.max(longestNs, time - sinceNs);
    waitingSince.delete(key);
  }
  return { perSecond: (successes * 1e9) / (toNs - fromNs), longestMs: longestNs / 1e6 };
}

const phases = {
  before: ({ fromNs }: Window) => ({ fromNs: fromNs - besideNs, toNs: fromNs }),
  during: (join: Window) => join,
  after: ({ toNs }: Window) => ({ fromNs: toNs, toNs: toNs + besideNs }),
};
const seen = Object.keys(phases).map((phase) => ({ phase, all: [] as ReturnType<typeof noticed>[] }));
const lengths: number[] = [];
for (let seed = 1; seed <= seeds; seed++) {
  const load = { workload: 'register', nemesis: 'admin', environment: 'simulated', timeLimit: '20s', rate: 1000 };
  const run = await simulatedRun({ ...defaults, ...load, system: 'sharded-kv', seed, bugs: [], options: {} });
  const lines = run.history
    .split('\n')
    .filter(Boolean)
    .map((text) => JSON.parse(text) as Line);
  for (const join of joinsIn(lines)) {
    lengths.push((join.toNs - join.fromNs) / 1e6);
    for (const { phase, all } of seen) all.push(noticed(lines, phases[phase as keyof typeof phases](join)));
  }
}
print(
  `a group joins (${lengths.length} times, median ${Math.round(median(lengths))} ms)`,
  seen.map(({ phase, all }) => ({
    phase,
    'operations a second, median': Math.round(median(all.map(({ perSecond }) => perSecond))),
    'longest time of a key without service, median ms': Math.round(median(all.map(({ longestMs }) => longestMs))),
    'longest of all ms': Math.round(Math.max(...all.map(({ longestMs }) => longestMs))),
  })),
);
