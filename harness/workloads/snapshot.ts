import { consistentCut } from '../../checkers/properties/applications/consistent-cut.ts';
import { integer, pick } from '../support/random.ts';
import { onEveryNode } from './final-reads.ts';
import { insist, phases } from './generator/combinators.ts';
import type { ClientOperation, Completed, Generator } from './generator/generator.ts';
import type { Workload } from './workload.ts';

const maxAmount = 9;
const startShare = 0.05;
const getShare = 0.1;
/** Reads during the load target one of this many most recent snapshots. */
const recentWindow = 8;
const finalSnapshots = 3;

export const snapshotWorkload: Workload = {
  name: 'snapshot',
  summary: 'move money between nodes and take global snapshots; each is a consistent cut',
  operations: ['transfer', 'start-snapshot', 'get-snapshot'],
  clients: 'in-process',
  sessions: false,
  attempts: 1,
  timeoutMs: 1500,
  load: (series = '', nodes = []) => work({ series, nodes }, 0),
  // Some snapshots complete only after clients stopped polling them. New snapshots expose any lasting damage.
  final: (nodes, keys) => {
    const gets = onEveryNode(
      nodes,
      keys.map((key) => ({ f: 'get-snapshot', key })),
    );
    const names = Array.from({ length: finalSnapshots }, (_, at) => `final${at}`);
    const starts = names.map((key, at) => ({ f: 'start-snapshot', key, node: nodes[at % nodes.length]! }));
    const complete = names.map((key) => ({ f: 'get-snapshot', key }));
    const enough = ({ value = null }: Completed): boolean => value !== null;
    return phases([
      insist([...gets, ...starts], { attempts: 20, restMs: 100 }),
      insist(complete, { attempts: 100, restMs: 100, enough }),
    ]);
  },
  checkers: () => [consistentCut()],
};

interface Load {
  readonly series: string;
  readonly nodes: readonly string[];
}

/** `started` counts the snapshots so far, and numbers the next one. */
const work = ({ series, nodes }: Load, started: number): Generator => ({
  next({ free, random }) {
    const worker = free[0]!;
    const roll = random();
    if (roll < startShare) {
      const operation: ClientOperation = { f: 'start-snapshot', key: `s${series}${started}` };
      return { kind: 'operation', worker, operation, rest: work({ series, nodes }, started + 1) };
    }
    if (roll < startShare + getShare && started > 0) {
      const key = `s${series}${integer(random, Math.max(0, started - recentWindow), started)}`;
      return { kind: 'operation', worker, operation: { f: 'get-snapshot', key }, rest: this };
    }
    const from = pick(random, nodes);
    const to = pick(
      random,
      nodes.filter((node) => node !== from),
    );
    const value = { from, to, amount: integer(random, 1, maxAmount + 1) };
    return { kind: 'operation', worker, operation: { f: 'transfer', value, node: from }, rest: this };
  },
  update() {
    return this;
  },
});
