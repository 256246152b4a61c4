/** What has really happened in the runs of a recipe. A fix is confirmed by these counts, and not by time. */
import { join } from 'node:path';
import { walkName } from '../../../nemesis/fault-list.ts';
import { fieldsIn } from '../../../system-under-test/contract/json.ts';
import { readRunHistory } from '../../report/read-run-history.ts';
import { finalLogOf } from '../../run/verdict/walk-coverage.ts';
import { readRunRecord } from '../../store/layout.ts';
import { files } from '../../store/names.ts';
import type { Recurrence } from '../../store/recurrence.ts';
import { exposureNeeded } from './luck.ts';

export type Hits = Recurrence['hits'];
type Hit = readonly [name: string, count: number];

/** The sum of the steps or faults, in a run that has any. */
const anyFault = 'any step or fault';

/** The completed steps, new leaders and admin actions of a walk, or else the proven injections; and the successful operations. */
export async function hitsOf(directory: string): Promise<Hits> {
  const read = await readRunRecord(directory);
  if (!read.ok) return {};
  const { faults, operations } = read.record;
  const successes = Object.entries(operations.load ?? {}).map(([f, { ok }]): Hit => [`operation ${f}`, ok]);
  if (faults.length === 0) return Object.fromEntries(successes);
  if (!faults.some(({ name }) => name === walkName)) {
    const injections = faults.map(({ name, proven }): Hit => [`fault ${name}`, proven]);
    return Object.fromEntries([...withSum(injections), ...successes]);
  }
  const { history } = await readRunHistory(join(directory, files.history));
  const { steps, operations: actions, elections } = finalLogOf(walkName, history.named);
  return Object.fromEntries([
    ...withSum(Object.entries(fieldsIn(steps)).map(([name, count]): Hit => [`step ${name}`, Number(count)])),
    ...Object.entries(fieldsIn(actions)),
    ...(elections === undefined ? [] : [['new leader', elections]]),
    ...successes,
  ]);
}

const withSum = (hits: readonly Hit[]): Hit[] => [...hits, [anyFault, hits.reduce((sum, [, count]) => sum + count, 0)]];

export function sumOfHits(one: Hits, other: Hits): Hits {
  const names = Object.keys({ ...one, ...other });
  return Object.fromEntries(names.map((name) => [name, (one[name] ?? 0) + (other[name] ?? 0)]));
}

export interface Progress {
  /** From 0. At 1, the fix is confirmed. */
  readonly share: number;
  /** The kind of hit that is furthest behind. */
  readonly name: string;
  readonly count: number;
  readonly needed: number;
}

/**
 * A kind of hit that was rarer than the failures cannot be their cause, so a test does not wait for it. But a run that
 * stops at a violation may not have counted its last step or fault, so their sum is at least the number of failures.
 */
export function progressOf(hits: Hits, { failed, hits: measured }: Recurrence): Progress {
  // Other steps or faults than the measured ones say nothing about the bug.
  const own = Object.keys(measured).filter((name) => /^(?:step|fault) /.test(name));
  const ownSum = own.reduce((sum, name) => sum + (hits[name] ?? 0), 0);
  const [slowest] = Object.entries(measured)
    .filter(([name, count]) => count >= failed || name === anyFault)
    .map(([name, before]) => {
      const count = name === anyFault && own.length > 0 ? ownSum : (hits[name] ?? 0);
      const needed = Math.ceil(Math.max(before, failed) * exposureNeeded(failed));
      return { share: count / needed, name, count, needed };
    })
    .sort((a, b) => a.share - b.share);
  return slowest ?? { share: 0, name: 'any step or operation', count: 0, needed: 1 };
}
