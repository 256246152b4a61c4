/** The part of `faultline clean` that heals the faults in the journals of killed runs. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Cluster } from '../../nemesis/cluster.ts';
import { describeFault } from '../../nemesis/journal.ts';
import { useConfig } from '../api/use-config.ts';
import { systemBehind } from '../config/systems.ts';
import { FaultJournal, type JournalRecord, storedJournals } from '../environments/control/fault-journal.ts';
import { addressesOf, externalEnvironment } from '../environments/external/external.ts';
import { cleanHost } from '../environments/ssh/session.ts';
import { healJournal } from '../run/phases/heal-journal.ts';
import { defined } from '../support/defined.ts';
import { shellCommand } from '../support/format.ts';
import { realPath } from '../support/paths.ts';
import { isAlive } from '../support/process-table.ts';
import { realTime } from '../support/real-time.ts';

export interface CleanedFaults {
  readonly lines: readonly string[];
  /** Warnings about journals that were skipped. */
  readonly warnings: readonly string[];
  /** False if a fault of a killed run may still be active. Runs that are still alive do not count. */
  readonly isHealed: boolean;
}

export async function cleanFaults(store: string): Promise<CleanedFaults> {
  const lines: string[] = [];
  const warnings: string[] = [];
  let isHealed = true;
  for (const stored of storedJournals()) {
    if ('refusal' in stored) {
      warnings.push(`cannot read a record of active faults, so they were not healed: ${stored.refusal}`);
      isHealed = false;
      continue;
    }
    const { path, record } = stored;
    const run = `run ${record.runDirectory}`;
    const isOurs = canonical(record.store) === canonical(store);
    if (isAlive(record.harness)) {
      if (isOurs) lines.push(`${run} is still running (process ${record.harness.pid}): its faults were not healed`);
    } else if (!isOurs) {
      warnings.push(
        `${run} has left faults active; run: ${shellCommand(['faultline', 'clean', '--store', record.store])}`,
      );
    } else {
      const journal = new FaultJournal(record, { ...record, path });
      if (
        record.hosts !== undefined &&
        !(await cleanHosts(record.hosts, journal, (line) => lines.push(`${run}: ${line}`)))
      ) {
        isHealed = false;
        lines.push(`  run this command again, or heal manually and delete ${path}`);
        continue;
      }
      if (record.hosts !== undefined && record.active.length === 0) continue;
      const remaining = await heal(record, journal).catch((error: Error) => [
        `${journal.active.map(describeFault).join(', ')} (${error.message})`,
      ]);
      const healed = record.active.filter((fault) => !journal.active.includes(fault));
      if (healed.length > 0) lines.push(`${run}: healed ${healed.map(describeFault).join(', ')}`);
      if (remaining.length === 0) continue;
      isHealed = false;
      lines.push(`${run}: could not heal ${remaining.join('; ')}`);
      // A fault inside a node ended when the node exited, and no later attempt could reach that node.
      if (record.addresses === undefined) rmSync(path, { force: true });
      else lines.push(`  run this command again, or heal manually and delete ${path}`);
    }
  }
  return { lines, warnings, isHealed };
}

/** Resolves to false if a host may still have faults. */
async function cleanHosts(
  hosts: NonNullable<JournalRecord['hosts']>,
  journal: FaultJournal,
  report: (line: string) => void,
): Promise<boolean> {
  const results = await Promise.allSettled(hosts.map(cleanHost));
  for (const [at, result] of results.entries()) {
    if (result.status === 'rejected') report(`could not heal ${(result.reason as Error).message}`);
    else
      report(
        `${hosts[at]!.ssh} ${result.value.length > 0 ? `had ${result.value.join(', ')}: healed` : 'has no active faults'}`,
      );
  }
  const remaining = hosts.filter((_, at) => results[at]!.status === 'rejected');
  // The record takes the identity of its last writer, which is this short-lived process.
  journal.setHosts(remaining);
  return remaining.length === 0;
}

const canonical = (path: string): string => realPath(path) ?? path;

/** Hooks and config files may use relative paths, so this works in the run's working directory. */
async function heal(record: JournalRecord, journal: FaultJournal): Promise<string[]> {
  const previous = process.cwd();
  process.chdir(record.workingDirectory);
  try {
    if (record.config !== undefined) await useConfig(record.config);
    if (record.addresses !== undefined) return await healExternal(record, journal);
    return await healJournal(journal, exitedCluster(record), realTime());
  } finally {
    process.chdir(previous);
  }
}

async function healExternal(record: JournalRecord, journal: FaultJournal): Promise<string[]> {
  const { nodes, options } = record;
  const system = systemBehind({ name: record.system, options });
  const recorded = defined(record.addresses, 'the journal of external nodes lists their addresses').join(', ');
  const current = system.external && addressesOf(system.external).join(', ');
  if (recorded !== current)
    throw new Error(
      `the run used the nodes ${recorded}, but the definition of ${record.system} now lists ${current ?? 'none'}`,
    );
  const environment = externalEnvironment();
  const directory = mkdtempSync(join(tmpdir(), 'faultline-clean-'));
  try {
    const where = { runDirectory: directory, storeDirectory: directory };
    const plan = { system, nodes, options, bugs: [], seed: 1, clientProcesses: 0, journal, ...where };
    const running = await environment.start(plan, new AbortController().signal);
    return await healJournal(journal, running.cluster, environment.time).finally(() => running.stop());
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

/** The nodes exited with the harness, but a user-defined fault may have changed something outside them. */
const exitedCluster = ({ nodes, active }: JournalRecord): Cluster => ({
  nodes,
  clients: [],
  leader: async () => undefined,
  addressOf: (node) => active.filter((fault) => fault.kind === 'own').find((fault) => fault.node === node),
});
