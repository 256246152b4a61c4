import type { Procedure } from '../../procedure.ts';
import { Anomalies } from './anomalies.ts';
import { blocksOf, type Conflict, conflictIn } from './blocks.ts';
import { Chains } from './chains.ts';
import { INITIAL, Operations } from './operations.ts';

const readsPerCheckpoint = 64;

/**
 * Decides a key that is appended to, written and read, if each read's value identifies the write and the appends that
 * produced it (`Chains`). That fixes the order within blocks of operations, and the blocks can be ordered unless two of
 * them must each precede the other (Gibbons and Korach, "Testing shared memories", 1997, for registers). Indeterminate
 * updates take effect if a read returned them, and are omitted otherwise.
 *
 * Exact. Reports the first read whose return makes the key illegal.
 */
export const appendMonitor: Procedure = {
  name: 'append',
  namesAnomalies: true,
  decide(subproblem, checkpoint) {
    const operations = Operations.of(subproblem, checkpoint);
    if (operations === undefined) return undefined;
    const { reads } = operations;
    const chains = new Chains(operations, checkpoint);
    let last: ReturnType<Chains['add']> = 'added';
    for (let i = 0; i < reads.length && last === 'added'; i++) {
      if (i % readsPerCheckpoint === 0) checkpoint();
      last = chains.add(reads[i]!);
    }
    const blocks = blocksOf(chains, chains.observations.length, checkpoint);
    const conflict = conflictIn(operations, blocks);
    if (conflict !== undefined) return earliest(chains, conflict, checkpoint);
    if (last === 'ambiguous') return undefined;
    if (last !== 'added') return new Anomalies(chains, reads[chains.observations.length]!).ofMisfit(last);
    const ops = blocks.map((block) => block.ops);
    return { kind: 'linearizable', order: () => Int32Array.from(ops.flat().filter((op) => op !== INITIAL)) };
  },
};

/** Bisects on the number of reads. The return of an update never makes a legal prefix illegal. */
function earliest(chains: Chains, ofAll: Conflict, checkpoint: () => void) {
  let conflict = ofAll;
  let legal = 0;
  let illegal = chains.observations.length;
  while (illegal - legal > 1) {
    const count = (legal + illegal) >>> 1;
    const found = conflictIn(chains.operations, blocksOf(chains, count, checkpoint));
    if (found === undefined) legal = count;
    else illegal = count;
    conflict = found ?? conflict;
  }
  return new Anomalies(chains, chains.observations[illegal - 1]!.read).ofConflict(conflict);
}
