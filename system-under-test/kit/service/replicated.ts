import { failure, unknownOperation } from '../../contract/client-errors.ts';
import type { OptionDeclaration } from '../../contract/options.ts';
import type { PlantedBug } from '../../contract/planted-bug.ts';
import type { Hosting } from '../../contract/simulation.ts';
import type { Protocol } from '../consensus/consensus.ts';
import { Fields, Malformed } from '../node/fields.ts';
import { requireKnown } from '../node/options.ts';
import { plant } from '../node/plant.ts';
import type { NodeProgram, NodeService, Respond } from '../node/program.ts';
import type { AnyOperation, Application, ApplicationContext } from './application.ts';
import { type ServiceNode, startNode } from './node.ts';
import { parseOptions, type ServiceOptions } from './options.ts';
import { type DriverRules, rules as driverRules } from './rules.ts';

type RawOptions = Readonly<Record<string, string>>;

/** A client request: an update through the log, or a linearizable read. */
export type ClientRequest<Op, Query> =
  | { readonly kind: 'update'; readonly operation: Op }
  | { readonly kind: 'read'; readonly query: Query };

/** A system whose nodes run an application of their own on one consensus group. */
export interface ReplicatedSystem<Rules, Op extends AnyOperation, Query> {
  /** The entry point of a node process. */
  readonly main: string;
  readonly options: Readonly<Record<string, OptionDeclaration>>;
  readonly milestones: Readonly<Record<string, string>>;
  /** The safety decisions of the application, each a named rule; a planted bug replaces one. */
  readonly rules: Rules;
  readonly bugs: readonly { readonly description: PlantedBug; readonly wrong: Partial<Rules> }[];
  protocol(options: ServiceOptions['core'], given: RawOptions): Protocol;
  application(rules: Rules, context: ApplicationContext<Op>, given: RawOptions): Application<Op, Query>;
  /** Request parsers by operation name. Each must read every field of the body. @throws Malformed */
  readonly requests: Readonly<Record<string, (fields: Fields) => ClientRequest<Op, Query>>>;
}

export const replicatedProgram = <Rules extends object, Op extends AnyOperation, Query>(
  system: ReplicatedSystem<Rules, Op, Query>,
): NodeProgram => ({
  main: system.main,
  bugs: system.bugs.map(({ description }) => description.name),
  milestones: system.milestones,
  checkOptions(given) {
    requireKnown(given, system.options);
    system.protocol(parseOptions(given).core, given);
  },
  async start(hosting) {
    const node = await startReplicated(system, hosting);
    return serviceOf(node, system.requests);
  },
});

/** Starts a node whose rules have the bugs in `hosting.bugs` planted. */
export function startReplicated<Rules extends object, Op extends AnyOperation, Query>(
  system: Pick<ReplicatedSystem<Rules, Op, Query>, 'rules' | 'bugs' | 'protocol' | 'application'>,
  hosting: Pick<
    Hosting,
    'id' | 'generation' | 'cluster' | 'members' | 'options' | 'bugs' | 'log' | 'fatal' | 'reached'
  > & { readonly world: Parameters<typeof startNode>[0]['world'] },
): Promise<ServiceNode<Op, Query>> {
  const { world, log, fatal, reached, options: given } = hosting;
  const options = parseOptions(given);
  const rules = plant(hosting.bugs, system);
  const parts = {
    world,
    log,
    fatal,
    reached,
    rules: driverRules as unknown as DriverRules<Op>,
    protocol: system.protocol(options.core, given),
    application: (context: ApplicationContext<Op>) => system.application(rules, context, given),
  };
  return startNode(parts, { ...hosting, ...options });
}

const serviceOf = <Op extends AnyOperation, Query>(
  node: ServiceNode<Op, Query>,
  requests: ReplicatedSystem<object, Op, Query>['requests'],
): NodeService => ({
  perform(name, body, respond) {
    const parse = Object.hasOwn(requests, name) ? requests[name] : undefined;
    if (parse === undefined) {
      respond(unknownOperation(name, Object.keys(requests)));
      return;
    }
    const request = parseOrReject(name, parse, body, respond);
    if (request?.kind === 'update') node.update(request.operation, undefined, respond);
    else if (request?.kind === 'read') node.read(request.query, respond);
  },
  status: () => node.status(),
  get term() {
    return node.term;
  },
  incarnation: node.incarnation,
  stop: () => node.stop(),
});

/** Parses the body of `POST /v1/<name>`. If it is malformed, responds with an error and returns undefined. */
export function parseOrReject<Parsed>(
  name: string,
  parse: (fields: Fields) => Parsed,
  body: unknown,
  respond: Respond,
): Parsed | undefined {
  try {
    const fields = new Fields(body);
    const request = parse(fields);
    fields.end();
    return request;
  } catch (error) {
    if (!(error instanceof Malformed)) throw error;
    respond(failure('bad-request', `${name}: ${error.message}`));
    return undefined;
  }
}
