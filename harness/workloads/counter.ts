import { linearizable } from '../../checkers/linearizability/checker.ts';
import { counterBounds } from '../../checkers/properties/counters/counter-bounds.ts';
import { integer } from '../support/random.ts';
import { withAdditionRaces } from './addition-contests.ts';
import { finalReads } from './final-reads.ts';
import { each, perKey } from './generator/combinators.ts';
import { withFewOpenWrites } from './open-writes.ts';
import { overlapping } from './situations/overlaps.ts';
import { finalReadCheckers } from './weak-reads.ts';
import type { Workload } from './workload.ts';

const activeCounters = 2;
const operationsPerCounter = 150;

/**
 * Additions return the new total. Indeterminate ones are retried with the same request id, so a system that executes a
 * retry twice overcounts.
 */
export const counter: Workload = {
  name: 'counter',
  summary: 'add to rotating counters, retrying after a lost response with the same request id, and read; linearizable',
  operations: ['add', 'read'],
  traits: { showsEveryLoss: true, weakReadCheckers: finalReadCheckers },
  object: 'counter',
  clients: 'in-process',
  sessions: true,
  attempts: 3,
  timeoutMs: 1000,
  load: (series = '') =>
    withAdditionRaces(
      perKey({
        active: activeCounters,
        operationsPerKey: operationsPerCounter,
        start: (n) => withFewOpenWrites(`c${series}${n}`, counterKey(`c${series}${n}`)),
      }),
      `c${series}x`,
    ),
  situations: [{ ...overlapping('concurrent additions to one counter', ['add']), isMain: true }],
  final: finalReads,
  checkers: () => [linearizable('counter', { vacuous: 'pass' }), counterBounds()],
};

const counterKey = (key: string) =>
  each((_worker, { random }) =>
    random() < 0.3
      ? { f: 'read', key }
      : { f: 'add', key, value: integer(random, 0, 5) === 0 ? -1 : integer(random, 1, 10) },
  );
