import { withRest } from './generator/combinators.ts';
import type { Context, Generator } from './generator/generator.ts';
import type { Workload } from './workload.ts';

export type LockGenerators = Pick<Workload, 'load' | 'final' | 'leaseMs'>;

/**
 * The generators of a lock workload that has not been configured. A user's workload may call them from its own `load` or
 * `final`, where only the context has the system.
 */
export const forAnySystem = (generatorsFor: (system: Context['system']) => LockGenerators): LockGenerators => ({
  ...generatorsFor(undefined),
  load: (series, nodes) => deferred(({ system }) => generatorsFor(system).load(series, nodes)),
  final: (nodes, keys) => deferred(({ system }) => generatorsFor(system).final(nodes, keys)),
});

/** Puts the system into the context of a user's generator. */
export const onSystem = (system: Context['system'], inner: Generator): Generator => ({
  next(context) {
    const next = inner.next({ ...context, system });
    return next.kind === 'done' ? next : withRest(next, onSystem(system, next.rest));
  },
  update: (completed) => onSystem(system, inner.update(completed)),
});

const deferred = (create: (context: Context) => Generator): Generator => ({
  next: (context) => create(context).next(context),
  update() {
    return this;
  },
});
