import { z } from 'zod';
import { isNestedTooDeeply, maxNesting } from '../../system-under-test/contract/nesting.ts';
import { withKnownSecrets } from '../config/secret-options.ts';
import { UsageError } from '../support/errors.ts';
import { oneLine } from '../support/terminal.ts';
import { readTextFile } from '../support/text-file.ts';
import { migrate } from './migrate.ts';
import { files } from './names.ts';
import { type Schedule, scheduleSchema } from './schedule/schedule.ts';

/** @throws UsageError */
export function readSchedule(file: string): Schedule {
  const read = parseSchedule(readTextFile(file, 'schedule'), file);
  if ('problem' in read) throw new UsageError(`${file} is not a schedule: ${oneLine(read.problem)}`);
  return { ...read.schedule, request: withKnownSecrets(read.schedule.request) };
}

/** @throws NewerFormatError */
export function parseSchedule(
  text: string,
  path: string = files.schedule,
): { readonly schedule: Schedule } | { readonly problem: string } {
  let json: unknown;
  try {
    json = JSON.parse(text);
  } catch (error) {
    return { problem: `not JSON: ${(error as Error).message}` };
  }
  // The file, its list of operations and the operation enclose each value.
  if (isNestedTooDeeply(json, maxNesting + 3))
    return { problem: `a value is nested more than ${maxNesting} levels deep (the nesting limit)` };
  const parsed = scheduleSchema.safeParse(migrate('schedule', json, path));
  return parsed.success ? { schedule: parsed.data } : { problem: z.prettifyError(parsed.error) };
}
