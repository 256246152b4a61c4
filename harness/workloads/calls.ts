import { calls as onceEach } from '../../checkers/properties/applications/calls.ts';
import { pick } from '../support/random.ts';
import { insist } from './generator/combinators.ts';
import type { Generator } from './generator/generator.ts';
import type { Workload } from './workload.ts';

/** Kept low because each response grows with the length of the run. */
const servedShare = 0.15;
const planShare = 0.2;

/**
 * Calls are not idempotent, so they are never retried. In the final phase each backend reports the calls that it
 * executed.
 */
export const callsWorkload: Workload = {
  name: 'calls',
  summary: 'make calls through load balancers; each executes at most once, and no node reverts to an old plan',
  operations: ['call', 'get-plan', 'served'],
  clients: 'in-process',
  sessions: false,
  attempts: 1,
  timeoutMs: 1500,
  load: (series = '', nodes = []) => callGenerator({ series, nodes }, 0),
  final: (nodes) =>
    insist(
      nodes.flatMap((node) => ['get-plan', 'served'].map((f) => ({ f, node }))),
      { attempts: 20, restMs: 100 },
    ),
  checkers: () => [onceEach()],
};

interface Load {
  readonly series: string;
  readonly nodes: readonly string[];
}

/** `callCount` counts the calls so far, and numbers the next one. */
const callGenerator = (load: Load, callCount: number): Generator => ({
  next({ free, random }) {
    const worker = free[0]!;
    const roll = random();
    if (roll < servedShare + planShare) {
      const operation = { f: roll < servedShare ? 'served' : 'get-plan', node: pick(random, load.nodes) };
      return { kind: 'operation', worker, operation, rest: this };
    }
    const operation = { f: 'call', key: `c${load.series}${callCount}` };
    return { kind: 'operation', worker, operation, rest: callGenerator(load, callCount + 1) };
  },
  update() {
    return this;
  },
});
