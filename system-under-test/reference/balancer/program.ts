import { fileURLToPath } from 'node:url';
import { viewstamped } from '../../kit/consensus/vr/protocol.ts';
import { rules as consensusRules } from '../../kit/consensus/vr/rules.ts';
import { Heartbeats } from '../../kit/node/heartbeats.ts';
import { once } from '../../kit/node/once.ts';
import { plant } from '../../kit/node/plant.ts';
import type { NodeProgram } from '../../kit/node/program.ts';
import { startReplicated } from '../../kit/service/replicated.ts';
import { partsOfWorld } from '../../kit/world/parts.ts';
import { Backend } from './backend.ts';
import { Balancer } from './balancer.ts';
import { bugs } from './bugs.ts';
import { Connections } from './connections.ts';
import { HealthCheck } from './health-check.ts';
import { milestones } from './milestones.ts';
import { parseOptions } from './options.ts';
import type { PlanOperation } from './plan.ts';
import { PlanMachine } from './plans.ts';
import { requestsTo } from './requests.ts';
import { Routing } from './routing.ts';
import { rules as correctRules } from './rules.ts';

/** Each node is a balancer, a backend, and a replica of the plan that all balancers route by. */
export const program: NodeProgram = {
  main: fileURLToPath(new URL('./main.ts', import.meta.url)),
  bugs: bugs.map(({ description }) => description.name),
  milestones,
  checkOptions: parseOptions,
  async start(hosting) {
    const { id, members, world, reached } = hosting;
    const { clock } = world;
    const { workMs, backendTimeoutMs, capacity } = parseOptions(hosting.options);
    const rules = plant(hosting.bugs, { rules: correctRules, bugs });
    const failed = once(hosting.fatal);
    const partOf = partsOfWorld(world);
    const common = { id, members, clock, rules, failed, reached };

    const routing = await Routing.open({ ...common, ...partOf('routing') });
    const isInService = (): boolean => routing.backends.includes(id);
    const callsWorld = partOf('calls');
    const backend = await Backend.open({ ...common, disk: callsWorld.disk, workMs, capacity, isInService });
    routing.changed = () => {
      if (!isInService()) backend.leave();
    };
    const serve: Backend['handle'] = (call, respond) => backend.handle(call, respond);
    const connections = new Connections({ ...common, network: callsWorld.network, backendTimeoutMs, serve });
    const plan = () => ({ epoch: routing.plan.epoch, backends: routing.backends });
    const balancer = new Balancer({ ...common, random: callsWorld.random, connections, plan });

    const isHealthy = (received: Heartbeats<boolean>): boolean => {
      const others = members.filter((member) => member !== id && received.about(member) !== undefined);
      return !received.isWarmedUp || rules.isAble(others.length + 1, members.length);
    };
    const heartbeats = new Heartbeats({ ...common, network: partOf('heartbeats').network, about: isHealthy });
    let plans!: PlanMachine;
    const log = await startReplicated<object, PlanOperation, string>(
      {
        rules: {},
        bugs: [],
        protocol: (options) => viewstamped(options, consensusRules),
        application(_, { answered, propose }) {
          plans = new PlanMachine({
            members,
            mayEject: rules.mayEject,
            answered,
            decided: () => routing.broadcast(plans.latest),
          });
          const latest = () => plans.latest;
          return { machine: plans, overseer: new HealthCheck({ members, clock, heartbeats, latest, propose }) };
        },
      },
      { ...hosting, fatal: failed, bugs: [], world: partOf('plan') },
    );
    routing.announce(() => plans.latest);
    return {
      perform: requestsTo({ id, members, balancer, backend, routing, log }),
      status: () => log.status(),
      get term() {
        return log.term;
      },
      incarnation: log.incarnation,
      stop() {
        routing.stop();
        connections.stop();
        heartbeats.stop();
        log.stop();
      },
    };
  },
};
