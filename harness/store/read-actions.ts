import { createReadStream } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { files } from './names.ts';
import type { FaultSchedule } from './schedule/schedule.ts';
import { parseSchedule } from './schedule-file.ts';

const operationsMarker = '  "operations": [';

/**
 * Reads the leaders and fault actions from a run's `schedule.json`. Undefined if it is missing or unreadable. The
 * client operations come last and make up most of the file, so they are skipped.
 */
export async function readActions(directory: string): Promise<FaultSchedule | undefined> {
  let head = '';
  const path = join(directory, files.schedule);
  const input = createReadStream(path);
  try {
    for await (const line of createInterface({ input })) {
      if (line.startsWith(operationsMarker)) {
        head += '"operations":[]}';
        break;
      }
      head += `${line}\n`;
    }
  } catch {
    return undefined;
  } finally {
    input.destroy();
  }
  const parsed = parseSchedule(head, path);
  return 'schedule' in parsed ? { actions: parsed.schedule.actions, leaders: parsed.schedule.leaders } : undefined;
}
