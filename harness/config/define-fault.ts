import type { Cluster, NodeName, ProcessState } from '../../nemesis/cluster.ts';
import { defaultTiming, type Fault, type Stage, type Time, unmeasurable } from '../../nemesis/fault.ts';
import { atRole } from '../../nemesis/faults/role.ts';
import { chooseTargets, type TargetSet, targetSets } from '../../nemesis/faults/targets.ts';
import type { ActiveFault } from '../../nemesis/journal.ts';
import type { OwnFault } from '../../nemesis/parse-nemesis.ts';
import type { Awaitable } from '../../system-under-test/define/awaitable.ts';
import { guarded } from '../../system-under-test/define/uncaught-errors.ts';
import { asList } from '../support/one-or-more.ts';
import type { DefinedFault, FaultContext, FaultDefinition, FaultNode } from './fault-definition.ts';
import { type FaultObservation, healEvidence, injectionEvidence } from './fault-evidence.ts';
import { requireFault } from './validate-fault.ts';

/** A call that takes longer counts as failed, since no fault lasts that long. */
const callTimeoutMs = 10_000;

/**
 * Defines a custom fault: how to inject it into a node, how to heal it, and how to verify that it is in effect.
 *
 * @throws TypeError if the definition is invalid
 *
 * @example
 * import { defineConfig, defineFault } from 'faultline';
 *
 * const slow = (host: string, port: number) => `http://${host}:${port}/admin/slow`;
 *
 * const slowQueries = defineFault({
 *   name: 'slow-queries',
 *   summary: 'every query takes 50 ms longer',
 *   inject: ({ host, port }) => fetch(slow(host, port), { method: 'PUT', body: '50' }),
 *   heal: ({ host, port }) => fetch(slow(host, port), { method: 'PUT', body: '0' }),
 *   holds: async ({ host, port }) => Number(await (await fetch(slow(host, port))).text()) > 0,
 * });
 *
 * export default defineConfig({ faults: [slowQueries] });
 */
export function defineFault(definition: FaultDefinition): DefinedFault {
  requireFault(definition);
  const { name, summary, strikes = targetSets } = definition;
  const variants = asList<TargetSet>(strikes);
  const make = (only?: TargetSet): Fault<Target> => faultOf(definition, variants, only);
  const own: OwnFault = {
    name,
    summary: `${summary}: ${variants.join(', ')}`,
    variants,
    hasOwnTarget: !variants.includes('one'),
    make: (variant) => make(variants.find((targetSet) => targetSet === variant)) as unknown as Fault,
    atRole: (role) => atRole(make, role),
  };
  return own as unknown as DefinedFault;
}

type Target = { readonly targetSet: TargetSet; readonly nodes: readonly NodeName[] };
type Call<Result> = (node: FaultNode, context: FaultContext) => Awaitable<Result>;

function faultOf(
  definition: FaultDefinition,
  choices: readonly TargetSet[],
  variant: TargetSet | undefined,
): Fault<Target> {
  const { name, summary, holdMs = defaultTiming.holdMs } = definition;
  const only = variant ?? (choices.length === 1 ? choices[0] : undefined);
  const known = new Map<NodeName, FaultNode>();
  const callOn = <Result>({ cluster, time }: Stage, node: NodeName, call: Call<Result>): Promise<Result> =>
    withTimeout(time, (signal) => call(nodeIn(cluster, node, known), { cluster, signal }));
  const callOnAll = async (stage: Stage, nodes: readonly NodeName[], call: Call<unknown>): Promise<void> => {
    const ended = await Promise.allSettled(nodes.map((node) => callOn(stage, node, call)));
    for (const one of ended) if (one.status === 'rejected') throw one.reason;
  };
  const observe = (stage: Stage, nodes: readonly NodeName[]): Promise<readonly FaultObservation[]> =>
    Promise.all(
      nodes.map(async (node) => {
        const state = await stateOf(stage.cluster, node);
        if (state !== 'running') return { node, holds: state };
        return { node, holds: (await callOn(stage, node, definition.holds)) ?? 'unknown' };
      }),
    );
  const entryOf = ({ cluster }: Stage, node: NodeName): ActiveFault => {
    const { host, port } = nodeIn(cluster, node, known);
    return { kind: 'own', fault: name, node, host, port };
  };
  return {
    name,
    summary,
    timing: { ...defaultTiming, holdMs },
    possible: (cluster) =>
      cluster.addressOf !== undefined || 'it needs network addresses, which simulated nodes do not have',
    aim(context) {
      const target = chooseTargets(context, context.running, only, choices);
      return target.nodes.length > 0 ? target : undefined;
    },
    async inject(stage, { nodes }) {
      const before = await observe(stage, nodes);
      const up = await running(stage.cluster, nodes);
      if (up.length === 0) return unmeasurable(`already down or paused: ${nodes.join(', ')}`, {});
      for (const node of up) stage.journal?.add(entryOf(stage, node));
      await callOnAll(stage, up, definition.inject);
      return injectionEvidence(before, await observe(stage, nodes));
    },
    async heal(stage, { nodes }) {
      await callOnAll(stage, await running(stage.cluster, nodes), definition.heal);
      const after = await observe(stage, nodes);
      for (const { node, holds } of after)
        if (holds === false || holds === 'unknown') stage.journal?.remove(entryOf(stage, node));
      return healEvidence(after);
    },
  };
}

/** An environment that cannot report process state cannot kill or pause nodes either. */
const stateOf = async ({ processes }: Cluster, node: NodeName): Promise<ProcessState> =>
  (await processes?.state(node)) ?? 'running';

async function running(cluster: Cluster, nodes: readonly NodeName[]): Promise<readonly NodeName[]> {
  const states = await Promise.all(nodes.map((node) => stateOf(cluster, node)));
  return nodes.filter((_, at) => states[at] === 'running');
}

/** A restarting node briefly has no address and then gets its previous one, so the last known address is used. */
function nodeIn(cluster: Cluster, name: NodeName, known: Map<NodeName, FaultNode>): FaultNode {
  const address = cluster.addressOf?.(name);
  if (address !== undefined) known.set(name, { name, host: address.host, port: address.port });
  const node = known.get(name);
  if (node === undefined) throw new Error(`${name} has no address yet`);
  return node;
}

/** Settles like `work`, but rejects on timeout or if one of its callbacks throws. */
async function withTimeout<Result>(time: Time, work: (signal: AbortSignal) => Awaitable<Result>): Promise<Result> {
  const late = new AbortController();
  const over = new AbortController();
  try {
    return await new Promise<Result>((resolve, reject) => {
      guarded(reject, async () => work(late.signal)).then(resolve, reject);
      void time.sleep(callTimeoutMs, over.signal).then(() => {
        if (over.signal.aborted) return;
        reject(new Error(`timed out after ${callTimeoutMs / 1000} s`));
        late.abort();
      });
    });
  } finally {
    over.abort('done');
  }
}
