import type { Value } from '../../history/operation.ts';
import { canonical } from '../../history/tables/values.ts';
import type { MicroOperation } from '../../models/multi-register.ts';
import type { Part } from '../part.ts';
import { type ClassTable, DROPPED } from './class-table.ts';

/**
 * R6 for the model `multi-register`: drops each indeterminate transaction that wrote no value which a read of the same
 * register returned. No read takes its value from it, so removing it from a linearization changes no result.
 */
export function dropUnreadTransactions({ definite }: Part, classOf: Int32Array, classes: ClassTable): void {
  if (!definite.includes(0)) return;
  const stepsOf = (opClass: number): readonly MicroOperation[] =>
    opClass === DROPPED ? [] : (classes.inputs[opClass] as readonly MicroOperation[]);
  const read = new Set<string>();
  for (const opClass of classOf) {
    const results = classes.seen[opClass] as readonly Value[] | undefined;
    if (results === undefined) continue;
    for (const [at, step] of stepsOf(opClass).entries()) if (step.kind === 'read') read.add(nameOf(step, results[at]!));
  }
  const wasRead = (step: MicroOperation): boolean => step.kind === 'write' && read.has(nameOf(step, step.value));
  for (const [op, opClass] of classOf.entries())
    if (definite[op] === 0 && !stepsOf(opClass).some(wasRead)) classOf[op] = DROPPED;
}

const nameOf = ({ register }: MicroOperation, value: Value): string => `${register} ${canonical(value)}`;
