import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import type { Outcome, SerialOutcome } from '../../../../../../harness/extensions/web-apps/checker/outcome.ts';

/** The outcomes of a case of the suite on real servers. `record.ts` writes them. */
export interface Recorded {
  name: string;
  expected: string;
  lenient: boolean;
  serial: SerialOutcome[];
  outcomes: Outcome[];
}

export const recordedRaces = (): Recorded[] =>
  JSON.parse(gunzipSync(readFileSync(new URL('outcomes.json.gz', import.meta.url))).toString());
