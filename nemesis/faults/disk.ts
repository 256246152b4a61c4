/**
 * Disk faults:
 *
 * - `torn`: a power loss leaves a partial record after the synced ones, which recovery must truncate.
 * - `full`: writes fail for lack of space, so the node must stop without acknowledging them.
 * - `error`: syncs, writes or reads fail with EIO. The node may stop, but must not serve wrong data. Only by name.
 * - `rot`: one bit flips in data that the node can recover from its peers. It must do so, and never serve the bad data.
 * - `forge`: like `rot`, but everything derived from the data is changed to match.
 * - `flip`: one bit flips in synced data. Consensus then guarantees only that the node notices and refuses to start, so
 *   this variant runs only if requested by name, and healing restores the disk.
 *
 * For `flip` and `truncate` on a user's program, see `file-damage.ts`.
 */

import { type Cluster, type DiskCalls, type DiskSpace, diskCalls, type NodeName } from '../cluster.ts';
import { defined } from '../defined.ts';
import {
  type Evidence,
  type Fault,
  proven,
  type Stage,
  type TargetingContext,
  unmeasurable,
  unproven,
} from '../fault.ts';
import { untilCallsFail } from './failed-calls.ts';
import { type DamageTarget, orFileDamage } from './file-damage.ts';
import { type FaultKind, perNode } from './kind.ts';
import { formatStates, inState, processStates } from './process-states.ts';
import { queryNode } from './query-node.ts';
import { chooseTargets, minorityTargetSets, type TargetSet } from './targets.ts';

export const diskFaultKinds = ['torn', 'full', 'rot', 'forge', 'flip', 'error'] as const;
export type DiskFaultKind = (typeof diskFaultKinds)[number];
/** Every correct system survives these. */
const survivableDiskFaultKinds = ['torn', 'full'] as const;
/** Adds the variants that a system survives only if its nodes repair data from their peers. */
const defaultDiskFaultKinds = [...survivableDiskFaultKinds, 'rot', 'forge'] as const;

export type DiskTarget = {
  readonly defect: DiskFaultKind;
  readonly targetSet: TargetSet;
  readonly nodes: readonly NodeName[];
  /** The fraction of the record that was written, or the bit's relative position in the log, from 0 to 1. */
  readonly share: number;
  /** For `error`. */
  readonly calls?: DiskCalls;
};

/** Time for a node to write something and find its disk full. */
const fullDiskTimeoutMs = 2000;
const pollIntervalMs = 50;
const exitGraceMs = 500;

export const disk = (only?: DiskFaultKind): Fault<DiskTarget> => ({
  name: 'disk',
  summary: `disk faults: ${defaultDiskFaultKinds.join(', ')}; flip, truncate and error only if named`,
  timing: { holdMs: [300, 3000], gapMs: [800, 2500] },
  needsDiskUse: 'writes',

  possible(cluster) {
    const kinds = supportedKinds(cluster);
    if (kinds.length === 0) return 'the disks of these nodes can neither be damaged nor filled';
    return only === undefined || kinds.includes(only) || `the disks of these nodes do not support '${only}'`;
  },

  aim(context: TargetingContext) {
    const defect =
      only ?? context.draw(defaultDiskFaultKinds.filter((one) => supportedKinds(context.cluster).includes(one)));
    // Only a running node can find its disk full. Preventing more than a minority from starting would test nothing new.
    const candidates = defect === 'full' || defect === 'error' ? context.running : context.cluster.nodes;
    const target =
      defect === 'rot' || defect === 'forge'
        ? chooseTargets(context, candidates, undefined, minorityTargetSets)
        : chooseTargets(context, candidates, defect === 'flip' ? 'minority' : undefined);
    // Programs most often mishandle a failed sync, so the first injection tests that.
    const calls = defect === 'error' && { calls: context.solo ? diskCalls[0] : context.draw(diskCalls) };
    return target.nodes.length > 0 ? { defect, ...target, ...calls, share: context.random() } : undefined;
  },

  observe: ({ hits }, { defect, nodes }) =>
    defect === 'full' || defect === 'error' ? hits?.fullDisk?.(nodes) : undefined,

  inject: (stage: Stage, target) => injectors[target.defect](stage, target),

  async heal(stage: Stage, { defect, nodes }) {
    const { cluster } = stage;
    const processes = required(cluster.processes);
    await Promise.all(
      nodes.map(async (node) => {
        if (defect === 'flip') await required(cluster.diskDamage).restore(node);
        if (defect === 'full') await freeSpace(stage, node);
        if (defect === 'error') await required(cluster.diskErrors).repair(node);
        await processes.start(node);
      }),
    );
    const states = await processStates(processes, nodes);
    return inState(states, 'gone').length === 0
      ? proven(`all running: ${formatStates(states)}`, { states })
      : unproven(`after the restart: ${formatStates(states)}`, { states });
  },
});

