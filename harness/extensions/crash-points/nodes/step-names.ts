/**
 * Names file operations so that the names recur in another run. The context of an operation is the previous one on the
 * same file, because threads reorder the operations on different files.
 */
import { dirname } from 'node:path';
import type { FileOperation } from '../../../environments/tracer/disk/file-operation.ts';
import { FileNames } from '../file-names.ts';

/** For one incarnation of a node. */
export class StepNames {
  /** By file or directory. */
  readonly #previous = new Map<string, string>();
  readonly #files: FileNames;

  constructor(files = new FileNames()) {
    this.#files = files;
  }

  next({ kind, name, to }: FileOperation): string {
    const own = `${kind} ${kind === 'write' ? 'to' : 'of'} ${this.#files.record(name)}`;
    const previous = kind === 'creation' || kind === 'removal' ? undefined : this.#previous.get(name);
    this.#previous.delete(name);
    if (kind !== 'removal') this.#previous.set(to ?? name, `its ${kind}`);
    if (['creation', 'removal', 'rename'].includes(kind)) this.#previous.set(dirname(to ?? name), `the ${own}`);
    return own + (to === undefined ? '' : ` to ${this.#files.record(to)}`) + (previous ? ` (after ${previous})` : '');
  }
}
