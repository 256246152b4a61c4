import fc from 'fast-check';
import { expect, test } from 'vitest';
import { readHistory } from '../../../checkers/history/format.ts';
import { checkLinearizability } from '../../../checkers/linearizability/linearizability.ts';
import { kv } from '../../../checkers/models/kv.ts';
import { type Defect, etcdHistory } from './simulated-etcd.ts';

const plans = fc.array(
  fc.noBias(
    fc.record({
      kind: fc.nat(10),
      key: fc.nat(3),
      option: fc.nat(419),
      before: fc.nat(30),
      after: fc.nat(30),
      luck: fc.nat(19),
    }),
  ),
  { maxLength: 25, size: 'max' },
);

test.each<[Defect, string, number]>([
  ['none', 'pass', 300],
  ['list omits a key', 'violation', 40],
  ['keys-only ghost', 'violation', 40],
  ['revision goes back', 'violation', 40],
  ['revision repeats', 'violation', 40],
])('a simulated etcd with the defect "%s" gets the verdict %s', (defect, verdict, numRuns) => {
  fc.assert(
    fc.property(plans, (planned) => {
      const paired = readHistory(etcdHistory(planned, defect));
      if (paired.kind === 'malformed') throw new Error(JSON.stringify(paired.problems));
      expect(checkLinearizability(kv, paired.history).verdict).toMatchObject({ kind: verdict });
    }),
    { seed: 31, numRuns },
  );
});
