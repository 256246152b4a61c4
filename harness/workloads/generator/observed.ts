import { withRest } from './combinators.ts';
import type { Completed, Context, Generator } from './generator.ts';

/** Reports each completion, and adds `more` to the context of the generator. */
export const observed = (
  inner: Generator,
  onCompleted: (completed: Completed) => void,
  more: Partial<Context> = {},
): Generator => ({
  next(context) {
    const next = inner.next({ ...context, ...more });
    return next.kind === 'done' ? next : withRest(next, observed(next.rest, onCompleted, more));
  },
  update(completed) {
    onCompleted(completed);
    return observed(inner.update(completed), onCompleted, more);
  },
});
