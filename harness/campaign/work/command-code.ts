/** The code of one command, and whether the command may continue work that was done earlier. */
import type { Notify } from '../../environments/cluster/descriptor.ts';
import { UsageError } from '../../support/errors.ts';
import { oneLine } from '../../support/terminal.ts';
import { builtInCode, codeVersion, declaredVersion, projectBehind } from './code-version.ts';
import { type CodeState, CodeWatch, describeFiles } from './code-watch.ts';

export interface CommandCode {
  /** As it was when the command started. @throws UsageError if the project is too large */
  version(): string;
  readonly watch: CodeWatch;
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
  return { version, watch: new CodeWatch(project, notify) };
}

/**
 * Compares file by file if the earlier command stored its `state`, because the version also changes with the files that
 * its runs wrote, and does not cover the programs. `subject` begins the message. @throws UsageError
 */
export async function requireSameCode(
  { version, watch }: CommandCode,
  earlier: { readonly version: string; readonly state: CodeState | undefined },
  subject: string,
): Promise<void> {
  const refusal = (why: string) => new UsageError(oneLine(`--resume: ${subject} ${why}; omit --resume to start again`));
  const current = version();
  if (earlier.state?.faultline === builtInCode() && declaredVersion() === undefined) {
    const names = await watch.differencesFrom(earlier.state);
    if (names.length > 0) throw refusal(`other code: ${describeFiles(names)} changed`);
  } else if (earlier.version !== current) throw refusal(`${earlier.version}, but this is ${current}`);
}
