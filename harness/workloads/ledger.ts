import type { Value } from '../../checkers/history/operation.ts';
import { oneChain } from '../../checkers/properties/applications/one-chain.ts';
import { integer, pick, type Random } from '../support/random.ts';
import { nsPerMs } from '../support/time.ts';
import type { ClientOperation, Generator } from './generator/generator.ts';
import { concurrent } from './situations/overlaps.ts';
import type { Workload } from './workload.ts';

const accounts = ['a0', 'a1', 'a2', 'a3', 'a4'];
/** Large enough that some transfers exceed the account's balance. */
const maxAmount = 20;
const retryIntervalMs = 100;
const finalBlocks = 100;

export const ledgerWorkload: Workload = {
  name: 'ledger',
  summary:
    'submit transactions, some repeatedly, and read blocks and balances; all reads are consistent with one chain',
  operations: ['submit', 'get-blocks', 'get-balance'],
  situations: [concurrent('concurrent submissions', ['submit'])],
  clients: 'in-process',
  sessions: false,
  attempts: 1,
  timeoutMs: 1500,
  load: (series = '') => work({ series, submitted: 0, recent: [], height: 0 }),
  final: (nodes) => readAll(nodes.map((node) => ({ node, from: 0, notBeforeNs: 0 }))),
  checkers: () => [oneChain()],
};

interface Progress {
  readonly series: string;
  /** Counts the transactions so far, and numbers the next one. */
  readonly submitted: number;
  readonly recent: readonly ClientOperation[];
  /** The highest block acknowledged to any client. */
  readonly height: number;
}

const work = (progress: Progress): Generator => ({
  next({ free, random }) {
    const worker = free[0]!;
    const { series, submitted, recent } = progress;
    const roll = random();
    if (roll < 0.55 || recent.length === 0) {
      const operation = { f: 'submit', value: transaction(`t${series}${submitted}`, random) };
      const rest = work({ ...progress, submitted: submitted + 1, recent: [operation, ...recent].slice(0, 10) });
      return { kind: 'operation', worker, operation, rest };
    }
    // Resubmit a recent transaction, as a client would after a lost response.
    if (roll < 0.65) return { kind: 'operation', worker, operation: { ...pick(random, recent) }, rest: this };
    if (roll < 0.8) {
      return { kind: 'operation', worker, operation: { f: 'get-balance', key: pick(random, accounts) }, rest: this };
    }
    const oldest = random() < 0.5 ? 0 : Math.max(0, progress.height - 3);
    const value = { from: integer(random, oldest, progress.height + 1), count: 3 };
    return { kind: 'operation', worker, operation: { f: 'get-blocks', value }, rest: this };
  },
  update({ operation, value }) {
    const height = operation.f === 'submit' ? heightIn(value) : 0;
    return height > progress.height ? work({ ...progress, height }) : this;
  },
});

/** The chain may outlive the run, so transaction ids include a random suffix to be unique across runs. */
function transaction(number: string, random: Random) {
  const id = `${number}-${Math.floor(random() * 2 ** 32).toString(36)}`;
  const from = pick(random, accounts);
  const others = accounts.filter((account) => account !== from);
  return { id, from, to: pick(random, others), amount: integer(random, 1, maxAmount + 1) };
}

const heightIn = (value: Value | undefined): number => (value as { readonly height?: number } | undefined)?.height ?? 0;

interface ReadCursor {
  readonly node: string;
  readonly from: number;
  readonly notBeforeNs: number;
}

/** Reads the whole chain of every node. `open` is true while a read from the first node is in flight. */
const readAll = (readings: readonly ReadCursor[], open = false): Generator => ({
  next({ free, nowNs }) {
    const [reading] = readings;
    if (reading === undefined) return { kind: 'done' };
    if (open) return { kind: 'wait', rest: this };
    const { node, from, notBeforeNs } = reading;
    if (nowNs < notBeforeNs) return { kind: 'wait', untilNs: notBeforeNs, rest: this };
    const operation = { f: 'get-blocks', value: { from, count: finalBlocks }, node };
    const inFlight = { node, from, notBeforeNs: nowNs + retryIntervalMs * nsPerMs };
    return { kind: 'operation', worker: free[0]!, operation, rest: readAll([inFlight, ...readings.slice(1)], true) };
  },
  update({ type, value }) {
    const [reading, ...others] = readings;
    if (type !== 'ok') return readAll(readings);
    const { length } = (value as { readonly blocks: readonly Value[] }).blocks;
    if (length < finalBlocks) return readAll(others);
    return readAll([{ ...reading!, from: reading!.from + length, notBeforeNs: 0 }, ...others]);
  },
});
