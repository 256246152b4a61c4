/**
 * A network partition: some directed links between nodes carry no traffic. Evidence: probes over the cut links get no
 * reply while both ends are running, and the cut is the cause, because another link works or the same links worked just
 * before.
 */

import { capabilityOf } from '../capability.ts';
import type { Cluster, Link, LinkProbe, NodeName } from '../cluster.ts';
import {
  defaultTiming,
  type Evidence,
  type Fault,
  type Json,
  proven,
  type Stage,
  type TargetingContext,
  unmeasurable,
  unproven,
} from '../fault.ts';
import type { FaultKind } from './kind.ts';
import { scopeIn } from './link-arguments.ts';
import { existingLinks, type LinkScope, linkEndsIn, linksIn, noLinks } from './link-scope.ts';
import { type ShapeName, shapeNames, shapes, split } from './partition-shapes.ts';
import { followerMinority } from './targets.ts';

export type PartitionTarget = {
  /** The name of a shape, or the role whose nodes are isolated. */
  readonly shape: string;
  /** Cut links as [from, to]. */
  readonly cut: readonly (readonly [NodeName, NodeName])[];
};

/** How long to keep probing a cut that cannot be measured yet. */
const timeoutMs = 1500;
const pollIntervalMs = 200;

export const partition = (only?: ShapeName): Fault<PartitionTarget> => ({
  name: 'partition',
  summary: `cuts links between nodes, in one or both directions: ${shapeNames.join(', ')}`,
  timing: defaultTiming,

  possible(cluster) {
    if (cluster.partitioning === undefined)
      return cluster.networkObstacle ?? 'the environment cannot cut links between these nodes; containers can';
    const needed = only === undefined ? 2 : shapes[only].minNodes;
    const { length } = linkEndsIn(cluster);
    return length >= needed || `it needs ${needed} nodes, but there are ${length}`;
  },

  aim(context: TargetingContext) {
    const { cluster } = context;
    const nodes = linkEndsIn(cluster);
    if (context.logger !== undefined) return target(cluster, 'isolate-one', split(nodes, [context.logger]));
    if (context.solo && only === undefined)
      return target(cluster, 'minority', split(nodes, followerMinority(context, nodes)));
    const choices = shapeNames
      .filter((name) => shapes[name].minNodes <= nodes.length)
      .flatMap((name) => Array<ShapeName>(shapes[name].weight).fill(name));
    const shape = only ?? context.draw(choices);
    return target(
      cluster,
      shape,
      shapes[shape].links({ nodes, leader: context.leader, groups: cluster.groups, random: context.random }),
    );
  },

  observe: ({ hits }, target) => hits?.links?.(linksOf(target), 'cut'),

  async inject(stage: Stage, target) {
    const verify = await cutLinks(stage, target);
    return verify();
  },

  async heal({ cluster }: Stage, target) {
    const capability = capabilityOf(cluster, 'partitioning');
    await capability.cut([]);
    return evaluateHeal(await capability.probe(linksOf(target)));
  },
});

/** Resolves to the verification of the cut, which is slow because its probes must time out. */
export async function cutLinks(
  { cluster, time, signal }: Stage,
  target: PartitionTarget,
): Promise<() => Promise<Evidence>> {
  const capability = capabilityOf(cluster, 'partitioning');
  const before = await capability.probe(linksOf(target));
  await capability.cut(linksOf(target));
  return async () => {
    const deadlineMs = time.nowMs() + timeoutMs;
    for (;;) {
      const evidence = evaluateCut(target, before, await capability.probe(linksIn(cluster)));
      // Nodes that other faults have taken down return soon, and then the cut can be measured.
      if (evidence.unmeasurable === undefined || signal.aborted || time.nowMs() >= deadlineMs) return evidence;
      await time.sleep(pollIntervalMs, signal);
    }
  };
}

/** Partitions all nodes that have this role from the others. */
const partitionRole = (role: string): Fault<PartitionTarget> => ({
  ...partition('isolate-one'),
  role,
  aim({ cluster, inRole }: TargetingContext) {
    const nodes = linkEndsIn(cluster);
    const isDivided = inRole.length > 0 && inRole.length < nodes.length;
    return isDivided ? target(cluster, role, split(nodes, inRole)) : undefined;
  },
});

/** Cuts all links of the scope. */
const partitionScope = (scope: LinkScope): Fault<PartitionTarget> => ({
  ...partition('isolate-one'),
  possible(cluster) {
    const possible = partition('isolate-one').possible(cluster);
    return possible === true ? linksIn(cluster).some(scope.includes) || noLinks(scope) : possible;
  },
  aim: ({ cluster }) => target(cluster, scope.name, linksIn(cluster).filter(scope.includes)),
});

