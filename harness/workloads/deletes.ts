import type { Value } from '../../checkers/history/operation.ts';
import { deletedKeys } from '../../checkers/properties/sets/deleted-keys.ts';
import { integer, pick, type Random } from '../support/random.ts';
import { sameChecks, winnerAssumptions } from './convergent-writes.ts';
import { finalReads } from './final-reads.ts';
import type { ClientOperation, Generator } from './generator/generator.ts';
import { convergenceMs } from './lost-keys.ts';
import type { Workload } from './workload.ts';

/** Bounds the cost of a step. Older keys are never deleted. */
const maxCandidates = 1000;

/** A key is written once and deleted at most once, so no later operation can hide its loss or its return. */
export const deletes: Workload = {
  name: 'deletes',
  summary: 'write keys and delete some of them later; eventually, no node has a deleted key or lacks another',
  operations: ['read', 'write', 'delete'],
  // Its checker allows stale reads, but the run must wait for weak replicas to converge.
  traits: { weakReadCheckers: (workload) => [...workload.checkers()], convergentChecks: sameChecks },
  assumptions: winnerAssumptions,
  options: {
    'settle-ms': {
      summary: 'how long the nodes get to converge before the final reads, in milliseconds',
      default: String(convergenceMs),
    },
  },
  configured: ({ 'settle-ms': given }) => (given === undefined ? {} : { settleMs: Number(given) }),
  clients: 'in-process',
  sessions: false,
  attempts: 1,
  timeoutMs: 1500,
  settleMs: convergenceMs,
  alwaysSettles: true,
  load: (series = '') => load({ prefix: `d${series}`, written: 0, candidates: [], due: [] }),
  final: finalReads,
  checkers: () => [deletedKeys()],
};

interface State {
  readonly prefix: string;
  readonly written: number;
  /** The keys whose write was acknowledged and that may still be deleted. */
  readonly candidates: readonly Value[];
  /** The worker that read a key deletes it, so that the delete goes to a node that has the value. */
  readonly due: readonly { readonly worker: number; readonly key: Value }[];
}

const load = (state: State): Generator => ({
  next({ free, random }) {
    const removal = state.due.find(({ worker }) => free.includes(worker));
    if (removal !== undefined) {
      const rest = load({ ...state, due: state.due.filter((other) => other !== removal) });
      return { kind: 'operation', worker: removal.worker, operation: { f: 'delete', key: removal.key }, rest };
    }
    const operation = writeOrRead(state, random);
    const rest = operation.f === 'write' ? load({ ...state, written: state.written + 1 }) : this;
    return { kind: 'operation', worker: pick(random, free), operation, rest };
  },
  update({ operation: { f, key = null }, type, value = null, worker }) {
    const { candidates, due } = state;
    if (type !== 'ok') return this;
    if (f === 'write') return load({ ...state, candidates: [...candidates, key].slice(-maxCandidates) });
    if (f !== 'read' || value === null || !candidates.includes(key)) return this;
    return load({ ...state, candidates: candidates.filter((other) => other !== key), due: [...due, { worker, key }] });
  },
});

/** Old keys are likely to be on every replica and in older files, and new ones are still being replicated. */
function writeOrRead({ prefix, written, candidates }: State, random: Random): ClientOperation {
  const roll = random();
  if (roll < 0.55 || candidates.length === 0) return { f: 'write', key: `${prefix}${written}`, value: written + 1 };
  if (roll < 0.7) return { f: 'read', key: candidates.at(-1)! };
  if (roll < 0.85) return { f: 'read', key: pick(random, candidates) };
  return { f: 'read', key: `${prefix}${integer(random, 0, written)}` };
}
