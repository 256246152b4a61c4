import { failure, unknownOperation } from '../../contract/client-errors.ts';
import type { Json } from '../../contract/json.ts';
import type { OptionDeclaration } from '../../contract/options.ts';
import type { PlantedBug } from '../../contract/planted-bug.ts';
import type { Hosting } from '../../contract/simulation.ts';
import type { Clock, Disk, NodeId } from '../../contract/world.ts';
import { raft } from '../consensus/raft/core.ts';
import { rules as raftRules } from '../consensus/raft/rules.ts';
import type { Fields } from '../node/fields.ts';
import { homeOf } from '../node/home.ts';
import { once } from '../node/once.ts';
import { requireKnown } from '../node/options.ts';
import { PeerCalls } from '../node/peer-calls.ts';
import { plant } from '../node/plant.ts';
import type { NodeProgram, NodeService } from '../node/program.ts';
import type { ServiceNode } from '../service/node.ts';
import { parseOptions } from '../service/options.ts';
import { raftOptions } from '../service/raft-options.ts';
import { parseOrReject, startReplicated } from '../service/replicated.ts';
import { partsOfWorld } from '../world/parts.ts';
import {
  CommonLog,
  type DistributedTransaction,
  type TransactionEvent,
  type TransactionLifecycle,
} from './common-log.ts';
import { Coordinator, type TransactionDriver } from './coordinator.ts';

type RawOptions = Readonly<Record<string, string>>;

/** A node's unreplicated data and the requests that coordinators send it. Requests may be duplicated. */
export interface Participant<Request, Reply> {
  perform(request: Request): Promise<Reply>;
  read(name: string): Promise<Json>;
}

export interface ParticipantParts<Rules> {
  readonly disk: Disk;
  readonly clock: Clock;
  readonly rules: Rules;
  /** Called when the state of the disk is unknown. The node must not send anything more. */
  readonly failed: (error: Error) => void;
  readonly reached: (milestone: string) => void;
}

export interface TransactionDriverParts<Rules, Op, Request, Reply> {
  readonly rules: Rules;
  readonly clock: Clock;
  readonly calls: PeerCalls<Request, Reply>;
  readonly members: readonly NodeId[];
  /**
   * A proposal may be rejected, so the caller must retry it. A retry is ignored while the earlier one may still commit.
   */
  readonly propose: (operation: Op) => void;
  readonly reached: (milestone: string) => void;
}

/**
 * A system whose nodes each have their own data and share a Raft log of distributed transactions, which the leader
 * coordinates.
 */
export interface CoordinatedSystem<
  Rules extends object,
  Item extends DistributedTransaction,
  Op extends TransactionEvent,
  Request,
  Reply,
> {
  /** The entry point of a node process. */
  readonly main: string;
  readonly options: Readonly<Record<string, OptionDeclaration>>;
  readonly milestones: Readonly<Record<string, string>>;
  /** The safety decisions, each a named rule; a planted bug replaces one. */
  readonly rules: Rules;
  readonly bugs: readonly { readonly description: PlantedBug; readonly wrong: Partial<Rules> }[];
  /** Interval after which a request to a participant is resent. */
  retryMs(given: RawOptions): number;
  /** Rejects if the data on disk is corrupt. */
  participant(parts: ParticipantParts<Rules>, given: RawOptions): Promise<Participant<Request, Reply>>;
  lifecycle(rules: Rules): TransactionLifecycle<Item, Op>;
  driver(parts: TransactionDriverParts<Rules, Op, Request, Reply>, given: RawOptions): TransactionDriver<Item, Op>;
  /**
   * The client operations that start a transaction, query its status and read a node's own data, each with its fields.
   */
  readonly requests: {
    readonly begin: readonly [operation: string, parse: (fields: Fields) => Op];
    readonly status: readonly [operation: string, field: string];
    readonly read: readonly [operation: string, field: string];
  };
}

export const logOfParticipant = (name: string): string => `participant-${name}`;

export const coordinatedProgram = <
  Rules extends object,
  Item extends DistributedTransaction,
  Op extends TransactionEvent,
  Request,
  Reply,
