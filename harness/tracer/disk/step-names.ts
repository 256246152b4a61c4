/**
 * Names file operations so that the names recur in another run. The context of an operation is the previous one on the
 * same file, because threads reorder the operations on different files.
 */
import { dirname } from 'node:path';
import type { FileOperation } from './file-operation.ts';

const uuid = /[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}/gi;
/** As `mkstemp` and its equivalents generate them. */
const temporaryName = /(?<=\btmp[.-]?)\w{6,}/g;

function isGenerated(word: string): boolean {
  if (/^[\da-f]+$/i.test(word)) return /\d/.test(word) || word.length >= 8;
  const changesOfClass = word.match(/\d(?=[a-z])|[a-z](?=\d)/gi)?.length ?? 0;
  return word.length >= 6 && (changesOfClass > 1 || /[a-z][A-Z]($|[^a-z])|[A-Z]{2}[a-z]/.test(word));
}

/** Replaces counters, random names, and the characters that would be ambiguous in `--at`, with `*`. */
export const patternOf = (name: string): string =>
  name
    .replaceAll(uuid, '*')
    .replaceAll(temporaryName, '*')
    .replaceAll(/[a-z\d]+/gi, (word) => (isGenerated(word) ? '*' : word))
    .replaceAll(/[^\p{L}./_+@%=~$-]/gu, '*')
    .replaceAll(/\*([-_.]?\*)+/g, '*');

/** For one incarnation of a node. */
export class StepNames {
  /** By file or directory. */
  readonly #previous = new Map<string, string>();

  next({ kind, name, to }: FileOperation): string {
    const own = `${kind} ${kind === 'write' ? 'to' : 'of'} ${patternOf(name)}`;
    const previous = kind === 'creation' || kind === 'removal' ? undefined : this.#previous.get(name);
    this.#previous.delete(name);
    if (kind !== 'removal') this.#previous.set(to ?? name, `its ${kind}`);
    if (['creation', 'removal', 'rename'].includes(kind)) this.#previous.set(dirname(to ?? name), `the ${own}`);
    return own + (to === undefined ? '' : ` to ${patternOf(to)}`) + (previous ? ` (after ${previous})` : '');
  }
}
