import { appendFileSync, cpSync, mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect } from 'vitest';
import { temporaryStore } from '../../support/command-line.ts';
import { nightlyFor } from '../../support/nightly.ts';
import { simulate } from '../environments/simulation.ts';

const store = temporaryStore();
afterAll(() => store.remove());

function systemWith(fields: string): string {
  const directory = mkdtempSync(join(store.path, 'design-'));
  cpSync(join(import.meta.dirname, '../../testdata/designs'), directory, { recursive: true });
  appendFileSync(join(directory, 'designs.yaml'), fields);
  return join(directory, 'designs.yaml');
}

const quiet = 'leases: { quietRelease: true }';
const long = 'leases: { min: 15s, max: 60s, quietRelease: true }';

nightlyFor('unfenced-lock', 'long-leases').each([
  ['register', 'plain', '', 'pass'],
  ['register', 'tags-by-time', '', 'violation'],
  ['register', 'tags-restart', '', 'violation'],
  ['register', 'tags-restart', 'reusesVersions: true', 'pass'],
  ['lock', 'plain', quiet, 'pass'],
  ['lock', 'plain', '', 'violation'],
  ['lock', 'busy', quiet, 'pass'],
  ['lock', 'tokens-fall', quiet, 'violation'],
  ['lock', 'anyone-releases', quiet, 'violation'],
  ['lock', 'long-leases', long, 'pass'],
  ['unfenced-lock', 'plain', quiet, 'pass'],
  ['unfenced-lock', 'anyone-releases', quiet, 'violation'],
  ['unfenced-lock', 'long-leases', long, 'pass'],
])('%s on the design %s with "%s": %s, also in a replay', async (workload, mode, fields, expected) => {
  const timeLimit = mode === 'long-leases' ? '20s' : '6s';
  const request = { system: systemWith(fields), workload, rate: 100, timeLimit, options: { mode } };
  const { verdict, schedule, history } = await simulate(request);
  expect(verdict.verdict, verdict.why).toBe(expected);
  expect(verdict.why).not.toContain('crashed');
  expect(verdict.notes?.join() ?? '').not.toContain('not tested');
  expect((await simulate(request, { schedule: schedule! })).history).toBe(history);
});