function supportedKinds({ processes, diskDamage, space, diskErrors }: Cluster): readonly DiskFaultKind[] {
  if (processes === undefined) return [];
  const capabilities = {
    torn: diskDamage,
    full: space,
    rot: diskDamage?.rot,
    forge: diskDamage?.forge,
    flip: diskDamage,
    error: diskErrors,
  };
  return diskFaultKinds.filter((defect) => capabilities[defect] !== undefined);
}

const injectors: Readonly<Record<DiskFaultKind, (stage: Stage, target: DiskTarget) => Promise<Evidence>>> = {
  async torn({ cluster }, { nodes, share }) {
    const processes = required(cluster.processes);
    const diskDamage = required(cluster.diskDamage);
    await Promise.all(nodes.map((node) => processes.kill(node)));
    await Promise.all(nodes.map((node) => diskDamage.tear(node, share)));
    const states = await processStates(processes, nodes);
    return inState(states, 'gone').length === nodes.length
      ? proven(`killed with a half-written record at the end of the log: ${nodes.join(', ')}`, { states })
      : unproven(`after the kill: ${formatStates(states)}`, { states });
  },

  async full(stage, target) {
    const processes = required(stage.cluster.processes);
    const space = required(stage.cluster.space);
    const deadlineMs = stage.time.nowMs() + fullDiskTimeoutMs;
    const filled = await Promise.all(target.nodes.map((node) => queryNode(stage, node, () => space.fill(node))));
    // A node that another fault had already stopped did not stop for lack of space.
    const nodes = target.nodes.filter((_, index) => filled[index] !== undefined);
    if (nodes.length === 0) return unmeasurable('another fault stopped the nodes before their disks were full', {});
    if (space.failedCalls !== undefined) return untilCallsFail(stage, nodes, 'ENOSPC', space.failedCalls);
    for (;;) {
      const states = await processStates(processes, nodes);
      const gone = inState(states, 'gone');
      if (gone.length === nodes.length)
        return proven(`stopped because the disk was full: ${gone.join(', ')}`, { states });
      if (stage.signal.aborted || stage.time.nowMs() >= deadlineMs) {
        if (gone.length > 0)
          return proven(`nodes that wrote stopped because the disk was full: ${gone.join(', ')}`, { states });
        return stillFull(space, nodes, states);
      }
      await stage.time.sleep(pollIntervalMs, stage.signal);
    }
  },

  async error(stage, { nodes, calls }) {
    const errors = required(stage.cluster.diskErrors);
    await Promise.all(nodes.map((node) => errors.fail(node, defined(calls, 'a disk error names its calls'))));
    return untilCallsFail(stage, nodes, 'EIO', errors.failedCalls);
  },

  rot: (stage, target) => corruptData(stage, target, 'rot', 'a flipped bit in their data'),

  forge: (stage, target) => corruptData(stage, target, 'forge', 'forged data'),

  async flip({ cluster }, { nodes, share }) {
    const processes = required(cluster.processes);
    const diskDamage = required(cluster.diskDamage);
    await Promise.all(nodes.map((node) => processes.kill(node)));
    await Promise.all(nodes.map((node) => diskDamage.flip(node, share)));
    const refusals = await Promise.all(nodes.map((node) => processes.start(node).then(() => null, String)));
    const states = await processStates(processes, nodes);
    const measured = { states, refusals };
    return inState(states, 'gone').length === nodes.length
      ? proven(`refused to start with a flipped bit in the log: ${nodes.join(', ')}`, measured)
      : unproven(`started with a flipped bit in the log: ${formatStates(states)}`, measured);
  },
};

