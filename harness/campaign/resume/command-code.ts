/** The code of one command, and whether the command may continue work that was done earlier. */

import { builtInCode, codeVersion, declaredVersion, projectBehind } from '../../config/code/code-version.ts';
import type { Notify } from '../../environments/cluster/descriptor.ts';
import type { Executor, WorkUnit } from '../../run/jobs/job.ts';
import { UsageError } from '../../support/errors.ts';
import { oneLine } from '../../support/terminal.ts';
import { CodeDigest, type CodeState, describeFiles } from './code-digest.ts';
import { forwarding } from './forwarding.ts';

export interface CommandCode {
  /** As it was when the command started. @throws UsageError if the project is too large */
  version(): string;
  readonly digest: CodeDigest;
}

/** `systems` as for `codeVersion`. */
export function commandCode(systems: readonly string[], notify: Notify): CommandCode {
  const project = projectBehind(systems);
  const version = (): string => codeVersion(systems);
  try {
    // Caches the digest of the project. faultline's own version needs git, which most short commands can do without.
    if (project.definitions.length > 0) version();
  } catch {
    // Only a command that needs the version fails.
  }
  return { version, digest: new CodeDigest(project, notify) };
}

/** Adds the programs of each job to the digest, and reports a change of the code at the end, below the summary. */
export function reportingChanges<Unit extends WorkUnit, Result>(
  inner: Executor<Unit, Result>,
  digest: CodeDigest,
  notify: Notify,
): Executor<Unit, Result> {
  return forwarding(inner, {
    run: (unit, signal) => digest.include(unit.request).then(() => inner.run(unit, signal)),
    [Symbol.asyncDispose]() {
      digest.compare();
      const why = `${describeFiles(digest.changed)} changed while this command was running`;
      if (digest.changed.length > 0)
        notify(oneLine(`warning: ${why}; its results may be about either version, so repeat it`));
      return inner[Symbol.asyncDispose]();
    },
  });
}

/**
 * Compares file by file if the earlier command stored its state, because the version also changes with the files that
 * its runs wrote, and does not cover the programs. `subject` begins the message. @throws UsageError
 */
export async function requireSameCode(
  { version, digest }: CommandCode,
  earlier: { readonly version: string; readonly codeState?: CodeState; readonly changed?: readonly string[] },
  subject: string,
): Promise<void> {
  const refusal = (why: string) => new UsageError(oneLine(`--resume: ${subject} ${why}; omit --resume to start again`));
  const current = version();
  if (earlier.changed?.length) throw refusal(`two versions: ${describeFiles(earlier.changed)} changed meanwhile`);
  if (earlier.codeState?.faultline === builtInCode() && declaredVersion() === undefined) {
    const names = await digest.differencesFrom(earlier.codeState);
    if (names.length > 0) throw refusal(`other code: ${describeFiles(names)} changed`);
  } else if (earlier.version !== current) throw refusal(`${earlier.version}, but this is ${current}`);
}
