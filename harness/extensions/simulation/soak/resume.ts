import { Checkpoint } from '../../../campaign/resume/checkpoint.ts';
import { commandCode, requireSameCode } from '../../../campaign/resume/command-code.ts';
import type { Notify } from '../../../environments/cluster/descriptor.ts';
import { UsageError } from '../../../support/errors.ts';
import { isActive, isSilent, readSoakRecord, type SoakRecord, soakIds, soakPath } from './record.ts';

/** Holds the state of a soak's code, which is too large to be rewritten with the record. `systems` as for `commandCode`. */
export async function soakCheckpoint(store: string, id: string, systems: readonly string[], notify: Notify) {
  const onUnwritable = (why: string): void => notify(`--resume will not notice changed programs: ${why}`);
  const options = { store, settings: ['soak', id], code: commandCode(systems, notify), onUnwritable };
  return (await Checkpoint.open(options)) ?? new Checkpoint(options);
}

/** The newest unfinished soak with the same settings. @throws UsageError if it has other code, or is still running */
export async function resumableSoak(
  store: string,
  { question, code, submitter }: Pick<SoakRecord, 'question' | 'code' | 'submitter'>,
  systems: readonly string[],
  now: Date,
  notify: Notify,
): Promise<[SoakRecord, Checkpoint] | undefined> {
  let hasLaterEnded = false;
  for (const id of await soakIds(store)) {
    const record = await readSoakRecord(store, id);
    if (record === undefined) notify(`--resume: skipping ${soakPath(store, id)}, which is not a readable soak record`);
    if (record?.question !== question) continue;
    hasLaterEnded ||= record.state === 'ended';
    if (record.state === 'ended') continue;
    let checkpoint: Checkpoint;
    try {
      checkpoint = await soakCheckpoint(store, id, systems, notify);
      const current = { ...checkpoint.code, version: () => code };
      await requireSameCode(current, { version: record.code, ...checkpoint.earlierCode }, `soak ${id} ran with`);
    } catch (error) {
      // The user has already started again, as the error advises.
      if (hasLaterEnded && error instanceof UsageError) continue;
      throw error;
    }
    const { host, pid } = record.submitter;
    if (isActive(record) && !isSilent(record, now) && host === submitter.host && pid !== submitter.pid && exists(pid))
      throw new UsageError(`--resume: soak ${id} is still running, in process ${pid}; stop it first`);
    return [{ ...record, submitter }, checkpoint];
  }
  return undefined;
}

function exists(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}
