/** Recognises a program's diagnostic log by its content, wherever it is, and even if the program syncs it. */
import { constants } from 'node:fs';
import { readRange, withFile } from './file-tree.ts';

const headBytes = 4096;
/** glog and klog start each file with this line, which may be all that it has for a while. */
const glogHeader = 'Log file created at: ';
const timeOfDay = /\d\d:\d\d:\d\d/;
const severity = /\b(trace|debug|info|notice|warn|warning|error|fatal)\b|^[IWEF]\d{4}/i;

/** Most of its lines have both a time and a severity, which the records of a write-ahead log lack. */
export function readsLikeLog(head: Buffer): boolean {
  if (head.length === 0 || head.includes(0)) return false;
  const text = head.toString('latin1');
  if (text.startsWith(glogHeader)) return true;
  const lines = text.trim().split('\n');
  return lines.filter((line) => timeOfDay.test(line) && severity.test(line)).length > lines.length / 2;
}

/** False for a file that cannot be read. */
export const isDiagnosticLog = (path: string): Promise<boolean> =>
  withFile(path, constants.O_RDONLY, async (file) => readsLikeLog(await readRange(file, 0, headBytes))).catch(
    () => false,
  );
