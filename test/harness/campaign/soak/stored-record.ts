import { readFileSync } from 'node:fs';
import type { SoakRecord } from '../../../../harness/campaign/soak/record.ts';

/** A record of format version 1, which every later release must read. */
export const storedSoak = (): SoakRecord =>
  JSON.parse(readFileSync(new URL('./stored-record.json', import.meta.url), 'utf8'));
