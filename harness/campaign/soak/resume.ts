import { UsageError } from '../../support/errors.ts';
import { oneLine } from '../../support/terminal.ts';
import { describeFiles } from '../work/code-watch.ts';
import { commandCode, requireSameCode } from '../work/command-code.ts';
import { readSoakCode } from './code.ts';
import { isActive, isSilent, readSoakRecord, type SoakRecord, soakIds, soakPath } from './record.ts';

/** The newest unfinished soak with the same settings. @throws UsageError if it has other code, or is still running */
export async function resumableSoak(
  store: string,
  { question, code, submitter }: Pick<SoakRecord, 'question' | 'code' | 'submitter'>,
  now: Date,
  notify: (line: string) => void,
): Promise<SoakRecord | undefined> {
  let hasLaterEnded = false;
  for (const id of await soakIds(store)) {
    const record = await readSoakRecord(store, id);
    if (record === undefined) notify(`--resume: skipping ${soakPath(store, id)}, which is not a readable soak record`);
    if (record?.question !== question) continue;
    hasLaterEnded ||= record.state === 'ended';
    if (record.state === 'ended') continue;
    try {
      await requireCodeOf(store, record, code, notify);
    } catch (error) {
      // The user has already started again, as the error advises.
      if (hasLaterEnded && error instanceof UsageError) continue;
      throw error;
    }
    const { host, pid } = record.submitter;
    if (isActive(record) && !isSilent(record, now) && host === submitter.host && pid !== submitter.pid && exists(pid))
      throw new UsageError(`--resume: soak ${id} is still running, in process ${pid}; stop it first`);
    return { ...record, submitter };
  }
  return undefined;
}

async function requireCodeOf(store: string, { id, code }: SoakRecord, current: string, notify: (line: string) => void) {
  const { systems = [], state, changed = [] } = readSoakCode(store, id) ?? {};
  if (changed.length > 0)
    throw new UsageError(
      oneLine(`--resume: ${describeFiles(changed)} changed while soak ${id} was running; omit --resume to start again`),
    );
  const { watch } = commandCode(systems, notify);
  await requireSameCode({ version: () => current, watch }, { version: code, state }, `soak ${id} ran with`);
}

function exists(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}
