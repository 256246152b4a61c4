/**
 * Measures in virtual time how long writes are unavailable after the leader is killed. Every protocol gets the same
 * clients and faults, so the results do not depend on the host.
 */

import { simulatedRun } from '../../harness/extensions/simulation/seeds/one-run.ts';
import { defaults } from '../../harness/run/plan.ts';
import { median, print } from './print.ts';

const seeds = process.argv.includes('small') ? 2 : 10;

interface Line {
  readonly time: number;
  readonly process: number | string;
  readonly type: string;
  readonly f: string;
  readonly value?: { readonly evidence?: object };
}

/** Milliseconds from each leader kill to the completion of the first successful write that started after it. */
function outages(history: string): number[] {
  const invoked = new Map<Line['process'], number>();
  const found: number[] = [];
  let deadNs: number | undefined;
  for (const text of history.split('\n').filter(Boolean)) {
    const { time, process, type, f, value } = JSON.parse(text) as Line;
    if (f === 'kill-start' && value?.evidence !== undefined) deadNs = time;
    if (type === 'invoke') invoked.set(process, time);
    if (deadNs === undefined || type !== 'ok' || f !== 'write' || invoked.get(process)! < deadNs) continue;
    found.push((time - deadNs) / 1e6);
    deadNs = undefined;
  }
  return found;
}

const rows = [];
for (const system of ['raft-kv', 'paxos-kv', 'vr-kv']) {
  const all: number[] = [];
  for (let seed = 1; seed <= seeds; seed++) {
    const load = { workload: 'register', nemesis: 'kill:leader', environment: 'simulated', timeLimit: '30s' };
    const run = await simulatedRun({ ...defaults, ...load, system, seed, bugs: [], options: {} });
    all.push(...outages(run.history));
  }
  const ms = (value: number) => Math.round(value);
  rows.push({
    system,
    deaths: all.length,
    'median ms': ms(median(all)),
    'longest ms': ms(Math.max(...all)),
  });
}
print('no write succeeds after the leader has died', rows);
