import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { SoakRecord } from '../../../../../harness/extensions/simulation/soak/record.ts';
import { migrate } from '../../../../../harness/store/migrate.ts';

const path = join(import.meta.dirname, 'stored-record.json');

/** A record that was stored in format version 1. */
export const storedSoak = (): SoakRecord => migrate('soak', JSON.parse(readFileSync(path, 'utf8')), path) as SoakRecord;
