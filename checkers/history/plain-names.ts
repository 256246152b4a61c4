import { ABSENT } from './absent.ts';
import { Columns } from './columns.ts';
import type { History } from './history.ts';
import type { ReadOptions } from './read-options.ts';

/** Other tools' names for the operations of the built-in models, with the phase that each name implies. */
export const aliases: readonly (readonly [alias: string, name: string, phase?: string])[] = [
  ['get', 'read'],
  ['put', 'write'],
  ['final-read', 'read', 'final'],
  ['final_read', 'read', 'final'],
];

/**
 * Replaces aliases with the models' operation names, in place. An alias is kept if the checker supports it, or if the
 * caller requested it with a rename such as `get=get` or `read=get`.
 */
export function plainNames(history: History, { operations, rename }: Pick<ReadOptions, 'operations' | 'rename'>): void {
  const { names, f } = history;
  for (const [alias, name, phase] of aliases) {
    const from = names.find(alias);
    const isRequested = rename?.[alias] === alias || (phase === undefined && rename?.[name] === alias);
    if (from === ABSENT || isRequested || operations?.includes(alias)) continue;
    const to = names.intern(name);
    for (let op = 0; op < f.length; op++) {
      if (f[op] !== from) continue;
      f[op] = to;
      if (phase !== undefined && history instanceof Columns)
        history.rare.phases.set(op, history.rare.labels.intern(phase));
    }
  }
}