async function corruptData(
  { cluster }: Stage,
  { nodes, share }: DiskTarget,
  how: 'rot' | 'forge',
  what: string,
): Promise<Evidence> {
  const processes = required(cluster.processes);
  const diskDamage = required(cluster.diskDamage);
  await Promise.all(nodes.map((node) => processes.kill(node)));
  const refusals = await Promise.all(
    nodes.map((node) => defined(diskDamage[how], 'the damage is possible here')(node, share).then(() => null, String)),
  );
  const damaged = nodes.filter((_, at) => refusals[at] === null);
  return damaged.length > 0
    ? proven(`killed, with ${what}: ${damaged.join(', ')}`, { refusals })
    : unmeasurable(`no data to corrupt: ${nodes.join(', ')}`, { refusals });
}

async function freeSpace({ cluster, time, needsRestart }: Stage, node: NodeName): Promise<void> {
  const space = required(cluster.space);
  // A reference node's emulated disk is freed by a restart. Kill the node, since it may not have written and stopped yet.
  if (space.leftBytes === undefined && space.failedCalls === undefined) return required(cluster.processes).kill(node);
  await space.free(node);
  if (!(await space.failedCalls?.(node))?.length) return;
  // A node that has just got an error may be about to exit, and must then be restarted.
  await time.sleep(exitGraceMs);
  // Some programs stop serving instead, and wait for an operator.
  const processes = required(cluster.processes);
  if ((await processes.state(node)) === 'running' && (await needsRestart?.(node))) await processes.kill(node);
}

/** Not every system stops: some reject writes and keep running, or have nothing to write. */
async function stillFull(
  space: DiskSpace,
  nodes: readonly NodeName[],
  states: Evidence['measured'],
): Promise<Evidence> {
  if (space.leftBytes === undefined)
    return unmeasurable('no node has written anything since its disk filled up', { states });
  const leftBytes = await Promise.all(
    nodes.map((node) => defined(space.leftBytes, 'the free space can be measured')(node)),
  );
  return leftBytes.every((bytes) => bytes === 0)
    ? proven(`the disks of ${nodes.join(', ')} are full, and the nodes keep running`, { states, leftBytes })
    : unproven(`the disks of ${nodes.join(', ')} have space again`, { states, leftBytes });
}

function required<Capability>(capability: Capability | undefined): Capability {
  if (capability === undefined) throw new Error('disk: this cluster does not support this disk fault');
  return capability;
}

const variants = [...diskFaultKinds, 'truncate'] as const;
type Variant = (typeof variants)[number];

function makeVariant(only: Variant | undefined): Fault<DiskTarget | DamageTarget> {
  if (only === 'flip') return orFileDamage(disk(only), only);
  if (only !== 'truncate') return disk(only);
  const possible = (): string => "'truncate' needs a custom system on local processes or in containers";
  return orFileDamage({ ...disk(), possible }, only);
}

export const diskKind: FaultKind<DiskTarget | DamageTarget, Variant> = {
  name: 'disk',
  traces: 'storage',
  variants,
  make: makeVariant,
  combines: ['kill'],
  needs: 'space',
  remedy: (setting) => `name it in ${setting('nemesis')}, with ${setting('environment', 'local')} or docker`,
  actions: ['flip-bit', 'tear-log', 'rot-data', 'forge-data', 'fill-disk', 'fail-disk', 'damage-files'],
  steps: ['kill'],
  actionsOf: (target) =>
    perNode(target.nodes, (node) => {
      if ('damage' in target) return { kind: 'damage-files', node, ...target.damage };
      const { defect, share, calls } = target;
      if (calls !== undefined) return { kind: 'fail-disk', node, calls };
      if (defect === 'full') return { kind: 'fill-disk', node };
      return defect === 'flip' ? { kind: 'flip-bit', node, share } : { kind: 'kill', node };
    }),
  stopsNodes: true,
  survivableVariants: () => survivableDiskFaultKinds,
  // Only a reference system has a log that the harness can tear.
  variantForProgram: () => 'full',
};
