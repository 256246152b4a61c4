import { withKnownSecrets } from '../config/secret-options.ts';
import { UsageError } from '../support/errors.ts';
import { oneLine } from '../support/terminal.ts';
import { readTextFile } from '../support/text-file.ts';
import { parseSchedule, type Schedule } from './schedule.ts';

/** @throws UsageError */
export function readSchedule(file: string): Schedule {
  const read = parseSchedule(readTextFile(file, 'schedule'));
  if ('problem' in read) throw new UsageError(`${file} is not a schedule: ${oneLine(read.problem)}`);
  return { ...read.schedule, request: withKnownSecrets(read.schedule.request) };
}
