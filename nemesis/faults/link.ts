/**
 * Degraded links: delay, jitter, loss (on a byte stream, a stall until the retransmission) and limited bandwidth.
 * Message-based links also get late duplicates and reordering, as a reconnect can cause.
 */

import { capabilityOf } from '../capability.ts';
import type { Cluster, Link, LinkQualities, NodeName } from '../cluster.ts';
import { defaultTiming, type Fault, type Stage, type TargetingContext } from '../fault.ts';
import { between, logBetween, pick, pickWeighted, type RandomSource, shuffled } from '../random.ts';
import type { FaultKind } from './kind.ts';
import { accountsFor, scopeIn } from './link-arguments.ts';
import { verifyByRoundTrips, verifyHealByRoundTrips } from './link-round-trips.ts';
import { type LinkScope, linkEndsIn, linksIn, noLinks } from './link-scope.ts';
import {
  isStreamDefect,
  type LinkDefect,
  type LinkTarget,
  linkDefects,
  linksOf,
  streamDefects,
} from './link-target.ts';
import { verifyByVolleys, verifyHealByVolleys } from './link-volleys.ts';
import { followerMinority } from './targets.ts';

export interface LinkSettings {
  readonly scope?: LinkScope | undefined;
  /** Replaces the random size of a delay. */
  readonly delayMs?: number | undefined;
}

export const link = (only?: LinkDefect, { scope, delayMs }: LinkSettings = {}): Fault<LinkTarget> => ({
  name: 'link',
  summary: `degrades links between nodes: ${linkDefects.join(', ')}`,
  timing: defaultTiming,

  possible(cluster) {
    if (cluster.linkQualities === undefined)
      return cluster.networkObstacle ?? 'the environment cannot shape links between these nodes; containers can';
    if (only !== undefined && !supportedDefects(cluster.linkQualities).includes(only))
      return `the links of this environment are byte streams, which cannot '${only}'; simulated links can`;
    if (scope !== undefined && !linksIn(cluster).some(scope.includes)) return noLinks(scope);
    return linkEndsIn(cluster).length >= 2 || 'it needs at least two nodes';
  },

  aim(context: TargetingContext) {
    const { cluster, random, solo } = context;
    const links = scope === undefined ? randomLinks(context) : linksIn(cluster).filter(scope.includes);
    if (links.length === 0) return undefined;
    const pairs = links.map(({ from, to }) => [from, to] as const);
    if (delayMs !== undefined) return { defect: 'delay', delayMs, links: pairs };
    if (solo && only === undefined) return { ...plainDelay(random), links: pairs };
    return {
      ...drawQuality(only ?? context.draw(supportedDefects(capabilityOf(cluster, 'linkQualities'))), random),
      links: pairs,
    };
  },

  observe: ({ hits }, target) => hits?.links?.(linksOf(target), 'shape'),

  inject(stage: Stage, target) {
    const { defect: _, links: __, ...quality } = target;
    const shape = (): Promise<void> => capabilityOf(stage.cluster, 'linkQualities').shape(linksOf(target), quality);
    return isStreamDefect(target) ? verifyByRoundTrips(stage, target, shape) : verifyByVolleys(stage, target, shape);
  },

  async heal(stage: Stage, target) {
    const capability = capabilityOf(stage.cluster, 'linkQualities');
    await capability.unshape();
    return isStreamDefect(target) ? verifyHealByRoundTrips(stage, target) : verifyHealByVolleys(capability, target);
  },
});

/** The defects that these links support. */
const supportedDefects = ({ volley }: LinkQualities): readonly LinkDefect[] =>
  volley === undefined ? streamDefects : linkDefects;

const linksAt = (cluster: Cluster, some: readonly NodeName[]): Link[] =>
  linksIn(cluster).filter(({ from, to }) => some.includes(from) || some.includes(to));

function randomLinks(context: TargetingContext): readonly Link[] {
  const { cluster, leader, random, solo } = context;
  const { nodes } = cluster;
  if (context.logger !== undefined) return linksAt(cluster, [context.logger]);
  if (solo) return linksAt(cluster, followerMinority(context, nodes));
  const links = linksIn(cluster);
  switch (pickWeighted(random, { all: 3, one: 3, some: 2 })) {
    case 'all':
      return links;
    case 'one': {
      const node = random() < 0.5 ? (leader ?? pick(random, nodes)) : pick(random, nodes);
      return linksAt(cluster, [node]);
    }
    case 'some':
      return shuffled(random, links).slice(0, Math.max(1, Math.round(between(random, 0.2, 0.8) * links.length)));
  }
}

/** A delay large enough to measure even on a busy host. */
const plainDelay = (random: RandomSource): Omit<LinkTarget, 'links'> => ({
  defect: 'delay',
  delayMs: Math.round(between(random, 120, 250)),
});

/** Ranges from barely noticeable to longer than an election timeout. */
function drawQuality(defect: LinkDefect, random: RandomSource): Omit<LinkTarget, 'links'> {
  const share = (low: number, high: number): number => Math.round(between(random, low, high) * 100) / 100;
  switch (defect) {
    case 'delay':
      return { defect, delayMs: Math.round(logBetween(random, 15, 250)) };
    case 'jitter': {
      const jitterMs = Math.round(logBetween(random, 20, 250));
      return { defect, delayMs: 10, jitterMs };
    }
    case 'loss':
      return { defect, loss: share(0.1, 0.4) };
    case 'bandwidth':
      return { defect, bytesPerSecond: Math.round(logBetween(random, 10_000, 100_000)) };
    case 'duplicate':
      return { defect, duplication: share(0.1, 0.6) };
    case 'reorder':
      return { defect, reordering: share(0.1, 0.5) };
    default:
      return defect satisfies never;
  }
}

const maxDelayMs = 10_000;

function delayIn(text = ''): number | undefined {
  const [, amount, unit] = /^(\d+(?:\.\d+)?)(ms|s)$/.exec(text) ?? [];
  const ms = Math.round(Number(amount) * (unit === 's' ? 1000 : 1));
  return ms >= 1 && ms <= maxDelayMs ? ms : undefined;
}

export const linkKind: FaultKind<LinkTarget, LinkDefect> = {
  name: 'link',
  variants: linkDefects,
  make: (defect) => link(defect),
  syntax: {
    examples: `link:delay:A-B:500ms sets the links and a delay of up to ${maxDelayMs / 1000} s`,
    parse(args, groups) {
      const defect = streamDefects.find((name) => name === args[0]);
      const scope = scopeIn(args, groups);
      const delayMs = defect === 'delay' ? delayIn(args.at(-1)) : undefined;
      return accountsFor(args, [defect, scope, delayMs]) ? link(defect, { scope, delayMs }) : undefined;
    },
  },
  usesLinks: true,
  needs: 'linkQualities',
  remedy: (setting) => `use ${setting('environment', 'docker')}`,
  actions: ['shape'],
  actionsOf: ({ links, defect: _, ...quality }) => [{ kind: 'shape', links, quality }],
  // The links of a program are byte streams.
  variantForProgram: (defect) => streamDefects.find((name) => name === defect),
};
