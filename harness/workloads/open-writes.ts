import type { Value } from '../../checkers/history/operation.ts';
import { isRead } from './effects.ts';
import { withRest } from './generator/combinators.ts';
import type { ClientOperation, Generator } from './generator/generator.ts';

/** A checker may have to try each subset of them, in any order. */
const maxOpenWrites = 14;

const writes = ({ f, value }: ClientOperation): boolean => !isRead(f, value);

/**
 * Ends the generator of one key once too many of its writes are in flight or have an unknown outcome, as during an outage.
 * `perKey` then goes on with a new key.
 */
export const withFewOpenWrites = (key: Value, inner: Generator, open = 0): Generator => ({
  next(context) {
    if (open >= maxOpenWrites) return { kind: 'done' };
    const next = inner.next(context);
    if (next.kind === 'done') return next;
    const isWrite = next.kind === 'operation' && writes(next.operation);
    return withRest(next, withFewOpenWrites(key, next.rest, open + Number(isWrite)));
  },
  update(completed) {
    const { operation, type } = completed;
    const isClosed = operation.key === key && type !== 'info' && writes(operation);
    const rest = inner.update(completed);
    return rest === inner && !isClosed ? this : withFewOpenWrites(key, rest, open - Number(isClosed));
  },
});
