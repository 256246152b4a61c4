import { appendFileSync, mkdirSync } from 'node:fs';
import { dirname } from 'node:path';
import type { Reporter, TestModule } from 'vitest/node';

export const durationsPath = 'node_modules/.cache/test-results/durations.txt';

/** Appends a line for each file when it ends. Vitest's JSON report omits the time in a file's `beforeAll`. */
export class FileDurations implements Reporter {
  onTestModuleEnd(file: TestModule): void {
    const seconds = (file.diagnostic().duration / 1000).toFixed(1);
    mkdirSync(dirname(durationsPath), { recursive: true });
    appendFileSync(durationsPath, `${seconds.padStart(7)} s  ${file.relativeModuleId}\n`);
  }
}
