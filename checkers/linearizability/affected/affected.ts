import { type Affected, packOperations } from '../../affected.ts';
import type { History } from '../../history/history.ts';
import type { AnyModel } from '../../models/model.ts';
import { interpret } from '../interpret.ts';
import { split } from '../part.ts';
import type { Subproblem } from '../procedure.ts';
import { cellAnomalies } from './cells.ts';

/** Collects the anomalous operations of all violated keys, grouped by kind of anomaly. */
export class AnomalyCollector {
  private readonly byKind = new Map<string, number[]>();

  get any(): boolean {
    return this.byKind.size > 0;
  }

  /** `operation` is the violating operation. It is recorded as `unexplained` if no more specific anomaly is found. */
  add(subproblem: Subproblem, operation?: number): void {
    const cell = cellAnomalies(subproblem);
    if (cell?.lost !== undefined) this.record('lost', [cell.lost]);
    this.record('stale', cell?.stale ?? []);
    this.record('unwritten', cell?.unwritten ?? []);
    const isKnown = cell !== undefined && cell.stale.length + cell.unwritten.length > 0;
    if (!isKnown && operation !== undefined) this.record('unexplained', [operation]);
  }

  affected(max?: number): Affected {
    return Object.fromEntries(Array.from(this.byKind, ([kind, operations]) => [kind, packOperations(operations, max)]));
  }

  private record(kind: string, operations: readonly number[]): void {
    if (operations.length === 0) return;
    const known = this.byKind.get(kind) ?? [];
    this.byKind.set(kind, known);
    for (const operation of operations) known.push(operation);
  }
}

/**
 * Finds the register anomalies that show as a contradiction between two operations, in linear time and without deciding
 * linearizability. Empty for other models. The limits of a check do not apply.
 */
export function registerAnomalies(model: AnyModel, given: History): Affected {
  const anomalies = new AnomalyCollector();
  if (model.cell !== undefined) {
    const { initial } = model;
    const { history } = interpret(model, given);
    for (const part of split(history, model.partition, 'ignore')) anomalies.add({ history, part, model, initial });
  }
  return anomalies.affected(Number.POSITIVE_INFINITY);
}
