import { causalReverse, setFull } from '../../checkers/index.ts';
import { withAdditionRaces } from './addition-contests.ts';
import { finalReads } from './final-reads.ts';
import { perKey } from './generator/combinators.ts';
import type { Generator } from './generator/generator.ts';
import { overlapping } from './situations/overlaps.ts';
import { weakSetCheckers } from './weak-reads.ts';
import type { Workload } from './workload.ts';

const activeSets = 2;
/** A read returns the whole set, so short-lived sets keep reads small. */
const operationsPerSet = 120;

export const set: Workload = {
  name: 'set',
  summary:
    'add unique elements to rotating sets and read them whole; no lost, stale, duplicate, phantom or reordered elements',
  operations: ['add', 'read'],
  traits: { inDefaultCampaign: true, showsEveryLoss: true, isBasic: true, weakReadCheckers: weakSetCheckers },
  object: 'set',
  clients: 'in-process',
  sessions: false,
  attempts: 1,
  timeoutMs: 1500,
  load: (series = '') =>
    withAdditionRaces(
      perKey({ active: activeSets, operationsPerKey: operationsPerSet, start: (n) => setKey(`s${series}${n}`, 1) }),
      `s${series}x`,
    ),
  situations: [{ ...overlapping('concurrent additions to one set', ['add']), isMain: true }],
  final: finalReads,
  checkers: () => [setFull(), causalReverse()],
};

function setKey(key: string, next: number): Generator {
  return {
    next(context) {
      const worker = context.free[0]!;
      if (context.random() < 0.3) return { kind: 'operation', worker, operation: { f: 'read', key }, rest: this };
      return { kind: 'operation', worker, operation: { f: 'add', key, value: next }, rest: setKey(key, next + 1) };
    },
    update() {
      return this;
    },
  };
}
