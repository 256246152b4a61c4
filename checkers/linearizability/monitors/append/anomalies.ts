import { isList } from '../../../history/tables/values.ts';
import { excerpt } from '../../../models/excerpt.ts';
import { show } from '../../../models/value.ts';
import { keyOfPart } from '../../part.ts';
import { contradiction, type Illegal } from '../evidence.ts';
import type { Block, Conflict } from './blocks.ts';
import type { Chains, Link, Misfit, Observation } from './chains.ts';
import { INITIAL, type Operations } from './operations.ts';

const initialAdvice =
  'an append to an absent key starts a list, so if keys start as empty strings, set the initial value ' +
  `(faultline check FILE --model kv --initial '""')`;

const repetitionNote =
  'the same value was appended more than once, and no other assignment of these appends fits either';

/** Names the anomaly that the return of one read proves, and collects the operations of the proof. */
export class Anomalies {
  private readonly chains: Chains;
  private readonly operations: Operations;
  private readonly lastRead: number;
  private readonly core: number[] = [];
  private namesRepeatedAppend = false;

  constructor(chains: Chains, lastRead: number) {
    this.chains = chains;
    this.operations = chains.operations;
    this.lastRead = lastRead;
  }

  ofMisfit(misfit: Misfit): Illegal {
    switch (misfit.kind) {
      case 'unwritten': {
        const value = this.operations.value(misfit.read);
        const { from } = misfit;
        const rest = typeof value === 'string' ? value.slice(from) : isList(value) ? value[from] : value;
        const found = from === 0 ? show(value) : `a value that continues with ${show(rest)}`;
        const text = `${this.name(misfit.read)} returned ${found}, which the writes and appends until then cannot produce`;
        const lacksInitial = typeof value === 'string' && this.operations.value(INITIAL) === null;
        return this.decision('unwritten value', lacksInitial ? `${text}; ${initialAdvice}` : text);
      }
      case 'future': {
        this.core.push(...misfit.witnesses);
        const text = `${this.cite(misfit.seen)} contains ${this.name(misfit.update)}, which began after the read returned`;
        return this.decision('read from the future', text);
      }
      case 'repeated': {
        this.core.push(...misfit.witnesses);
        const value = show(this.operations.value(misfit.group[0]!));
        const text = `${this.cite(misfit.seen)} contains ${value} more often than it had been appended by then`;
        return this.decision('duplicated append', text);
      }
      case 'reapplied': {
        const { link, other } = misfit;
        const place = ({ seenBy }: Link) => `after ${this.name(seenBy.chain.write)} in ${this.cite(seenBy)}`;
        this.core.push(...link.witnesses, ...other.witnesses);
        return this.decision('duplicated append', `${this.name(link.append)} is ${place(other)}, and ${place(link)}`);
      }
      case 'diverged':
        return this.divergence(misfit);
    }
  }

  ofConflict(conflict: Conflict): Illegal {
    if (conflict.kind === 'overlap') {
      const { outer, inner } = conflict;
      return this.isOlder(inner, outer) ? this.overlap(inner, outer) : this.overlap(outer, inner);
    }
    const { operations } = this;
    const { block, early, late } = conflict;
    if (operations.is('read', early)) {
      const seen = this.observerOf(early);
      if (!operations.is('read', late)) return this.staleRead(seen, late);
      const missing = show(operations.value(block.chain!.links[seen.depth]!.append));
      const text = `${this.cite(seen)} lacks ${missing}, which ${this.cite(this.observerOf(late))} had already returned`;
      return this.decision('stale read', text);
    }
    const read = this.cite(this.observerOf(late));
    const text = `${read} has ${this.name(late)} after ${this.name(early)}, which began after that append was acknowledged`;
    return this.decision(operations.is('write', early) ? 'resurrected append' : 'reordered appends', text);
  }

  private divergence({ seen, parse, link }: Extract<Misfit, { kind: 'diverged' }>): Illegal {
    const { operations } = this;
    const other = link.seenBy;
    const group = parse.appends[link.depth - 1]!;
    const own = excerpt(operations.value(group[0]!), [operations.value(link.append)]);
    const expected = excerpt(operations.value(link.append), [operations.value(group[0]!)]);
    const read = this.cite(seen);
    const otherRead = this.cite(other);
    if (group.length === 1 && parse.appends.indexOf(group) !== parse.appends.lastIndexOf(group)) {
      return new Anomalies(this.chains, seen.read).ofMisfit({ kind: 'repeated', seen, group, witnesses: [] });
    }
    const hasExpected = parse.appends.includes(link.group, link.depth);
    if (hasExpected && seen.chain.links.slice(link.depth, other.depth).some((later) => later.group === group)) {
      const text = `${read} has ${own} before ${expected}, but ${otherRead} has them in the opposite order`;
      return this.decision('reordered appends', text);
    }
    if (!hasExpected && operations.precedes(other.read, seen.read)) {
      const text = `${read} has ${own} in place of ${expected}, which ${otherRead} had already returned`;
      return this.decision('lost append', text);
    }
    return this.decision('divergent reads', `${read} has ${own} where ${otherRead} has ${expected}`);
  }

