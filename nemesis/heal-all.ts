/**
 * Undoes everything that any fault can do. This is the last resort when a run ends or is aborted, and the first step on
 * a cluster in an unknown state.
 */
import { type ActionKind, actionKinds, definitionOf } from './actions/action.ts';
import type { CapabilityName, Repair } from './actions/definition.ts';
import type { Cluster, Link, LinkProbe } from './cluster.ts';
import { kindsOf } from './faults/catalogue.ts';
import { linksIn } from './faults/link-scope.ts';

export interface HealResult {
  readonly healed: boolean;
  /** Describes each failed repair. */
  readonly errors: readonly string[];
}

/** A node may be starting or stopping, and a busy host may respond late, even though nothing is wrong any more. */
const maxAttempts = 6;

function mayTouchLinks(fault: string): boolean {
  const kinds = kindsOf(fault);
  return kinds.length === 0 || kinds.includes('cut') || kinds.includes('shape');
}

/**
 * `after` names all faults of the run, if known. If none of them touches links, a silent link is not a leftover fault:
 * its node is still starting.
 */
export async function healAll(cluster: Cluster, after?: readonly string[]): Promise<HealResult> {
  const errors = await repair(cluster);
  const { partitioning } = cluster;
  if (partitioning !== undefined && errors.length === 0) {
    let silent: readonly LinkProbe[] = [];
    let suspects: readonly Link[] = linksIn(cluster);
    for (let attempt = 1; attempt <= maxAttempts && suspects.length > 0; attempt++) {
      silent = (await partitioning.probe(suspects)).filter(({ state }) => state === 'cut');
      suspects = silent.map(({ link }) => link);
    }
    if (after?.some(mayTouchLinks) ?? true)
      errors.push(...silent.map(({ link, how }) => `link ${link.from}>${link.to} is still down: ${how}`));
  }
  return { healed: errors.length === 0, errors };
}

/** Undoes the actions of these capabilities, by default of all, without a measurement. Describes each failure. */
export async function repair(cluster: Cluster, only?: readonly CapabilityName[]): Promise<string[]> {
  const errors: string[] = [];
  const attempt = async ({ what, work }: Repair): Promise<boolean> => {
    for (let attempt = 1; ; attempt++) {
      try {
        await work();
        return true;
      } catch (error) {
        if (attempt < maxAttempts) continue;
        errors.push(`${what}: ${error instanceof Error ? error.message : String(error)}`);
        return false;
      }
    }
  };
  for (const kind of Object.keys(actionKinds) as ActionKind[]) {
    const { capability, heal, healsSequentially } = definitionOf(kind);
    if (only?.includes(capability) === false) continue;
    const repairs = cluster[capability] === undefined ? undefined : heal?.(cluster[capability] as never, cluster);
    if (repairs === undefined) continue;
    if (!healsSequentially) await Promise.all(repairs.map(attempt));
    // A change that is stuck would make each later one wait for its own timeouts.
    else for (const repair of repairs) if (!(await attempt(repair))) break;
  }
  return errors;
}
