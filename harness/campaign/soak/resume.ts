import { UsageError } from '../../support/errors.ts';
import { isActive, isSilent, readSoakRecord, type SoakRecord, soakIds, soakPath } from './record.ts';

/** The newest unfinished soak with the same settings. @throws UsageError if it has other code, or is still running */
export async function resumableSoak(
  store: string,
  { question, code, submitter }: Pick<SoakRecord, 'question' | 'code' | 'submitter'>,
  now: Date,
  notify: (line: string) => void,
): Promise<SoakRecord | undefined> {
  for (const id of await soakIds(store)) {
    const record = await readSoakRecord(store, id);
    if (record === undefined) notify(`--resume: skipping ${soakPath(store, id)}, which is not a readable soak record`);
    if (record?.question !== question || record.state === 'ended') continue;
    if (record.code !== code)
      throw new UsageError(
        `--resume: soak ${id} ran with ${record.code}, but this is ${code}; omit --resume to start again`,
      );
    const { host, pid } = record.submitter;
    if (isActive(record) && !isSilent(record, now) && host === submitter.host && pid !== submitter.pid && exists(pid))
      throw new UsageError(`--resume: soak ${id} is still running, in process ${pid}; stop it first`);
    return { ...record, submitter };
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