>(
  system: CoordinatedSystem<Rules, Item, Op, Request, Reply>,
): NodeProgram => ({
  main: system.main,
  bugs: system.bugs.map(({ description }) => description.name),
  milestones: system.milestones,
  checkOptions(given) {
    requireKnown(given, system.options);
    parseOptions(given);
    system.retryMs(given);
  },
  async start(hosting) {
    const { id, members, generation, reached, options: given } = hosting;
    if (generation > 1) throw new Error(`${id} has lost its accounts, and no other node has a copy`);
    const { clock, random } = hosting.world;
    const rules = plant(hosting.bugs, system);
    const failed = once(hosting.fatal);
    const partOf = partsOfWorld(hosting.world);
    const { disk, network } = partOf('participant');
    const participant = await system.participant({ disk, clock, rules, failed, reached }, given);
    const serve = (request: Request): Promise<Reply> => participant.perform(request);
    const calls = new PeerCalls({ id, clock, random, network, retryMs: system.retryMs(given), serve });
    const { node, log } = await startLog(
      system,
      { ...hosting, fatal: failed, world: partOf('log') },
      { rules, clock, calls, members, reached },
    );
    return {
      perform: requestsTo(system.requests, { id, members, node, participant }),
      status: () => ({ ...node.status(), open: log.open.length }),
      get term() {
        return node.term;
      },
      incarnation: node.incarnation,
      stop() {
        calls.stop();
        node.stop();
      },
    };
  },
});

type LogHosting = Omit<Hosting, 'world'> & Pick<Parameters<typeof startReplicated>[1], 'world'>;

async function startLog<
  Rules extends object,
  Item extends DistributedTransaction,
  Op extends TransactionEvent,
  Request,
  Reply,
>(
  system: CoordinatedSystem<Rules, Item, Op, Request, Reply>,
  hosting: LogHosting,
  parts: Omit<TransactionDriverParts<Rules, Op, Request, Reply>, 'propose'>,
) {
  const lifecycle = system.lifecycle(parts.rules);
  let log!: CommonLog<Item, Op>;
  const node = await startReplicated<object, Op, string>(
    {
      rules: {},
      bugs: [],
      protocol: (options) => raft(raftRules, raftOptions(options, {})),
      application(_, { answered, propose }) {
        const moved = (item: Item): void => coordinator.moved(item, lifecycle.hasEnded(item));
        log = new CommonLog({ course: lifecycle, answered, moved });
        const coordinator = new Coordinator(log, propose, (propose) =>
          system.driver({ ...parts, propose }, hosting.options),
        );
        return { machine: log, overseer: coordinator };
      },
    },
    { ...hosting, bugs: [] },
  );
  return { node, log };
}

interface RequestTargets<Op extends TransactionEvent, Request, Reply> {
  readonly id: NodeId;
  readonly members: readonly NodeId[];
  readonly node: ServiceNode<Op, string>;
  readonly participant: Participant<Request, Reply>;
}

const requestsTo =
  <Op extends TransactionEvent, Request, Reply>(
    { begin, status, read }: CoordinatedSystem<object, DistributedTransaction, Op, Request, Reply>['requests'],
    { id, members, node, participant }: RequestTargets<Op, Request, Reply>,
  ): NodeService['perform'] =>
  (name, body, respond) => {
    if (name === begin[0]) {
      const operation = parseOrReject(name, begin[1], body, respond);
      if (operation !== undefined) node.update(operation, undefined, respond);
    } else if (name === status[0]) {
      const transactionId = parseOrReject(name, (fields) => fields.name(status[1]), body, respond);
      if (transactionId !== undefined) node.read(transactionId, respond);
    } else if (name === read[0]) {
      const key = parseOrReject(name, (fields) => fields.name(read[1]), body, respond);
      if (key === undefined) return;
      const home = homeOf(key, members);
      if (home === id) void participant.read(key).then((value) => respond({ ok: true, value }));
      else respond(failure('elsewhere', `${read[1]} ${key} is on ${home}`));
    } else respond(unknownOperation(name, [begin[0], status[0], read[0]]));
  };
