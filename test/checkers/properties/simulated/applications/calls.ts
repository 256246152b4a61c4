import { calls } from '../../../../../checkers/properties/applications/calls.ts';
import { Execution } from '../execution.ts';
import type { Simulator } from '../simulator.ts';
import { deliver, endWith, type FinalRead, names } from './common.ts';

/** Round-robin balancers that learn of new plans late. A backend may refuse a call, which then goes to another one. */
export const callsSimulator: Simulator = {
  name: 'calls',
  checker: calls,
  keys: 'in-values',
  defects: ['hedges', 'forgets-calls', 'cross-talk', 'ignores-plan'],
  run(random, scenario) {
    const { defect } = scenario;
    const execution = new Execution(random);
    const backends = names('b', 2 + random.below(2));
    const logs = new Map(backends.map((node) => [node, { calls: [] as string[], refused: [] as string[] }]));
    const balancers = names('n', 1 + random.below(2)).map((node) => ({ node, epoch: 0, turn: 0 }));
    const somePlan = () => (random.chance(0.5) ? backends : [random.pick(backends)]);
    const plans = [somePlan()];
    const acknowledged = new Set<string>();
    const misrouted: { readonly key: string; readonly balancer: (typeof balancers)[number]; readonly epoch: number }[] =
      [];
    const mixedUp: string[] = [];
    let hedged = false;
    let repeats = 0;

    const call = (key: string, callsBefore: number): void => {
      const balancer = random.pick(balancers);
      const effect = () => {
        const { node, epoch } = balancer;
        const turn = balancer.turn++;
        const inService = defect === 'ignores-plan' ? backends : plans[epoch]!;
        const first = inService[turn % inService.length]!;
        const second = inService[(turn + 1) % inService.length]!;
        const isRefused = first !== second && 10 * (repeats + 1) <= callsBefore && random.chance(0.5);
        if (isRefused) {
          repeats++;
          deliver(execution, () => logs.get(first)!.refused.push(key));
        }
        const backend = isRefused ? second : first;
        logs.get(backend)!.calls.push(key);
        if (defect === 'hedges' && random.chance(0.2)) {
          hedged = true;
          execution.later(() => logs.get(second)!.calls.push(key));
        }
        if (!plans[epoch]!.includes(backend)) misrouted.push({ key, balancer, epoch });
        const isMixedUp = defect === 'cross-talk' && random.chance(0.2);
        if (isMixedUp) mixedUp.push(key);
        return { value: { call: isMixedUp ? `c${callsBefore + 1}` : key, backend, node, epoch, turn } };
      };
      execution.call({ f: 'call', key }, effect, { onDone: ({ type }) => type === 'ok' && acknowledged.add(key) });
    };
    const served = (node: string): FinalRead => [
      { f: 'served' },
      () => ({ value: { node, calls: [...logs.get(node)!.calls], refused: [...logs.get(node)!.refused] } }),
    ];
    const plan = (balancer: (typeof balancers)[number]): FinalRead => [
      { f: 'get-plan' },
      () => ({ value: { node: balancer.node, epoch: balancer.epoch, backends: plans[balancer.epoch]! } }),
    ];

    for (const [at, key] of names('c', 1 + random.below(25)).entries()) {
      call(key, at);
      if (random.chance(0.3))
        execution.call(...(random.chance(0.5) ? served(random.pick(backends)) : plan(random.pick(balancers))));
      if (!random.chance(0.1)) continue;
      const epoch = plans.push(somePlan()) - 1;
      for (const balancer of balancers) deliver(execution, () => (balancer.epoch = Math.max(balancer.epoch, epoch)));
    }
    if (defect === 'forgets-calls') {
      execution.settle();
      for (const log of logs.values()) log.calls = [];
    }
    endWith(execution, scenario, [...balancers.map(plan), ...backends.map(served)]);
    const shown: Record<string, boolean> = {
      hedges: hedged,
      'cross-talk': mixedUp.some((key) => acknowledged.has(key)),
      'ignores-plan': misrouted.some(({ key, balancer, epoch }) => acknowledged.has(key) && epoch === balancer.epoch),
    };
    return { events: execution.events, conclusive: shown[defect ?? ''] ?? acknowledged.size > 0 };
  },
};
