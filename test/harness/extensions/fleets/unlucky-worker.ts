/**
 * A worker that returns recorded runs, so that a schedule costs little. Only the first run of a campaign has a violation.
 * If it is `rare`, only one attempt finds it, and the file `claim` names that attempt's worker.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from '../../../../harness/extensions/fleets/connection.ts';
import type { Perform } from '../../../../harness/extensions/fleets/performer.ts';
import { QueueWorker } from '../../../../harness/extensions/fleets/worker.ts';

const [url, recorded, directory, frequency] = process.argv.slice(2) as [string, string, string, string];
// A worker that is killed leaves its evidence.
process.env.TMPDIR = directory;

function claims(): boolean {
  try {
    writeFileSync(join(directory, 'claim'), String(process.pid), { flag: 'wx' });
    return true;
  } catch {
    return false;
  }
}

const perform: Perform = async (unit) => {
  const hasBug = unit.kind === 'run' && unit.place === 0 && (frequency !== 'rare' || claims());
  // In steps, because a timer would continue during a pause. The violation takes longer, so that passes overtake it.
  for (let step = 0; step < (hasBug ? 25 : 7); step++) await sleep(100);
  const name = hasBug ? 'violation' : `pass-${unit.request.seed}`;
  return { kind: 'run', run: JSON.parse(readFileSync(join(recorded, `${name}.json`), 'utf8')) };
};
const options = { slots: 1, lockMs: 1500, perform, signal: new AbortController().signal, notify: console.error };
await new QueueWorker(await connect(url, console.error), options).serve();
