import type { Checker } from '../../checker.ts';
import { byKey, ofKey } from '../../framework/keyed.ts';
import { Notes } from '../../framework/notes.ts';
import { checkOptions, flag, oneOf } from '../../framework/options.ts';
import { type PropertySpec, property } from '../../framework/property.ts';
import type { Violations } from '../../framework/violations.ts';
import type { History } from '../../history/history.ts';
import { canonical } from '../../history/tables/values.ts';
import type { ViolationKind } from '../../traits.ts';
import { onlyWritten } from '../../traits.ts';
import { pass, undecided } from '../../verdict.ts';
import { isFinal, isReadAfter, lastPossibleWrite } from '../common/final-reads.ts';
import { knownReplicasIn, parseAccess, type Read, ReplicatedKey, replicasIn } from './replicated-key.ts';

const unexpected: ViolationKind = {
  kind: 'phantom value',
  headline: 'A read[ of {key}] returned a value that was never written',
  many: '{count} reads returned values that were never written',
  what: 'reads of unwritten values',
};

const diverged: ViolationKind = {
  kind: 'diverged replicas',
  headline: 'The replicas did not converge[ on {key}]',
  many: 'The replicas did not converge on {count} keys',
  what: 'differing final reads',
};

const lost: ViolationKind = {
  kind: 'lost write',
  headline: 'An acknowledged write[ of {key}] was lost',
  many: '{count} acknowledged writes were lost',
  what: 'lost writes',
};

const superseded: ViolationKind = {
  kind: 'lost write',
  headline: 'A write[ of {key}] lost to a value that it had replaced',
  many: '{count} writes lost to values that they had replaced',
  what: 'undone writes',
};

const vocabulary = { writes: ['write', 'cas'], reads: ['read'] };

const promiseByKind = { unexpected: onlyWritten, lost: 'acknowledged writes survive' };

const withWinner: PropertySpec = {
  ...vocabulary,
  name: 'convergent',
  summary: 'replicas converge on a written value that no write has provably replaced',
  promise: 'replicas converge',
  promiseByKind: { ...promiseByKind, superseded: 'a write that followed others wins' },
  evidenceByPromise: { 'replicas converge': 'compared', 'a write that followed others wins': 'successions' },
  violations: { unexpected, lost, superseded, diverged },
};

const withSiblings: PropertySpec = {
  ...vocabulary,
  name: 'siblings',
  summary: 'replicas converge on the same written values, and keep every acknowledged concurrent write',
  promise: 'replicas converge',
  promiseByKind: { ...promiseByKind, lost: 'concurrent writes are all kept' },
  evidenceByPromise: { 'replicas converge': 'compared', 'concurrent writes are all kept': 'siblings' },
  violations: { unexpected, lost, diverged },
};

/** The options of `convergent`. */
export interface ConvergentOptions {
  /** The store keeps concurrent writes, and a read returns them as a list. Default: false. */
  readonly siblings?: boolean;
  /** The history's nodes are not the replicas, so their reads do not show what all replicas have. Default: false. */
  readonly proxied?: boolean;
  /** The verdict if no conflict was seen, or a replica lacks a final read of some key. Default: `undecided`. */
  readonly vacuous?: 'pass' | 'undecided';
}

/**
 * Checks registers whose replicas accept conflicting writes and resolve them later. Each value is written to a key at
 * most once. Only final reads must be current, and any of several concurrent writes may win.
 *
 * A write counts as later than a value only if reads prove that its replica had the value. A store that orders writes by
 * timestamp can still fail if its clocks differ. Takes O(n log n), plus the reads times the siblings of a key.
 *
 * @example
 * import { convergent } from 'faultline/checkers';
 *
 * export const checkers = () => [convergent({ siblings: true })];
 */
export function convergent(options: ConvergentOptions = {}): Checker {
  checkOptions('convergent', options, { siblings: flag, proxied: flag, vacuous: oneOf(['pass', 'undecided']) });
  const { siblings = false, proxied = false, vacuous = 'undecided' } = options;
  return property(siblings ? withSiblings : withWinner, (history, budget, { violations, skipped }) => {
    budget.claim(100 * history.length);
    const replicas = replicasIn(history);
    const knownReplicas = knownReplicasIn(history, proxied);
    const notes = new Notes(history);
    const counts = { converged: 0, compared: 0, conflicts: 0, successions: 0, siblings: 0, unread: 0 };
    for (const { operations } of byKey(history)) {
      const accesses = Array.from(operations).flatMap((op) => {
        budget.step();
        return skipped.operation(op, () => parseAccess(history, op, siblings)) ?? [];
      });
      const key = skipped.key(() => new ReplicatedKey(history, accesses));
      if (key === undefined) continue;
      const check = new KeyCheck(history, key, violations);
      check.valuesWereWritten();
      const [first] = key.writes;
      if (first === undefined) continue;

      const agreement = check.agreement();
      if (agreement === 'unsettled')
        skipped.partly(
          `the final reads${ofKey(history, history.key[first.op]!)} differ, but a write with an unknown outcome may have just arrived`,
        );
      if (agreement !== 'diverged' && siblings) check.keepsSiblings();
      if (agreement !== 'diverged' && !siblings) check.hasRightWinner(knownReplicas);

      if (!check.isReadOn(replicas)) {
        counts.unread++;
        if (vacuous === 'undecided') notes.add('unread', () => [unread, first.op]);
      }
      if (agreement !== 'agreed') continue;
      counts.converged++;
      if (check.finalNodes.size > 1) counts.compared++;
      if (key.hasConflict) counts.conflicts++;
      if (key.hasSuccession(knownReplicas)) counts.successions++;
      if (key.hasSiblings) counts.siblings++;
    }
    const details = { ...counts, ...notes.details(), ...violations.details(history) };
    if (violations.any) return { verdict: violations.verdict(history), details };
    if (counts.converged === 0) return { verdict: undecided('no written key was read in the final phase'), details };
    if (vacuous === 'pass') return { verdict: pass, details };
    if (counts.unread > 0) return { verdict: undecided(unread), details };
    if (counts.conflicts === 0) return { verdict: undecided(noConflict), details };
    return { verdict: siblings && counts.siblings === 0 ? undecided(noSiblings) : pass, details };
  });
}

