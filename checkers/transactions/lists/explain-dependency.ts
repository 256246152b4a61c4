import { ABSENT } from '../../history/history.ts';
import { EMPTY } from '../../history/tables/list-index.ts';
import { type DependencyExplainer, rowPairExplainer } from '../explain.ts';
import { RW, WR } from '../graph.ts';
import type { MicroOperations } from '../micro-operations.ts';
import { describeAppend, describeRead, elementText } from './describe.ts';
import type { ListAnalysis } from './lists.ts';

/** Reconstructs the reason for a dependency between two list-append transactions. */
export function listDependencyExplainer(
  micro: MicroOperations,
  { seen, writers, longest }: ListAnalysis,
): DependencyExplainer {
  const { op, key } = micro;

  return rowPairExplainer(micro, (a, b, kind, name) => {
    if (kind === WR) {
      if (!micro.isWrite(a) || indexInRead(a, b) === ABSENT) return undefined;
      return `${name(op[a]!)} ${describeAppend(micro, a)}, and ${name(op[b]!)} read it`;
    }
    if (kind === RW) {
      if (seen[a] === ABSENT || !micro.isWrite(b) || indexInRead(b, a) !== ABSENT) return undefined;
      return `${name(op[a]!)} ${describeRead(micro, a)}, without the ${elementText(micro, b)} that ${name(op[b]!)} appended`;
    }
    const reader = longest[key[a]!]!;
    if (!micro.isWrite(a) || !micro.isWrite(b) || reader === ABSENT) return undefined;
    const first = indexInRead(a, reader);
    const second = indexInRead(b, reader);
    if (first === ABSENT || (second !== ABSENT && second < first)) return undefined;
    const both = `${name(op[a]!)} ${describeAppend(micro, a)} and ${name(op[b]!)} appended ${elementText(micro, b)}`;
    const witness = name(op[reader]!);
    if (second !== ABSENT) return `${both}, which ${witness} read in this order`;
    return `${both}, and ${witness} read the ${elementText(micro, a)} without the ${elementText(micro, b)}`;
  });

  /**
   * The position of an appended element in the list that a read returned, or `ABSENT`. For duplicates, the first
   * position.
   */
  function indexInRead(append: number, read: number): number {
    const { lists } = micro.atoms;
    const element = writers.valueOf(append);
    let place = ABSENT;
    if (seen[read] === ABSENT || element === ABSENT) return ABSENT;
    for (let list = seen[read]!; list !== EMPTY; list = lists.beginning(list)) {
      if (lists.last(list) === element) place = 0;
      else if (place !== ABSENT) place++;
    }
    return place;
  }
}
