import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { measure } from '../compare/measure.ts';

export interface Check {
  /** The directory with `main.js` and `checkers.js`. */
  readonly bundle: string;
  readonly through: 'command' | 'library';
  readonly model: string;
  readonly file: string;
  /** Whole seconds of CPU time. A limit on wall time would depend on the load of the machine. */
  readonly limitSeconds: number;
}

export interface Cost {
  readonly verdict: string;
  readonly cpuMs: number;
  readonly peakMiB: number;
}

const atExit = join(import.meta.dirname, '../checkers/at-exit.js');
const library = join(import.meta.dirname, 'library.js');

/** Checks a file in a new process. */
export async function costOf({ bundle, through, model, file, limitSeconds }: Check): Promise<Cost> {
  const usageFile = `${file}.usage`;
  writeFileSync(usageFile, 'NaN');
  const args =
    through === 'command'
      ? [join(bundle, 'main.js'), 'check', file, '--model', model, '--json']
      : [library, join(bundle, 'checkers.js'), model, file];
  const limited = ['sh', '-c', `ulimit -t ${limitSeconds}; exec "$@"`, 'sh'];
  const command = [...limited, process.execPath, '--import', atExit, ...args];
  const { answer, cpuMs } = await measure(command, { FAULTLINE_USAGE_FILE: usageFile });
  const peakMiB = Number(readFileSync(usageFile, 'utf8')) / 1024;
  return { verdict: String(answer.verdict ?? 'no verdict'), cpuMs, peakMiB };
}