  /** Of two chains that each precede the other, the older one is described as replaced. */
  private isOlder({ chain, ops }: Block, other: Block): boolean {
    if (chain === undefined || other.chain === undefined) return false;
    if (this.operations.precedes(other.chain.write, chain.write)) return false;
    return this.operations.precedes(chain.write, other.chain.write) || ops.includes(this.lastRead);
  }

  /** `inner` took effect after the write of `outer`, and before an operation that continues `outer`. */
  private overlap(outer: Block, inner: Block): Illegal {
    const { operations } = this;
    const { write } = outer.chain!;
    const update = inner.ops[0]!;
    const isDirect = operations.precedes(write, update) && operations.precedes(update, outer.lastInvoked);
    const before = isDirect ? update : inner.firstReturned;
    const after = outer.ops.find((op) => operations.is('append', op) && operations.precedes(before, op));
    const seen = this.observerOf(after ?? outer.lastInvoked);
    const evidence = isDirect ? [write] : [outer.firstReturned, inner.lastInvoked, before];
    for (const op of evidence) this.include(op, seen);
    if (operations.is('append', update)) {
      // The read may contain the same value from another append.
      const same = outer.chain!.links.filter(({ group }) => group.includes(update));
      for (const link of same) this.core.push(...link.witnesses);
      if (after === undefined) return this.staleRead(seen, update);
      const text = `${this.cite(seen)} lacks ${this.name(update)}, which was acknowledged before ${this.name(after)} began, but contains the latter`;
      return this.decision('lost append', text);
    }
    const overwritten = `${this.name(write)}, which ${this.name(update)} had replaced`;
    if (after === undefined) {
      return this.decision('stale read', `${this.cite(seen)} still starts with ${overwritten} before the read began`);
    }
    const text = `${this.cite(seen)} has ${this.name(after)} on top of ${overwritten} before the append began`;
    return this.decision('lost write', text);
  }

  private staleRead(seen: Observation, append: number): Illegal {
    this.include(append, seen);
    const text = `${this.cite(seen)} lacks ${this.name(append)}, which was acknowledged before the read began`;
    return this.decision('stale read', text);
  }

  /** The observation of a read, or the first one that contains an append. */
  private observerOf(op: number): Observation {
    return this.chains.linkOf.get(op)?.seenBy ?? this.chains.observations.find(({ read }) => read === op)!;
  }

  /** Adds an operation to the core, with a read that places it in its chain unless `known` does. */
  private include(op: number, known: Observation): void {
    this.name(op);
    if (this.operations.is('write', op)) return;
    const link = this.chains.linkOf.get(op);
    if (link?.seenBy.chain === known.chain && link.depth <= known.depth) return;
    const seen = this.observerOf(op) as Observation | undefined;
    if (seen !== undefined && this.isKnown(seen.read)) this.cite(seen);
  }

  private isKnown(op: number): boolean {
    return this.operations.ret(op) <= this.operations.ret(this.lastRead);
  }

  private cite({ read, witnesses }: Observation): string {
    this.core.push(...witnesses);
    return this.name(read);
  }

  /** Describes an operation and adds it to the core. The value of a read is omitted, because it can be long. */
  private name(op: number): string {
    if (op === INITIAL) return 'the initial value';
    const { operations } = this;
    const { history, part } = operations.subproblem;
    const link = this.chains.linkOf.get(op);
    this.core.push(op, ...(link?.witnesses ?? []));
    const index = `(index ${history.index(part.ops[op]!)})`;
    if (!operations.is('read', op)) {
      if (operations.is('append', op) && operations.appends.get(operations.value(op))?.length !== 1)
        this.namesRepeatedAppend = true;
      return `the ${operations.is('write', op) ? 'write' : 'append'} of ${show(operations.value(op))} ${index}`;
    }
    const key = keyOfPart(history, part);
    const object = key === undefined || op !== this.lastRead ? '' : ` of ${show(key)}`;
    return `the read${object} by process ${history.processName(part.ops[op]!)} ${index}`;
  }

  /** An operation that returns after the last read contributes only its invocation, so it is not in the core. */
  private decision(anomaly: string, text: string): Illegal {
    const core = this.core.filter((op) => this.isKnown(op));
    const note = this.namesRepeatedAppend ? `; ${repetitionNote}` : '';
    return { ...contradiction(core, `${anomaly}: ${text}${note}`), anomaly };
  }
}
