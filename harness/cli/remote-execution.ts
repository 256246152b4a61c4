/** The flags with which an extension lets other machines execute the jobs of a command. */
import type { Options } from 'yargs';
import type { CodeDigest } from '../campaign/resume/code-digest.ts';
import type { Executor, WorkUnit } from '../run/jobs/job.ts';
import type { Args } from './command.ts';

export interface ExecutorFlags {
  readonly options: Readonly<Record<string, Options>>;
  /** The flag that says where the other machines are. Its value is optional, and may contain a password. */
  readonly addressFlag: string;
  /** Undefined if the flags leave the jobs on this machine. @throws UsageError */
  select(args: Args): RemoteExecution | undefined;
}

export interface RemoteExecution {
  /** @throws UsageError, with the remedy, if no other machine could execute the unit */
  requireAdmissible(unit: WorkUnit): Promise<void>;
  open<Unit extends WorkUnit, Result>(command: SubmittingCommand): Promise<Executor<Unit, Result>>;
}

export interface SubmittingCommand {
  /** Unique to the command, and the same when it is resumed. */
  readonly submission: string;
  readonly store: string;
  readonly signal: AbortSignal;
  readonly digest: CodeDigest;
}
