import { ABSENT, FAILED, OK } from '../../history/history.ts';
import { components } from '../components.ts';
import { findCycles } from '../cycles.ts';
import { Dependencies } from '../dependencies.ts';
import { describeCycle, reasonsOf, rowPairExplainer } from '../explain.ts';
import type { AnomalyCollector } from '../findings.ts';
import { WW } from '../graph.ts';
import { describeWrite, valueText } from './describe.ts';
import type { RegisterAnalysis } from './registers.ts';

/**
 * Finds a cycle of write dependencies (G0) in the final state of one node. Registers do not reveal their version order,
 * but the write that a node ends with came after the other writes of that key.
 *
 * Assumes that a quiescent node returns the last version that it installed, and has installed either all or none of a
 * transaction's writes. Every transaction in a cycle has a write in the node's final state, so those that the node never
 * received play no part. Nodes may diverge, so their states are never combined.
 */
export function findFinalWriteCycle(
  registers: RegisterAnalysis,
  findings: AnomalyCollector,
  checkpoint: () => void,
): void {
  const { micro } = registers;
  const { history, op, key } = micro;
  for (const [node, reads] of finalReadsByNode(registers)) {
    checkpoint();
    const lastWrites = lastWritesIn(registers, reads);
    if (lastWrites.size === 0) continue;
    const dependencies = new Dependencies(history);
    for (let row = 0; row < op.length; row++) {
      const last = micro.isWrite(row) && history.outcome[op[row]!] === OK ? lastWrites.get(key[row]!) : undefined;
      if (last !== undefined) dependencies.add(op[row]!, op[last]!, WW);
    }
    const graph = dependencies.graph();
    if (components(graph, WW).cyclic.length === 0) continue;
    const cycle = findCycles(graph, history, checkpoint).find(({ anomaly }) => anomaly === 'G0')!;
    const explain = rowPairExplainer(micro, (a, b, _, name) =>
      micro.isWrite(a) && lastWrites.get(key[b]!) === b
        ? `${name(op[a]!)} ${describeWrite(micro, a)}, and ${node} ended with the ${valueText(micro, b)} that ${name(op[b]!)} wrote`
        : undefined,
    );
    const reasons = reasonsOf(cycle, history, explain);
    findings.add('G0', describeCycle(reasons), { reasons });
  }
}

/** The rows of the successful final reads. Empty if the final phase also writes. */
function finalReadsByNode({ micro }: RegisterAnalysis): Map<string, number[]> {
  const { history, first, value } = micro;
  const byNode = new Map<string, number[]>();
  for (let op = 0; op < history.length; op++) {
    const node = history.node(op);
    if (history.phase(op) !== 'final' || history.outcome[op] === FAILED) continue;
    for (let row = first[op]!; row < first[op + 1]!; row++) {
      if (micro.isWrite(row)) return new Map();
      if (node === undefined || value[row] === ABSENT) continue;
      if (!byNode.has(node)) byNode.set(node, []);
      byNode.get(node)!.push(row);
    }
  }
  return byNode;
}

/**
 * For each key, the row of the write that one node ended with. A transaction can reach the node between two reads, so a
 * key counts only if it had the same value before and after one common moment: the end of the first pass over the keys.
 */
function lastWritesIn({ micro, source }: RegisterAnalysis, reads: readonly number[]): Map<number, number> {
  const { history, op, key, value } = micro;
  const { invokedAt, completedAt } = history;
  const byKey = [...Map.groupBy(reads, (row) => key[row]!)];
  const moment = byKey.reduce((latest, [, rows]) => Math.max(latest, completedAt[op[rows[0]!]!]!), 0);
  const lastWrites = new Map<number, number>();
  for (const [id, rows] of byKey) {
    const last = rows.at(-1)!;
    const isStable = invokedAt[op[last]!]! > moment && rows.every((row) => value[row] === value[last]);
    if (isStable && source[last]! >= 0 && history.outcome[op[source[last]!]!] === OK) lastWrites.set(id, source[last]!);
  }
  return lastWrites;
}
