import type { Executor } from '../../run/jobs/job.ts';

/** An executor that differs from `inner` only in the given members. */
export const forwarding = (inner: Executor, own: Partial<Executor>): Executor =>
  new Proxy(inner, {
    get(_, name: keyof Executor) {
      const member = own[name] ?? inner[name];
      // Not `bind`: in Node 24, `await using` rejects a bound function.
      return typeof member === 'function' ? (...args: unknown[]) => Reflect.apply(member, inner, args) : member;
    },
  });
