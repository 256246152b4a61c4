interface Registry {
  /** By message: what the warning is about, and the number of its latest occurrence. */
  readonly warnings: Map<string, { readonly subject: string | undefined; readonly number: number }>;
  occurrences: number;
}

/** A user's config may import another copy of this module than the one that executes the run. */
const key = Symbol.for('faultline.warnings');
const shared = globalThis as { [key]?: Registry };
shared[key] ??= { warnings: new Map(), occurrences: 0 };
const registry = shared[key];
const { warnings } = registry;

/**
 * Reports a part of a user's definition that has no effect. It is not an error, because the rest still works. A warning
 * that arises before a run needs the name of its system or workload as `subject`, to reach that run's verdict.
 */
export function warnOnce(message: string, subject?: string): void {
  if (!warnings.has(message)) process.stderr.write(`faultline: warning: ${message.replaceAll(/\p{Cc}/gu, ' ')}\n`);
  warnings.set(message, { subject, number: ++registry.occurrences });
}

/** The returned function lists the warnings about these subjects, and those without one that occur from now on. */
export function watchWarnings(subjects: readonly string[]): () => string[] {
  const before = registry.occurrences;
  return () =>
    [...warnings]
      .filter(([, { subject, number }]) => (subject === undefined ? number > before : subjects.includes(subject)))
      .map(([message]) => message);
}