const unread = 'a written key lacks a final read on some replica';
const noConflict = 'no two concurrent writes of one key took effect, so no conflict was resolved';
const noSiblings = "no read returned siblings; if the store keeps only one value, use the model 'convergent'";

class KeyCheck {
  readonly #history: History;
  readonly #key: ReplicatedKey;
  readonly #violations: Violations;
  /** The final reads that follow all writes. */
  readonly #finals: readonly Read[];

  constructor(history: History, key: ReplicatedKey, violations: Violations) {
    this.#history = history;
    this.#key = key;
    this.#violations = violations;
    const last = lastPossibleWrite(
      history,
      key.writes.map(({ op }) => op),
    );
    this.#finals = key.reads.filter(
      ({ op }) => isFinal(history, op) && last !== undefined && isReadAfter(history, last, op),
    );
  }

  get finalNodes(): ReadonlySet<string | undefined> {
    return new Set(this.#finals.map(({ op }) => this.#history.node(op)));
  }

  isReadOn(replicas: ReadonlySet<string>): boolean {
    const nodes = this.finalNodes;
    return nodes.size > 0 && [...replicas].every((node) => nodes.has(node));
  }

  valuesWereWritten(): void {
    for (const read of this.#key.reads) {
      const unwritten = read.values.find((value) => {
        const write = this.#key.writerOf(value);
        return write === undefined || this.#history.precedes(read.op, write.op);
      });
      if (unwritten !== undefined)
        this.#violations.add('unexpected', read.op, () => ({
          why: `${this.#describe(read)}, but no client had written ${unwritten} to it`,
          operations: [read.op],
        }));
    }
  }

  /** A write with an unknown outcome may take effect between two final reads, unless a read had shown it before. */
  agreement(): 'unread' | 'agreed' | 'unsettled' | 'diverged' {
    const differing = (reads: readonly Read[]) => reads.find(({ values }) => values.join() !== reads[0]!.values.join());
    if (this.#finals.length === 0) return 'unread';
    if (differing(this.#finals) === undefined) return 'agreed';
    const settled = this.#finals.filter(({ values }) => !values.some((value) => this.#mayBeLate(value)));
    const [one] = settled;
    const other = differing(settled);
    if (one === undefined || other === undefined) return 'unsettled';
    this.#violations.add('diverged', other.op, () => ({
      why: `${this.#describe(one)}, but ${this.#describe(other)}`,
      operations: [...this.#writersOf(one), ...this.#writersOf(other), one.op, other.op],
    }));
    return 'diverged';
  }

  hasRightWinner(replicas: ReadonlySet<string>): void {
    const read = this.#finals.find(({ values }) => !values.some((value) => this.#mayBeLate(value)));
    if (read === undefined) return;
    const [winner] = read.values;
    if (winner === undefined) {
      const write = this.#key.writes.findLast(({ isAcknowledged }) => isAcknowledged);
      if (write !== undefined)
        this.#violations.add('lost', write.op, () => ({
          why: `${this.#describe(read)}, but the write of ${write.value} was acknowledged`,
          operations: [write.op, read.op],
        }));
      return;
    }
    const succession = this.#key.successorOf(winner, replicas);
    if (succession === undefined) return;
    const { write, reads } = succession;
    const proof = write.replaces ? 'a cas had replaced it with' : 'every replica had returned it before the write of';
    this.#violations.add('superseded', write.op, () => ({
      why: `${this.#describe(read)}, but ${proof} ${write.value}`,
      operations: [...this.#writersOf(read), ...reads.map(({ op }) => op), write.op, read.op],
    }));
  }

  keepsSiblings(): void {
    const [read] = this.#finals;
    if (read === undefined) return;
    const survivors = [...new Set(this.#finals.flatMap(({ values }) => values))];
    for (const { op, value } of this.#key.missingFrom(survivors))
      this.#violations.add('lost', op, () => ({
        why: `${this.#describe(read)}, but the write of ${value} was acknowledged, and no other write replaced it`,
        operations: [...this.#writersOf(read), op, read.op],
      }));
  }

  #mayBeLate(value: string): boolean {
    const write = this.#key.writerOf(value);
    const proof = write && this.#key.proofOf(write);
    return proof !== undefined && proof !== write?.op && isFinal(this.#history, proof);
  }

  #writersOf({ values }: Read): number[] {
    return values.flatMap((value) => this.#key.writerOf(value)?.op ?? []);
  }

  #describe({ op }: Read): string {
    const history = this.#history;
    const { node, output = null } = history.operation(op);
    const subject = `a ${isFinal(history, op) ? 'final ' : ''}read${ofKey(history, history.key[op]!)}`;
    return `${subject}${node === undefined ? '' : ` on ${node}`} returned ${canonical(output)}`;
  }
}
