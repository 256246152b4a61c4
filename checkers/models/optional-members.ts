/**
 * No verdict depends on these members, and a model may use their names for something else. So one that does not behave
 * as documented is ignored.
 */
import type { AnyModel } from './model.ts';

type Name = 'orderHint' | 'showOperation';

export const hasMember = (model: Pick<AnyModel, Name>, name: Name): boolean => typeof model[name] === 'function';

export const boundMembers = (model: Pick<AnyModel, Name>): Pick<AnyModel, Name> => ({
  ...(typeof model.orderHint === 'function' && { orderHint: model.orderHint.bind(model) }),
  ...(typeof model.showOperation === 'function' && { showOperation: model.showOperation.bind(model) }),
});

export function orderHintOf(model: AnyModel, input: unknown, seen: unknown): number | undefined {
  const hint = call(model, 'orderHint', input, seen);
  return typeof hint === 'number' ? hint : undefined;
}

export function shownOperation(model: AnyModel, input: unknown, seen: unknown): string | undefined {
  const text = call(model, 'showOperation', input, seen);
  return typeof text === 'string' ? text : undefined;
}

function call(model: AnyModel, name: Name, input: unknown, seen: unknown): unknown {
  try {
    return hasMember(model, name) ? model[name]?.(input, seen) : undefined;
  } catch {
    return undefined;
  }
}
