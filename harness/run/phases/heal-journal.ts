import type { Cluster } from '../../../nemesis/cluster.ts';
import type { Stage } from '../../../nemesis/fault.ts';
import { type ActiveFault, describeFault, type Journal } from '../../../nemesis/journal.ts';
import { defaultFaultSettings } from '../../../nemesis/parse-nemesis.ts';
import { faultIn } from '../../config/fault-in.ts';
import { configInUse } from '../../config/in-use.ts';
import { outlivesRun } from '../../environments/catalogue.ts';
import { nsPerMs, sleep, type Time } from '../../support/time.ts';
import type { RunState } from '../run-state.ts';

/** A node must be running and reachable before a user-defined fault on it can be healed. */
const order: readonly ActiveFault['kind'][] = ['pause', 'kill', 'cut', 'own'];

/** Tries once more to heal every fault in the journal. Returns those that remain, each with the reason. */
export async function healJournal(journal: Journal, cluster: Cluster, time: Time): Promise<string[]> {
  const stage: Stage = {
    cluster,
    journal,
    time: { nowMs: () => time.nowNs() / nsPerMs, sleep: (ms, signal) => sleep(time, ms, signal) },
    signal: new AbortController().signal,
  };
  const reasons = new Map<string, string>();
  const attempt = (fault: ActiveFault): Promise<void> =>
    heal(fault, stage).catch((error: unknown) => {
      reasons.set(describeFault(fault), error instanceof Error ? error.message : String(error));
    });
  for (const kind of order) {
    const faults = journal.active.filter((fault) => fault.kind === kind);
    // One call restores all links.
    await Promise.all((kind === 'cut' ? faults.slice(0, 1) : faults).map(attempt));
  }
  const noEffect = 'the hook had no visible effect';
  return journal.active.map((fault) => {
    const name = describeFault(fault);
    const reason = reasons.get(name) ?? (fault.kind === 'cut' ? "the hook 'heal' failed" : noEffect);
    return `${name} (${reason})`;
  });
}

async function heal(fault: ActiveFault, stage: Stage): Promise<void> {
  const { processes, partitioning } = stage.cluster;
  switch (fault.kind) {
    case 'pause':
      return required(processes, "the hook 'resume'").resume(fault.node);
    case 'kill':
      return required(processes, "the hook 'start'").start(fault.node);
    case 'cut':
      return required(partitioning, "the hook 'heal'").cut([]);
    case 'own': {
      const defined = configInUse().faults?.find(({ name }) => name === fault.fault);
      const own = faultIn(required(defined, `the fault '${fault.fault}'`)).make(undefined, defaultFaultSettings);
      const { proven, what } = await own.heal(stage, { nodes: [fault.node] });
      if (!proven) throw new Error(what);
    }
  }
}

function required<Part>(part: Part | undefined, name: string): Part {
  if (part === undefined) throw new Error(`${name} is no longer defined`);
  return part;
}

/** Heals faults that the nemesis could not, such as a user-defined fault on a node that was paused at the time. */
export async function healRemaining({ options, observations, running: { cluster } }: RunState): Promise<void> {
  const { journal, environment, plan } = options;
  if (journal === undefined || journal.active.length === 0) return;
  const remaining = (await healJournal(journal, cluster, environment.time)).join('; ');
  if (remaining === '') return;
  observations.report('heal-failed', `healing failed: ${remaining}`);
  if (outlivesRun(plan.environment))
    return observations.report('infrastructure-error', `could not heal ${remaining}; 'faultline clean' tries again`);
  // These nodes stop with the run, which ends their faults.
  for (const fault of journal.active) journal.remove(fault);
}