/** Undefined if the shape separates only nodes that never talk to each other. */
function target(cluster: Cluster, shape: string, links: readonly Link[]): PartitionTarget | undefined {
  const cut = existingLinks(cluster, links).map(({ from, to }) => [from, to] as const);
  return cut.length === 0 && cluster.links !== undefined ? undefined : { shape, cut };
}

const linksOf = (target: PartitionTarget): Link[] => target.cut.map(([from, to]) => ({ from, to }));

function evaluateCut(target: PartitionTarget, first: readonly LinkProbe[], after: readonly LinkProbe[]): Evidence {
  const isCut = new Set(target.cut.map(([from, to]) => `${from}>${to}`));
  const cut = after.filter((probe) => isCut.has(nameOf(probe)));
  const uncut = after.filter((probe) => !isCut.has(nameOf(probe)));
  const silent = cut.filter((probe) => probe.state === 'cut');
  const leaking = cut.filter((probe) => probe.state === 'through');
  const answering = uncut.filter((probe) => probe.state === 'through');
  const reverse = uncut.filter(({ link }) => isCut.has(`${link.to}>${link.from}`));
  const answeredBefore = first.filter((probe) => probe.state === 'through').map(nameOf);
  const silenced = silent.filter((probe) => answeredBefore.includes(nameOf(probe)));
  const measured: Evidence['measured'] = {
    cut: cut.length,
    silent: silent.length,
    leaking: leaking.map(nameOf),
    unmeasurable: cut
      .filter((probe) => probe.state === 'unmeasurable')
      .map((probe) => `${nameOf(probe)}: ${probe.how}`),
    answeredBefore: answeredBefore.length,
    othersAnswering: answering.length,
    others: uncut.length,
    roundTripsMs: roundTrips(answering),
  };
  if (leaking.length > 0)
    return unproven(`${leaking.map(nameOf).join(', ')} still carries data after the cut`, measured);
  if (silent.length === 0)
    return unmeasurable(`no cut link could be measured: ${cut[0]?.how ?? 'there is none'}`, measured);
  if (answering.length === 0 && silenced.length === 0)
    return unmeasurable(
      'cannot verify the partition: the probe gets no reply on any link, even without a fault. Set `probe`.',
      measured,
    );
  // Dropping TCP packets in one direction also silences the other, because the ACKs are lost.
  for (const intact of [reverse, uncut])
    if (isSilent(intact))
      return unproven(`${intact.map(nameOf).join(', ')} is dead too, but should not have been cut`, measured);
  const before = silenced.length < silent.length ? ` (${silenced.length} worked before)` : '';
  return proven(
    `${silent.length} of ${cut.length} cut links were dead${before}, ${answering.length} of ${uncut.length} others worked`,
    measured,
  );
}

function evaluateHeal(probes: readonly LinkProbe[]): Evidence {
  const through = probes.filter((probe) => probe.state === 'through');
  const silent = probes.filter((probe) => probe.state === 'cut');
  const measured = { links: probes.length, answering: through.length, silent: silent.map(nameOf) };
  if (silent.length > 0) return unproven(`${silent.map(nameOf).join(', ')} still dead after healing`, measured);
  if (through.length === 0) return unmeasurable('no restored link had both nodes running', measured);
  return proven(`${through.length} of ${probes.length} restored links work again`, measured);
}

/** Ignores links that could not be measured. */
const isSilent = (probes: readonly LinkProbe[]): boolean =>
  probes.some(({ state }) => state === 'cut') && !probes.some(({ state }) => state === 'through');

const nameOf = ({ link }: LinkProbe): string => `${link.from}>${link.to}`;

const roundTrips = (probes: readonly LinkProbe[]): Json =>
  probes.flatMap((probe) => (probe.roundTripMs === undefined ? [] : [Math.round(probe.roundTripMs * 10) / 10]));

export const partitionKind: FaultKind<PartitionTarget, ShapeName> = {
  name: 'partition',
  variants: shapeNames,
  make: partition,
  atRole: partitionRole,
  syntax: {
    examples: 'partition:A isolates a role or node, and partition:A-B separates two',
    parse(args, groups) {
      const scope = scopeIn(args, groups);
      return scope && args.length === 1 ? partitionScope(scope) : undefined;
    },
  },
  usesLinks: true,
  needs: 'partitioning',
  remedy: (setting) => `use ${setting('environment', 'docker')}`,
  actions: ['cut'],
  actionsOf: ({ cut }) => [{ kind: 'cut', links: cut }],
  survivableVariants: (nodes) => shapeNames.filter((shape) => shapes[shape].minNodes <= nodes),
  // With roles, a particular shape may separate only nodes that never connect.
  variantForProgram: (shape, hasTopology) => (hasTopology ? undefined : shape),
};
