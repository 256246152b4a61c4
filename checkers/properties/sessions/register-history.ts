import type { Budget } from '../../framework/budget.ts';
import type { Skipped } from '../../framework/skipped.ts';
import { ABSENT, FAILED, OK } from '../../history/history.ts';
import type { Value } from '../../history/operation.ts';
import { canonical } from '../../history/tables/values.ts';
import { byKey } from '../../transactions/by-key.ts';
import { CAUSAL, CausalOrder, shortestPath, untimedGraph } from '../../transactions/causal-order.ts';
import { components } from '../../transactions/components.ts';
import { EdgeList, type Graph, PROCESS, WR } from '../../transactions/graph.ts';
import { INITIAL } from '../../transactions/registers/accesses.ts';
import { initialWritten, writtenTwice } from '../../transactions/writers.ts';
import type { Steps } from './session-steps.ts';

/** A read that no earlier write explains. `explain` returns the reason and the rows that show it. */
export interface ImpossibleRead {
  readonly kind: 'unwritten' | 'cyclic';
  readonly row: number;
  readonly explain: () => { readonly why: string; readonly rows: readonly number[] };
}

/** A vector clock takes a chunk of 32 numbers and a few small objects. */
const bytesPerRow = 500;

/**
 * Reads and writes of registers with unique values, and their causal order: the transitive closure of session order and
 * reads-from. Nodes are rows, so a transaction counts as a sequence of single steps.
 *
 * An indeterminate write is included only if its operation was read from. It follows the earlier operations of its process
 * and precedes none of the later ones, since it may have taken effect at any time.
 */
export class RegisterHistory {
  readonly steps: Steps;
  /**
   * For each read's row: the row of the write that it returned, `FIRST` for the initial value, or `ABSENT` if unusable.
   */
  readonly source: Int32Array;
  /**
   * For each row: an id of its process, or of its operation if that is indeterminate; `ABSENT` if the row is excluded.
   */
  readonly chain: Int32Array;
  /** Each row's predecessor in session order, or `ABSENT`. */
  readonly previous: Int32Array;
  /** These reads are excluded from the causal order. */
  readonly impossible: ImpossibleRead[] = [];
  readonly graph: Graph;
  readonly order: CausalOrder;
  keys = 0;

  constructor(steps: Steps, initial: Value, budget: Budget, skipped: Skipped) {
    const size = steps.op.length;
    budget.claim(bytesPerRow * size);
    this.steps = steps;
    this.source = new Int32Array(size).fill(ABSENT);
    this.chain = new Int32Array(size).fill(ABSENT);
    this.previous = new Int32Array(size).fill(ABSENT);
    const initials = [steps.atoms.find(null), steps.atoms.find(initial)];
    for (const { rows } of byKey(steps, (row) => steps.value[row] !== ABSENT)) {
      budget.step();
      skipped.key(() => this.findSources(rows, initials));
    }
    this.linkSessions();
    this.graph = this.withoutCycles(this.causalGraph());
    this.order = new CausalOrder(this.graph, this.chain, () => budget.step());
  }

  /** The rows on a causal path, both ends included. */
  path(from: number, to: number, graph = this.graph): number[] {
    return [from, ...shortestPath(graph, from, to, CAUSAL).map((edge) => edge.to)];
  }

  valueOf(row: number): string {
    return canonical(this.steps.atoms.get(this.steps.value[row]!));
  }

  /** `process 0 wrote 1 to "x" on n1, then process 1 read "x" as 1 on n2` */
  describe(rows: readonly number[]): string {
    const { history, op, key, isWrite, keyName } = this.steps;
    const descriptions = rows.map((row) => {
      const name = keyName(key[row]!);
      const value = this.valueOf(row);
      const node = history.node(op[row]!);
      const action = isWrite(row) ? `wrote ${value} to ${name}` : `read ${name} as ${value}`;
      return `process ${history.processName(op[row]!)} ${action}${node === undefined ? '' : ` on ${node}`}`;
    });
    return descriptions.join(', then ');
  }

  /** @throws CannotJudge if a value of this key does not identify its write */
  private findSources(rows: Int32Array, initials: readonly number[]): void {
    const { steps } = this;
    const { history, op, value } = steps;
    const writes = new Map<number, number>();
    const failed = new Map<number, number>();
    for (const row of rows) {
      if (!steps.isWrite(row)) continue;
      if (history.outcome[op[row]!] === FAILED) failed.set(value[row]!, row);
      else if (initials.includes(value[row]!)) throw initialWritten(steps, row);
      else if (writes.has(value[row]!)) throw writtenTwice(steps, writes.get(value[row]!)!, row);
      else writes.set(value[row]!, row);
    }
    this.keys++;
    for (const row of rows) {
      if (steps.isWrite(row)) continue;
      const write = writes.get(value[row]!);
      if (initials.includes(value[row]!)) this.source[row] = INITIAL;
      else if (write !== undefined && !history.precedes(op[row]!, op[write]!)) this.source[row] = write;
      else this.addUnwritten(row, failed.get(value[row]!));
    }
  }

  private addUnwritten(row: number, failed: number | undefined): void {
    const hint =
      'which had not been written; if registers hold it from the start, use faultline check FILE --model NAME --initial VALUE';
    const explain = () =>
      failed === undefined
        ? { why: `${this.describe([row])}, ${hint}`, rows: [row] }
        : { why: `${this.describe([failed])} and failed, but ${this.describe([row])}`, rows: [failed, row] };
    this.impossible.push({ kind: 'unwritten', row, explain });
  }

  private linkSessions(): void {
    const { history, op, isWrite } = this.steps;
    const isObserved = new Uint8Array(history.length);
    for (const write of this.source) if (write >= 0) isObserved[op[write]!] = 1;
    /** The last row of each process, and of each indeterminate operation. */
    const last = new Map<number | string, number>();
    for (let row = 0; row < op.length; row++) {
      const isOk = history.outcome[op[row]!] === OK;
      if (isWrite(row) ? !isOk && isObserved[op[row]!] === 0 : this.source[row] === ABSENT) continue;
      const process = history.process[op[row]!]!;
      const session = isOk ? process : `unknown ${op[row]}`;
      const before = last.get(session);
      this.chain[row] = before === undefined ? last.size : this.chain[before]!;
      this.previous[row] = before ?? last.get(process) ?? ABSENT;
      last.set(session, row);
    }
  }

  private causalGraph(): Graph {
    const { source, previous } = this;
    const edges = new EdgeList(2 * source.length);
    for (let row = 0; row < source.length; row++) {
      if (previous[row] !== ABSENT) edges.add(previous[row]!, row, PROCESS);
      if (source[row]! >= 0) edges.add(source[row]!, row, WR);
    }
    return untimedGraph(edges, source.length);
  }

  /** Excludes every read that causally precedes its own write. */
  private withoutCycles(graph: Graph): Graph {
    const { of, cyclic } = components(graph, CAUSAL);
    for (const row of cyclic) {
      const write = this.source[row]!;
      if (write < 0 || of[write] !== of[row]) continue;
      this.source[row] = ABSENT;
      const explain = () => {
        const rows = this.path(row, write, graph);
        return { why: `${this.describe(rows)}: the first read returned a value that depends on that read`, rows };
      };
      this.impossible.push({ kind: 'cyclic', row, explain });
    }
    return cyclic.length === 0 ? graph : this.causalGraph();
  }
}
