/**
 * Puts a key, deletes it, and compacts at the revision of the deletion. No stored change then has the current revision,
 * and a node that crashes must still remember it. etcd 3.4.23 can forget it, with `--option compaction-batch=1`:
 * https://github.com/etcd-io/etcd/issues/17780
 */
import { defineWorkload, type Generator, generators } from 'faultline';
import { type Checker, pass, violation } from 'faultline/checkers';

type Step = { f: 'put' | 'delete' | 'compact'; key?: string; value?: number; thinkMs?: number };

/** A compaction runs in the background, and a put that is stored before it ends would preserve the revision. */
const compactionMs = 150;

const put = (key: string): Step => ({ f: 'put', key, value: 1, thinkMs: compactionMs });

function cycle(key: string, operation: Step): Generator {
  return {
    next: ({ free }) => ({ kind: 'operation', worker: free[0]!, operation, rest: cycle(key, operation) }),
    update({ type, result }) {
      if (type === 'ok' && operation.f === 'put') return cycle(key, { f: 'delete', key });
      if (operation.f === 'delete' && typeof result === 'number') return cycle(key, { f: 'compact', value: result });
      return cycle(key, put(key));
    },
  };
}

const increasing: Checker = {
  name: 'in the order of its revisions',
  check(history) {
    const writes = Array.from({ length: history.length }, (_, op) => history.operation(op)).filter(
      ({ f, outcome, result }) => f !== 'compact' && outcome === 'ok' && typeof result === 'number',
    );
    for (const [at, later] of writes.entries()) {
      const earlier = writes[at - 1];
      if (earlier === undefined || Number(later.result) > Number(earlier.result)) continue;
      const why = `a ${later.f} got revision ${later.result} after revision ${earlier.result} had been acknowledged`;
      return { checker: increasing.name, verdict: violation(why, [earlier.index, later.index]) };
    }
    return { checker: increasing.name, verdict: pass };
  },
};

export default defineWorkload({
  name: 'compacted-deletes',
  object: 'feed',
  operations: ['put', 'delete', 'compact'],
  // The generator and the checker both rely on operations that never overlap.
  concurrencyMax: 1,
  load: (series = '') => cycle(`${series}k`, put(`${series}k`)),
  final: (_, keys) => generators.insist(keys.map(String).map(put), { attempts: 10, restMs: 200 }),
  checkers: () => [increasing],
});
