/** The state of an unfinished soak's code, in `store/.resume/ID.code`. It is too large to be rewritten with the record. */
import { mkdirSync, readFileSync, rmdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { z } from 'zod';
import { attempt } from '../../config/programs/files.ts';
import type { Notify } from '../../environments/descriptor.ts';
import { type CodeWatch, codeState } from '../work/code-watch.ts';
import { forwarding } from '../work/forwarding.ts';
import type { Executor } from '../work/unit.ts';
import { readSoakRecord } from './record.ts';

const soakCode = z.object({
  /** The argument of `commandCode`. */
  systems: z.array(z.string()),
  state: codeState,
  /** What changed while the soak was running. Its totals then mix two versions. */
  changed: z.array(z.string()),
});

const pathOf = (store: string, id: string): string => join(store, '.resume', `${id}.code`);

/** Undefined for a soak of a reference system, or of an earlier version. */
export const readSoakCode = (store: string, id: string): z.infer<typeof soakCode> | undefined =>
  attempt(() => soakCode.parse(JSON.parse(readFileSync(pathOf(store, id), 'utf8'))));

/** Stores the state before the soak receives a result that it applies to. */
export function storingSoakCode(
  inner: Executor,
  { store, id, systems }: { readonly store: string; readonly id: string; readonly systems: readonly string[] },
  watch: CodeWatch,
  notify: Notify,
): Executor {
  const path = pathOf(store, id);
  let saved = '0 0';
  function save(): void {
    const { revision, changed } = watch;
    if (saved === `${revision} ${changed.length}`) return;
    saved = `${revision} ${changed.length}`;
    try {
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, JSON.stringify({ systems, state: watch.state, changed }));
    } catch (error) {
      notify(`--resume will not notice changed programs: ${(error as Error).message}`);
    }
  }
  return forwarding(inner, {
    simulate: (unit, signal) => inner.simulate(unit, signal).finally(save),
    async [Symbol.asyncDispose]() {
      await inner[Symbol.asyncDispose]();
      if ((await readSoakRecord(store, id))?.state !== 'ended') return;
      attempt(() => rmSync(path));
      attempt(() => rmdirSync(dirname(path)));
    },
  });
}
