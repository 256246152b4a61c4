import {
  type ErrorDetails,
  type Misreading,
  type Operation,
  OperationError,
  type Origin,
  operationName,
  type Seen,
  type Session,
} from '../../system-under-test/contract/operation.ts';
import type { System } from '../../system-under-test/contract/system.ts';
import type { Time } from '../support/time.ts';
import type { Exchange } from './exchange.ts';
import { RequestContext } from './request-context.ts';
import { type ResponseShape, ResponseShapes } from './response-shapes.ts';
import type { TimeLimit } from './time-limit.ts';
import type { Transport } from './transport.ts';
import { Watcher, watcherOf } from './watcher.ts';

/** One attempt at an operation, or at opening a session. */
export interface Attempt {
  readonly node: string;
  readonly operation: Operation | 'open-session';
  readonly session?: Session | undefined;
  /** How long the client waits for a response. */
  readonly timeoutMs: number;
  /** Delay between deciding to act and acting. A client process that is paused here becomes a zombie. */
  readonly thinkMs?: number | undefined;
  /** See `ClientOptions`. */
  readonly keepsAllFields?: boolean | undefined;
  /** Asks for `Outcome.exchanges`. */
  readonly records?: boolean | undefined;
}

/** The outcome of one attempt. When in doubt it is indeterminate (`info`), which is always sound. */
export type Outcome = {
  /** The node that served the attempt, if it differs from the node it was sent to. */
  readonly servedBy?: string;
  /** True if a redirect led to that node. */
  readonly wasRedirected?: boolean;
  readonly exchanges?: readonly Exchange[];
  readonly misread?: Misreading;
} /** `unread`: see `Watcher.takeUnread`. */ & (
  | ({ readonly kind: 'ok'; readonly look?: ResponseShape; readonly unread?: string } & Seen)
  /** `sessionOver`: every later operation of this session will fail too. */
  | { readonly kind: 'fail'; readonly error: string; readonly sessionOver?: true; readonly origin?: Origin }
  | { readonly kind: 'info'; readonly error: string; readonly brokenContract?: true; readonly origin?: Origin }
);

/** Executes one client's attempts, in this process or another. Never rejects because of the system's behaviour. */
export interface Performer {
  perform(attempt: Attempt): Promise<Outcome>;
  close(): Promise<void>;
}

export interface PerformerOptions {
  readonly system: Pick<System, 'operations' | 'openSession' | 'processes' | 'redact'>;
  readonly nodes: readonly string[];
  readonly transport: Transport;
  readonly time: Pick<Time, 'nowNs'>;
  /** Times out operations that hang. Not needed in virtual time, where the simulation detects a stall. */
  readonly limit?: TimeLimit;
  /** Sleeps for the client's think time. */
  readonly pause: (ms: number) => Promise<void>;
}

/** Extra time for an operation to notice its own timeout. */
const graceMs = 100;

/** Runs a system's operation functions in the current process. */
export class DirectPerformer implements Performer {
  readonly #options: PerformerOptions;
  /** Undefined for reference systems, whose responses always match what their operations expect. */
  readonly #forms: ResponseShapes | undefined;
  /** Present once this client has acted as a watcher. */
  #watcher: Watcher | undefined;

  constructor(options: PerformerOptions) {
    this.#options = options;
    if (options.system.processes?.main === undefined) this.#forms = new ResponseShapes(options.system.redact);
  }

  async perform(attempt: Attempt): Promise<Outcome> {
    const { node, operation, session, timeoutMs, thinkMs, keepsAllFields, records } = attempt;
    const { system, nodes, transport, time, pause, limit } = this.#options;
    if (thinkMs !== undefined) await pause(thinkMs);
    if (operation !== 'open-session' && watcherOf(operation) !== undefined) {
      this.#watcher ??= new Watcher(system.operations['feed-watch']!, keepsAllFields);
      const seen =
        operation.f === 'subscribe'
          ? this.#watcher.subscribe(operation, { node, nodes, transport, time, timeoutMs })
          : this.#watcher.take(operation);
      const unread = this.#watcher.takeUnread();
      return { kind: 'ok', ...seen, ...(unread && { unread }), servedBy: this.#watcher.node ?? node };
    }
    const exchanges: Exchange[] | undefined = records ? [] : undefined;
    const context = new RequestContext({ node, nodes, transport, time, timeoutMs, session, exchanges });
    try {
      const work =
        operation === 'open-session'
          ? performOpenSession(system, context)
          : performOperation(system, operation, context);
      const { value, result, returned, unrecordable, origin } = await (limit === undefined
        ? work
        : limit.within(timeoutMs + graceMs, work));
      if (keepsAllFields && unrecordable !== undefined) throw new OperationError(unrecordable);
      const name = operation === 'open-session' ? operation : operation.f;
      const look = context.lastResponse && this.#forms?.of(name, context.lastResponse);
      return {
        kind: 'ok',
        value,
        result: keepsAllFields && returned !== undefined ? returned : result,
        origin,
        look,
        ...redirected(context),
        ...(exchanges && { exchanges }),
      } as Outcome;
    } catch (error) {
      context.end();
      const outcome = outcomeOf(error as Error);
      if (outcome.kind === 'info') await transport.disconnect?.();
      return { ...outcome, ...redirected(context), ...(exchanges && { exchanges }) };
    } finally {
      context.end();
    }
  }

  close(): Promise<void> {
    this.#watcher?.close();
    this.#options.limit?.close();
    return this.#options.transport.close();
  }
}

const redirected = ({ node, servedBy, wasRedirected }: RequestContext) =>
  servedBy === node ? undefined : { servedBy, ...(wasRedirected && { wasRedirected }) };

async function performOpenSession({ openSession }: PerformerOptions['system'], context: RequestContext): Promise<Seen> {
  if (openSession === undefined)
    throw new OperationError('the system does not support sessions', { didNotHappen: true });
  return { value: await openSession(context) };
}

function performOperation(
  { operations }: PerformerOptions['system'],
  operation: Operation,
  context: RequestContext,
): Promise<Seen> {
  const name = operationName(operation);
  const perform = Object.hasOwn(operations, name) ? operations[name] : undefined;
  if (perform === undefined)
    throw new TypeError(`unknown operation "${name}"; available: ${Object.keys(operations).join(', ')}`);
  return perform(operation, context);
}

export function outcomeOf(error: Error): Outcome {
  const { didNotHappen, sessionOver, brokenContract, misread, origin } = error as ErrorDetails;
  const details = { error: error.message, ...(misread && { misread }), ...(origin && { origin }) };
  if (didNotHappen === true) return { kind: 'fail', ...details, ...(sessionOver === true && { sessionOver }) };
  return { kind: 'info', ...details, ...(brokenContract === true && { brokenContract }) };
}
