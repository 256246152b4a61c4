import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { serviceRoles } from '../../system-under-test/contract/topology.ts';
import { namesIn } from '../support/process-scan.ts';
import type { ClusterPlan } from './environment.ts';

/** Applications often log their database's URL. Nodes write to their logs directly, so this must wait until they stop. */
export function redactLogs({ system, runDirectory }: ClusterPlan): void {
  const { topology, redact, application, savedSecrets } = system;
  if (redact === undefined || ((application ?? savedSecrets) === undefined && serviceRoles(topology).length === 0))
    return;
  redactLogFiles(runDirectory, redact);
}

export function redactLogFiles(runDirectory: string, redact: (text: string) => string): void {
  for (const name of namesIn(runDirectory).filter((file) => file.endsWith('.log'))) {
    const text = readFileSync(join(runDirectory, name), 'utf8');
    const redacted = redact(text);
    if (redacted !== text) writeFileSync(join(runDirectory, name), redacted);
  }
}
