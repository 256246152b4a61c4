/**
 * Faults on TCP connections, for any protocol. `lost-reply` lets a request through and drops the bytes that come back,
 * so the request takes effect while its sender sees a reset or a timeout. `connection-reset` resets open connections at
 * arbitrary moments. Evidence: the proxies' own record of each drop and reset.
 */

import { capabilityOf } from '../capability.ts';
import { type Cluster, clientsEnd, type Disruption, type Link, type NodeName, type ReplyLoss } from '../cluster.ts';
import {
  defaultTiming,
  type Evidence,
  type Fault,
  proven,
  type Stage,
  type TargetingContext,
  unmeasurable,
} from '../fault.ts';
import { between } from '../random.ts';
import type { FaultKind, NameSetting } from './kind.ts';
import { accountsFor, scopeIn } from './link-arguments.ts';
import { type LinkScope, noLinks, withClients } from './link-scope.ts';

type Pairs = readonly (readonly [from: NodeName, to: NodeName])[];
type ConnectionTarget = { readonly links: Pairs };
type LostReplyTarget = ConnectionTarget & Pick<ReplyLoss, 'share' | 'outcome'>;

const lossOutcomes = ['reset', 'hang'] as const;

const timeoutMs = 3000;
const pollIntervalMs = 50;

const lostReply = (scope?: LinkScope, outcome?: ReplyLoss['outcome']): Fault<LostReplyTarget> => ({
  ...connectionFault<LostReplyTarget>('lost-reply', scope, ({ share, outcome }) => ({
    kind: 'lost-reply',
    share,
    outcome,
  })),
  name: 'lost-reply',
  summary: `delivers requests but drops some replies, and then the connection fails: ${lossOutcomes.join(', ')}`,
  aim: (context) => ({
    links: chooseRoutes(context, scope),
    // Low enough that handshakes and transactions of several round trips often get through to their last reply.
    share: Math.round(between(context.random, 0.05, 0.25) * 100) / 100,
    outcome: outcome ?? (context.solo || context.random() < 0.6 ? 'reset' : 'hang'),
  }),
});

const connectionReset = (scope?: LinkScope): Fault<ConnectionTarget> => ({
  ...connectionFault('reset', scope, () => ({ kind: 'reset' })),
  name: 'connection-reset',
  summary: 'resets open connections twice a second',
  aim: (context) => ({ links: chooseRoutes(context, scope) }),
});

const routesIn = ({ connections }: Cluster, scope: LinkScope | undefined): readonly Link[] =>
  (connections?.routes() ?? []).filter((route) => scope?.includes(route) ?? true);

/** Alternates between the clients' connections and those between nodes, if both are in scope. */
function chooseRoutes({ cluster, draw, logger }: TargetingContext, scope: LinkScope | undefined): Pairs {
  const routes = routesIn(cluster, scope).filter(({ from, to }) => logger === undefined || [from, to].includes(logger));
  if (routes.length === 0) return [];
  const sideOf = ({ from }: Link): string => (from === clientsEnd ? 'clients' : 'nodes');
  const side = draw([...new Set(routes.map(sideOf))]);
  return routes.filter((route) => sideOf(route) === side).map(({ from, to }) => [from, to]);
}

function connectionFault<Target extends ConnectionTarget>(
  kind: Disruption['kind'],
  scope: LinkScope | undefined,
  disruptionOf: (target: Target) => Disruption,
): Pick<Fault<Target>, 'timing' | 'possible' | 'observe' | 'inject' | 'heal'> {
  const label = kind === 'reset' ? 'connections reset' : 'replies dropped';
  const measure = async ({ cluster, time }: Stage): Promise<Evidence> => {
    const found = await capabilityOf(cluster, 'connections').events(kind);
    const nowMs = time.nowMs();
    const events = found
      .map(({ from, to, agoMs }) => ({ from, to, atMs: Math.round((nowMs - agoMs) * 10) / 10 }))
      .sort((a, b) => a.atMs - b.atMs);
    if (events.length > 0) return proven(`${label}: ${events.length}`, { events });
    return unmeasurable(`no ${label}: there was too little traffic on these links`, { events });
  };
  return {
    timing: defaultTiming,
    possible(cluster) {
      if (cluster.connections === undefined) return 'it needs TCP connections';
      return scope === undefined || routesIn(cluster, scope).length > 0 || noLinks(scope);
    },
    observe({ hits }, { links }) {
      const betweenNodes = links.filter(([from]) => from !== clientsEnd).map(([from, to]) => ({ from, to }));
      return betweenNodes.length === 0 ? undefined : hits?.links?.(betweenNodes, 'disrupt');
    },
    async inject(stage, target) {
      const { cluster, time, signal } = stage;
      const routes = target.links.map(([from, to]) => ({ from, to }));
      await capabilityOf(cluster, 'connections').disrupt(routes, disruptionOf(target));
      const deadlineMs = time.nowMs() + timeoutMs;
      for (;;) {
        const evidence = await measure(stage);
        if (evidence.proven || signal.aborted || time.nowMs() >= deadlineMs) return evidence;
        await time.sleep(pollIntervalMs, signal);
      }
    },
    async heal(stage) {
      await capabilityOf(stage.cluster, 'connections').restore(kind);
      return measure(stage);
    },
  };
}

/** A connection that hangs blocks its client. */
const traits = {
  needs: 'connections',
  remedy: (setting: NameSetting) => `use ${setting('environment', 'local')} or docker`,
  mayInterrupt: 'nodes',
} as const;

export const lostReplyKind: FaultKind<LostReplyTarget, ReplyLoss['outcome']> = {
  name: 'lost-reply',
  variants: lossOutcomes,
  make: (outcome) => lostReply(undefined, outcome),
  syntax: {
    examples: 'lost-reply:clients, lost-reply:A and lost-reply:A-B:hang choose the connections',
    parse(args, groups) {
      const scope = scopeIn(args, withClients(groups));
      const outcome = lossOutcomes.find((name) => args.includes(name));
      return accountsFor(args, [scope, outcome]) ? lostReply(scope, outcome) : undefined;
    },
  },
  ...traits,
  actions: ['lose-replies'],
  actionsOf: ({ links, share, outcome }) => [{ kind: 'lose-replies', links, share, outcome }],
};

export const connectionResetKind: FaultKind<ConnectionTarget> = {
  name: 'connection-reset',
  variants: [],
  make: () => connectionReset(),
  syntax: {
    examples: 'connection-reset:clients, connection-reset:A and connection-reset:A-B choose the connections',
    parse(args, groups) {
      const scope = scopeIn(args, withClients(groups));
      return accountsFor(args, [scope]) ? connectionReset(scope) : undefined;
    },
  },
  ...traits,
  actions: ['reset-connections'],
  actionsOf: ({ links }) => [{ kind: 'reset-connections', links }],
};
