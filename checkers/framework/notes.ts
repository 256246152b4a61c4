import type { History } from '../history/history.ts';

/** Observations that do not affect the verdict. Each kind is counted and described by its first occurrence. */
export class Notes {
  private readonly history: History;
  private readonly kinds = new Map<string, { readonly first: string; count: number }>();

  constructor(history: History) {
    this.history = history;
  }

  /** `describe` is called only for the first note of a kind. It returns the message and the operation concerned, if any. */
  add(kind: string, describe: () => readonly [what: string, op?: number]): void {
    const known = this.kinds.get(kind);
    if (known !== undefined) {
      known.count++;
      return;
    }
    const [message, op] = describe();
    this.kinds.set(kind, {
      first: op === undefined ? message : `${message} (index ${this.history.index(op)})`,
      count: 1,
    });
  }

  details(): { readonly notes?: readonly string[] } {
    if (this.kinds.size === 0) return {};
    const notes = [...this.kinds.values()].map(({ first, count }) =>
      count === 1 ? first : `${first}, and ${count - 1} more like it`,
    );
    return { notes };
  }
}

/**
 * The notes of a finding: irregularities in the history that do not affect the verdict.
 *
 * @example
 * import { bank, notesOf, readHistory } from 'faultline/checkers';
 *
 * const read = readHistory(`
 * {"process":0,"type":"invoke","f":"read"}
 * {"process":0,"type":"ok","f":"read","value":{"a":-1,"b":11}}
 * `);
 * const limits = { timeMs: 1000, memoryBytes: 2 ** 30, now: () => performance.now() };
 * if (read.kind === 'history') console.log(notesOf(bank().check(read.history, limits).details).length); // 1
 */
export function notesOf(details: Readonly<Record<string, unknown>> | undefined): readonly string[] {
  const notes = details?.notes;
  return Array.isArray(notes) ? notes.filter((note) => typeof note === 'string') : [];
}
