import type { Executor, WorkUnit } from '../../run/jobs/job.ts';

/** An executor that differs from `inner` only in the given members. */
export const forwarding = <Unit extends WorkUnit, Result>(
  inner: Executor<Unit, Result>,
  own: Partial<Executor<Unit, Result>>,
): Executor<Unit, Result> =>
  new Proxy(inner, {
    get(_, name: keyof Executor) {
      const member = own[name] ?? inner[name];
      // Not `bind`: in Node 24, `await using` rejects a bound function.
      return typeof member === 'function' ? (...args: unknown[]) => Reflect.apply(member, inner, args) : member;
    },
  });
