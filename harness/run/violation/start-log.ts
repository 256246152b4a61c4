import { open } from 'node:fs/promises';
import { basename } from 'node:path';
import { digestOfFile } from '../../config/programs/files.ts';
import { namedFiles } from '../../config/programs/named-files.ts';
import type { NodeStart, ViolationRecord } from '../../store/violation-record.ts';
import { type ObservedCommand, observingCommands, startOf } from '../observe/observed-commands.ts';
import type { RunPlan } from '../plan.ts';
import { Redactor } from '../recording/redactor.ts';

/** The commands that start the nodes of one run. They are not redacted. */
export class StartLog {
  /** The run must use this plan, whose systems report their commands. */
  readonly plan: RunPlan;
  readonly #starts = new Map<string, NodeStart>();
  /** Learns the credentials in each command. */
  readonly redactor: Redactor;

  constructor(plan: RunPlan) {
    this.redactor = new Redactor(plan.system, plan.options, plan.nodes);
    this.plan = observingCommands(plan, (observed) => this.#add(observed));
  }

  get starts(): NodeStart[] {
    const { system, nodes } = this.plan;
    if (system.stdio !== undefined) {
      const words = [system.stdio.path, ...system.stdio.arguments];
      return [{ node: 'every node', words, environment: {}, files: {} }];
    }
    return [...this.#starts.values()].sort((a, b) => nodes.indexOf(a.node) - nodes.indexOf(b.node));
  }

  /** The binaries of this machine that the commands name. */
  async binaries(): Promise<ViolationRecord['binaries']> {
    const { processes, simulation } = this.plan.system;
    // The version of faultline identifies a reference system.
    if (simulation !== undefined) return [];
    const paths = this.starts
      .flatMap(({ words, environment }) => namedFiles({ words, environment, directory: processes?.folder }))
      .flatMap(({ kind, path }) => (kind === 'installed' || kind === 'program' ? [path] : []));
    const binaries = [];
    for (const path of new Set(paths))
      if (await isBinary(path)) binaries.push({ name: basename(path), sha256: digestOfFile(path) });
    return binaries;
  }

  #add(observed: ObservedCommand): void {
    const { id: node, generation } = observed.launch;
    const occasion = observed.isUpgraded ? 'after its upgrade' : generation > 1 ? 'after it lost its data' : undefined;
    const key = `${node} ${occasion}`;
    if (this.#starts.has(key)) return;
    const start = { ...startOf(observed), ...(occasion && { occasion }) };
    this.#starts.set(key, start);
    this.redactor.start(start);
  }
}

/** Only for such a file is `digestOfFile` the beginning of its SHA-256. */
async function isBinary(path: string): Promise<boolean> {
  const file = await open(path).catch(() => undefined);
  try {
    const head = await file?.read().catch(() => undefined);
    return head?.buffer.subarray(0, head.bytesRead).includes(0) === true;
  } finally {
    await file?.close();
  }
}
