import { expect, test } from 'vitest';
import type { HistoryEvent } from '../../../checkers/history/operation.ts';
import { systemNamed } from '../../../harness/config/systems.ts';
import { keysOf } from '../../../harness/run/clients/used-keys.ts';
import { workloads } from '../../../harness/workloads/catalogue.ts';
import { canHaveCompanions, canShare, onOwnKeys } from '../../../harness/workloads/sharing.ts';
import type { Workload } from '../../../harness/workloads/workload.ts';
import { singleCopyHistory } from './single-copy.ts';

const system = systemNamed('raft-kv');
/** Those of the load, the resumed load and the progress test. */
const seriesOfPhases = ['', 'r', 'm'];

interface Touched {
  readonly workload: string;
  readonly keys: ReadonlySet<string>;
  readonly scans: readonly { readonly prefix?: string; readonly from?: string; readonly to?: string }[];
}

/** Includes the final operations. The writes to old keys reuse those of the load. */
async function touchedBy(workload: Workload): Promise<Touched> {
  const events: HistoryEvent[] = [];
  for (const [seed, series] of seriesOfPhases.entries()) {
    const inPhase: Workload = { ...workload, load: (_, nodes) => workload.load(series, nodes) };
    const lines = (await singleCopyHistory(inPhase, 'none', seed, 100, { loadSeconds: 2 })).trim().split('\n');
    events.push(...lines.map((line) => JSON.parse(line) as HistoryEvent).filter(({ type }) => type === 'invoke'));
  }
  // A transaction may have a key for its group, besides those of its steps.
  const keys = events.flatMap(({ f, value, ...rest }) => [
    ...keysOf({ f, ...rest }),
    ...keysOf({ f, value: value ?? null }),
  ]);
  const scans = events.filter(({ f }) => f.startsWith('scan-')).map(({ value }) => value as Touched['scans'][number]);
  return { workload: workload.name, keys: new Set(keys.map(String)), scans };
}

const touches = ({ keys, scans }: Touched, key: string): boolean =>
  keys.has(key) ||
  scans.some(({ prefix, from = '', to }) =>
    prefix === undefined ? key >= from && (to === undefined || key <= to) : key.startsWith(prefix),
  );

test('no companion touches a key of another companion or of any main workload', async () => {
  const mains: Touched[] = [];
  const companions: Touched[] = [];
  for (const workload of workloads) {
    if (canHaveCompanions(system, workload)) mains.push(await touchedBy(workload));
    if (canShare(system, workload)) companions.push(await touchedBy(onOwnKeys(workload)));
  }
  const overlapsOf = (one: Touched, other: Touched): string[] =>
    [...one.keys].filter((key) => touches(other, key)).map((key) => `${one.workload} and ${other.workload}: ${key}`);
  const overlaps = (some: readonly Touched[], others: readonly Touched[]): string[] =>
    some.flatMap((one) =>
      others.filter(({ workload }) => workload !== one.workload).flatMap((other) => overlapsOf(one, other)),
    );

  expect(companions.filter(({ keys }) => keys.size === 0).map(({ workload }) => workload)).toEqual(['unique-ids']);
  expect([...overlaps(companions, [...companions, ...mains]), ...overlaps(mains, companions)]).toEqual([]);
  // Without their names in the keys, they would overlap.
  expect(overlaps(mains, mains)).not.toEqual([]);
});
