import { basename, dirname } from 'node:path';
import { Refusal } from '../refusal.ts';
import type { SimulatedProcess } from '../simulated-process.ts';
import { packageScopeOf } from './resolution.ts';

/** The program may catch this refusal, since many packages fall back to JavaScript if their addon does not load. */
export function refuseAddon(process: SimulatedProcess, file: string): never {
  const owner = packageScopeOf(dirname(file))?.name;
  const refusal = new Refusal(process.name, `loads a native addon (${basename(file)}${owner ? ` of ${owner}` : ''})`);
  process.softRefusal = refusal;
  process.log(`${refusal.message}\n`);
  throw refusal;
}
