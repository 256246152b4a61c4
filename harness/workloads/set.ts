import { causalReverse } from '../../checkers/properties/sessions/causal-reverse.ts';
import { setFull } from '../../checkers/properties/sets/set-full.ts';
import { withAdditionRaces } from './addition-contests.ts';
import { sameChecks } from './convergent-writes.ts';
import { finalReads } from './final-reads.ts';
import { perKey } from './generator/combinators.ts';
import type { Generator } from './generator/generator.ts';
import { overlapping } from './situations/overlaps.ts';
import { weakSetCheckers } from './weak-reads.ts';
import type { Workload } from './workload.ts';

const activeSets = 2;
/** A read returns the whole set, so short-lived sets keep reads small. */
const operationsPerSet = 120;
const usualReadPercent = 30;
const withoutReads: Partial<Workload> = {
  operations: ['add'],
  occasional: ['read'],
  unchecked: 'stale reads were not checked, because with read-percent=0 the sets are read only after the faults',
};

export const set: Workload = {
  name: 'set',
  summary:
    'add unique elements to rotating sets and read them whole; no lost, stale, duplicate, phantom or reordered elements',
  operations: ['add', 'read'],
  traits: { showsEveryLoss: true, isBasic: true, weakReadCheckers: weakSetCheckers, convergentChecks: sameChecks },
  object: 'set',
  clients: 'in-process',
  sessions: false,
  attempts: 1,
  timeoutMs: 1500,
  load: loadWith(usualReadPercent),
  options: {
    'read-percent': {
      summary: 'the share of reads in the steady load; with 0, sets are read only after the faults',
      default: String(usualReadPercent),
      format: { pattern: /^\d{1,2}$/, expected: 'a whole number from 0 to 99' },
    },
  },
  configured(options) {
    const readPercent = Number(options['read-percent'] ?? usualReadPercent);
    return { load: loadWith(readPercent), ...(readPercent === 0 && withoutReads) };
  },
  situations: [{ ...overlapping('concurrent additions to one set', ['add']), isMain: true }],
  final: finalReads,
  checkers: () => [setFull(), causalReverse()],
};

function loadWith(readPercent: number): Workload['load'] {
  return (series = '') => {
    const start = (number: number): Generator => setKey(`s${series}${number}`, 1, readPercent / 100);
    const steady = perKey({ active: activeSets, operationsPerKey: operationsPerSet, start });
    // The races include reads.
    return readPercent === 0 ? steady : withAdditionRaces(steady, `s${series}x`);
  };
}

function setKey(key: string, next: number, readShare: number): Generator {
  return {
    next(context) {
      const worker = context.free[0]!;
      if (context.random() < readShare) return { kind: 'operation', worker, operation: { f: 'read', key }, rest: this };
      const rest = setKey(key, next + 1, readShare);
      return { kind: 'operation', worker, operation: { f: 'add', key, value: next }, rest };
    },
    update() {
      return this;
    },
  };
}
