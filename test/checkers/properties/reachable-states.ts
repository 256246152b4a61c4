import { type Cut, channelOf } from '../../../checkers/properties/applications/cuts/cut.ts';

/** The amounts of the payments on each channel, in order. */
export type Plan = Readonly<Record<string, readonly number[]>>;

interface State {
  readonly balances: Readonly<Record<string, number>>;
  readonly sent: Readonly<Record<string, number>>;
  readonly received: Readonly<Record<string, number>>;
}

/**
 * Every global state reachable while the nodes make the planned payments, as a snapshot would show it. Explores all
 * interleavings of sends and receives.
 */
export function reachableCuts(nodes: readonly string[], plan: Plan, balance: number): readonly Cut[] {
  const channels = nodes.flatMap((from) => nodes.filter((to) => to !== from).map((to) => ({ from, to })));
  const zeros = Object.fromEntries(channels.map(({ from, to }) => [channelOf(from, to), 0]));
  const seen = new Map<string, State>();
  const queue: State[] = [
    { balances: Object.fromEntries(nodes.map((node) => [node, balance])), sent: zeros, received: zeros },
  ];
  for (const state of queue) {
    const name = JSON.stringify(state);
    if (seen.has(name)) continue;
    seen.set(name, state);
    for (const { from, to } of channels) {
      const channel = channelOf(from, to);
      const amounts = plan[channel] ?? [];
      const { balances, sent, received } = state;
      const out = sent[channel]!;
      const taken = received[channel]!;
      if (out < amounts.length) {
        const after = { ...balances, [from]: balances[from]! - amounts[out]! };
        queue.push({ balances: after, sent: { ...sent, [channel]: out + 1 }, received });
      }
      if (taken < out) {
        const after = { ...balances, [to]: balances[to]! + amounts[taken]! };
        queue.push({ balances: after, sent, received: { ...received, [channel]: taken + 1 } });
      }
    }
  }
  return [...seen.values()].map(({ balances, sent, received }) =>
    Object.fromEntries(
      nodes.map((node) => {
        const others = nodes.filter((other) => other !== node);
        const by = <T>(value: (other: string) => T) => Object.fromEntries(others.map((other) => [other, value(other)]));
        const inTransit = by((from) => {
          const channel = channelOf(from, node);
          const all = (plan[channel] ?? []).map((amount, at) => [at + 1, amount] as const);
          return all.slice(received[channel], sent[channel]);
        });
        const part = {
          balance: balances[node]!,
          sent: by((to) => sent[channelOf(node, to)]!),
          received: by((from) => received[channelOf(from, node)]!),
          inTransit,
        };
        return [node, part];
      }),
    ),
  );
}
