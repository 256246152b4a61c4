/** Evaluates linked modules in the order of the ECMAScript standard, including cycles and top-level `await`. */
import type { ModuleRecord } from './module-record.ts';

interface Progress {
  readonly record: ModuleRecord;
  /** Its index in the depth-first search, and the lowest index that it reaches. */
  readonly index: number;
  lowLink: number;
  /** The first module of its cycle. Undefined while the search is inside that cycle. */
  root?: Progress;
  /** Defined while it waits for a dependency or for its own `await`. Modules that become ready run in this order. */
  asyncOrder?: number | undefined;
  pendingDependencies: number;
  failure?: { readonly error: unknown };
  readonly dependents: Progress[];
  readonly waiters: { resolve(): void; reject(error: unknown): void }[];
}

export const hasAwait = ({ source }: ModuleRecord): boolean => source.format === 'module' && source.isAsync;

export class Evaluation {
  readonly #progress = new Map<ModuleRecord, Progress>();
  #asyncCount = 0;

  isRunning(record: ModuleRecord): boolean {
    const progress = this.#progress.get(record);
    return progress !== undefined && progress.root === undefined;
  }

  /** Returns a promise only if the module has to wait. */
  evaluate(record: ModuleRecord): Promise<void> | undefined {
    const stack: Progress[] = [];
    try {
      const { asyncOrder, waiters } = this.#visit(record, stack);
      if (asyncOrder === undefined) return undefined;
      return new Promise((resolve, reject) => waiters.push({ resolve, reject }));
    } catch (error) {
      for (const one of stack) Object.assign(one, { root: one, failure: { error } });
      throw error;
    }
  }

  /** Returns what an importer has to wait for. */
  #visit(record: ModuleRecord, stack: Progress[]): Progress {
    const known = this.#progress.get(record);
    if (known !== undefined) {
      const failure = known.failure ?? known.root?.failure;
      if (failure !== undefined) throw failure.error;
      return known.root ?? known;
    }
    const index = this.#progress.size;
    const own: Progress = { record, index, lowLink: index, pendingDependencies: 0, dependents: [], waiters: [] };
    this.#progress.set(record, own);
    stack.push(own);
    for (const dependency of record.dependencies!) {
      const other = this.#visit(dependency, stack);
      if (other.root === undefined && stack.includes(other)) own.lowLink = Math.min(own.lowLink, other.lowLink);
      if (other.asyncOrder === undefined) continue;
      own.pendingDependencies++;
      other.dependents.push(own);
    }
    if (own.pendingDependencies > 0 || hasAwait(record)) own.asyncOrder = this.#asyncCount++;
    if (own.pendingDependencies === 0) this.#run(own);
    if (own.lowLink === index) for (const member of stack.splice(stack.indexOf(own))) member.root = own;
    return own;
  }

  #run(progress: Progress): void {
    const { source, body } = progress.record;
    const step = source.format === 'synthetic' ? source.evaluate() : body!.next();
    if (step instanceof Promise)
      step.then(
        () => this.#onFulfilled(progress),
        (error: unknown) => this.#fail(progress, error),
      );
  }

  #onFulfilled(progress: Progress): void {
    if (progress.failure !== undefined) return;
    this.#finish(progress);
    const ready = new Set([progress]);
    for (const one of ready) {
      if (one !== progress && hasAwait(one.record)) continue;
      for (const dependent of one.dependents)
        if (!dependent.root?.failure && --dependent.pendingDependencies === 0) ready.add(dependent);
    }
    for (const one of [...ready].slice(1).sort((a, b) => a.asyncOrder! - b.asyncOrder!)) {
      if (one.failure !== undefined) continue;
      try {
        this.#run(one);
        if (!hasAwait(one.record)) this.#finish(one);
      } catch (error) {
        this.#fail(one, error);
      }
    }
  }

  #finish(progress: Progress): void {
    progress.asyncOrder = undefined;
    for (const { resolve } of progress.waiters) resolve();
  }

  #fail(progress: Progress, error: unknown): void {
    if (progress.failure !== undefined) return;
    progress.failure = { error };
    for (const { reject } of progress.waiters) reject(error);
    for (const dependent of progress.dependents) this.#fail(dependent, error);
  }
}
