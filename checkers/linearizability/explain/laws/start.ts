import type { Value } from '../../../history/operation.ts';
import { isInexact, plus } from '../../../models/amounts.ts';
import type { KvInput } from '../../../models/kv.ts';
import type { LockInput, LockResponse } from '../../../models/lease.ts';
import type { AnyModel } from '../../../models/model.ts';
import type { Subject } from './laws.ts';

/** The return type of `Laws.startsFrom`. */
type Start = { readonly state: unknown } | undefined;

function holding(model: AnyModel, value: Value): Start {
  const start = model.startingFrom(value);
  return start.kind === 'state' ? { state: start.state } : undefined;
}

/** A read or successful compare-and-set reveals the previous value. For a write, the previous value is irrelevant. */
export function cellStart(input: unknown, seen: unknown, { model, initial }: Subject): Start {
  const request = input as KvInput;
  switch (request.kind) {
    case 'read':
      return seen === undefined ? undefined : holding(model, seen as Value);
    case 'write':
      return { state: initial };
    case 'cas':
      return seen === true ? holding(model, request.from) : undefined;
    case 'delete':
      return seen === undefined ? { state: initial } : seen === false ? holding(model, null) : undefined;
    case 'add':
      return typeof seen === 'number' ? before(model, seen, request.delta) : undefined;
    case 'compare-and-delete':
    case 'append':
      return undefined;
    default:
      return request satisfies never;
  }
}

/** A read reveals the total, and so does an addition that returned the new total. */
export function counterStart(input: unknown, seen: unknown, { model }: Subject): Start {
  const { kind, delta } = input as { readonly kind: 'read' | 'add'; readonly delta?: number };
  // A counter that reads 0 may not exist yet, and that state allows everything that a total of 0 does.
  if (kind === 'read' && (seen === null || seen === 0)) return holding(model, null);
  if (typeof seen !== 'number' || isInexact(seen)) return undefined;
  return before(model, seen, kind === 'read' ? 0 : delta!);
}

/** The state from which adding `delta` yields `total`, unless precision is lost. */
function before(model: AnyModel, total: number, delta: number): Start {
  const start = plus(total, -delta);
  return plus(start, delta) === total ? holding(model, start) : undefined;
}

/** Every result of a write-once register is the chosen value. */
export function writeOnceStart(_input: unknown, seen: unknown, { model }: Subject): Start {
  return seen === undefined ? undefined : holding(model, seen as Value);
}

/** Every result of an ownerless mutex reveals whether it was held. */
export function mutexStart(input: unknown, seen: unknown, { model }: Subject): Start {
  if (typeof seen !== 'boolean') return undefined;
  return holding(model, ((input as { readonly kind: string }).kind === 'release') === seen);
}

/**
 * A grant determines the next state. Earlier state can only restrict it: a lease that had to expire first, or tokens
 * already issued.
 */
export function lockStart(input: unknown, seen: unknown, { model }: Subject): Start {
  const granted = (input as LockInput).kind === 'acquire' && (seen as LockResponse | undefined)?.granted === true;
  return granted ? { state: model.initial } : undefined;
}

/** A dequeue from an empty queue. */
export function queueStart(input: unknown, seen: unknown, { model }: Subject): Start {
  return (input as { readonly kind: string }).kind === 'dequeue' && seen === null ? holding(model, []) : undefined;
}
