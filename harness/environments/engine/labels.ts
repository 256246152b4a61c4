import { readFileSync, readlinkSync } from 'node:fs';
import { hostname } from 'node:os';
import { isAlive, type ProcessIdentity } from '../../support/process-table.ts';
import { identityOf } from '../processes/live-registry.ts';

const run = 'faultline.run';
const harness = 'faultline.harness';
const place = 'faultline.place';

/** Pids are meaningful only on one host and in one pid namespace (pid_namespaces(7)). */
const pidScope = (): string => `${textOf('/etc/machine-id') || hostname()} ${linkOf('/proc/self/ns/pid')}`;

/** Every resource that a run creates carries these labels. Resources without them are never removed. */
export const labelsOf = (cluster: string): Record<string, string> => ({
  [run]: cluster,
  [harness]: JSON.stringify(identityOf(process.pid)),
  [place]: pidScope(),
});

export const anyRunFilter = { label: [run] };
export const runFilter = (cluster: string): { label: string[] } => ({ label: [`${run}=${cluster}`] });

export const runOf = (labels: Readonly<Record<string, string>>): string => labels[run]!;

/**
 * Whether the harness that created the resource is still running, or may be running where this process cannot see it.
 */
export function isOwnerAlive(labels: Readonly<Record<string, string>>): boolean {
  if (labels[place] !== undefined && labels[place] !== pidScope()) return true;
  const identity = labels[harness];
  return identity !== undefined && isAlive(JSON.parse(identity) as ProcessIdentity);
}

function textOf(path: string): string {
  try {
    return readFileSync(path, 'utf8').trim();
  } catch {
    return '';
  }
}

function linkOf(path: string): string {
  try {
    return readlinkSync(path);
  } catch {
    return '';
  }
}
