import { ignoresNilReads, isRead } from '../../../checkers/linearizability/nil-reads.ts';
import type { AnyModel } from '../../../checkers/models/model.ts';
import { type Args, flag, warn } from '../command.ts';
import type { PropertyCheck } from './property-check.ts';

/** Warns about flags that apply to none of the checks of a file. */
export function warnIgnoredChecks(args: Args, file: string, properties: readonly PropertyCheck[]): void {
  const ignore = (name: string, why: string): void => warn(`--${name} is ignored for '${file}': ${why}`);
  if (!properties.some(({ kind }) => kind === 'linearizable')) {
    if (flag(args, 'per-key')) ignore('per-key', 'it applies only to checks of linearizability');
    if (args.explain === false) ignore('no-explain', 'it applies only to checks of linearizability');
  }
  // Without a model, `propertyCheckOf` reports the remaining flags.
  const model = args.model === undefined ? undefined : modelOf(properties[0]!);
  // A user-defined model is not type-checked.
  if (model === undefined || !Array.isArray(model.operations)) return;
  if (args['failed-cas'] === 'assert' && !model.operations.includes('cas'))
    ignore('failed-cas', `${model.name} has no cas operation`);
  if (args['nil-reads'] === 'unknown' && !model.operations.some((f) => isRead(model, f)))
    ignore('nil-reads', `${model.name} has no read operation`);
  if (args['nil-reads'] === 'unknown' && ignoresNilReads(model))
    ignore('nil-reads', 'a counter may read nil before its first addition, and was lost if it does so later');
}

export function modelOf(property: PropertyCheck): AnyModel | undefined {
  if (property.kind === 'linearizable') return property.checker.asks.model;
  return property.kind === 'sequential' ? property.model : undefined;
}
