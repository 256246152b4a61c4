/**
 * A client sends the operations of a workload to a system, and says of each whether it succeeded, failed or may have
 * happened.
 */

import type { Value } from '../../checkers/history/operation.ts';
import type { Misreading, ObjectKind, Operation } from '../../system-under-test/contract/operation.ts';
import type { ClientOperation } from '../workloads/generator/generator.ts';
import { scaleDurations, scaleResult } from '../workloads/scale-durations.ts';
import type { Exchange } from './exchange.ts';
import { sizeOfKey, unpadded, withPaddedValues } from './padded-values.ts';
import type { Attempt, Outcome, Performer } from './performer.ts';
import type { RequestIdSource } from './request-ids.ts';
import type { ResponseShape } from './response-shapes.ts';

/** The completion of a client operation, as recorded in the history. */
export type ClientResult = {
  /** The node that the client chose, if it redirected the client to `node`. */
  readonly redirectedBy?: string;
  /** If the operation carried an id. `wasRetried`: it was sent again after an attempt with an unknown outcome. */
  readonly request?: { readonly id: string; readonly wasRetried: boolean };
} & (
  | {
      readonly type: 'ok';
      readonly value?: Value;
      readonly result?: Value;
      readonly node: string;
      readonly look?: ResponseShape;
      /** The location of the rule in the system file that interpreted the response. */
      readonly rule?: string;
    }
  | { readonly type: 'fail'; readonly error: string; readonly node: string }
  | { readonly type: 'info'; readonly error: string; readonly node: string }
);

/** A response that violates the system's own contract. `f` is absent for a message that answers no operation. */
export interface ProtocolError {
  readonly f?: string;
  readonly error: string;
}

export interface ClientOptions {
  readonly performer: Performer;
  /** The nodes in retry order, starting with the first one to contact. */
  readonly nodes: readonly string[];
  readonly timeoutMs: number;
  /**
   * Attempts per operation. The operation's interval spans all of them. With a session or a request id, every attempt carries
   * the same identity. Without one, only a definite failure is retried.
   */
  readonly attempts: number;
  /** Only one node serves clients, so a definite failure is retried on the next node until all have been tried. */
  readonly seeksServer?: boolean;
  /** True if the workload uses sessions and the system supports them. */
  readonly sessions: boolean;
  readonly newRequestId?: RequestIdSource | undefined;
  /** The system forgets an id before a retry would be over. */
  readonly forgetsIdsSoon?: boolean;
  /** See `Workload.object`. */
  readonly object?: ObjectKind | undefined;
  /** Also records what only a user's checker can use: the results of writes, and other fields of watch messages. */
  readonly keepsAllFields?: boolean;
  /** See `System.speed`. Operations and their results are in real time. */
  readonly speed?: number | undefined;
  /** See `Workload.valueBytes`. */
  readonly valueBytes?: number | undefined;
  /** Called for a response that the system's definition cannot interpret. */
  readonly onMisread?: (f: string, error: string, misreading: Misreading) => void;
}

/** A logical client. It performs one operation at a time and is retired after its first indeterminate outcome. */
export class Client {
  readonly #options: ClientOptions;
  #client: string | undefined;
  #sequence = 0;
  /** The node of the last success. */
  #server: string | undefined;
  /** Responses that violate the system's own contract. They are reported and never interpreted. */
  readonly protocolErrors: ProtocolError[] = [];

  /** Those of the current operation. */
  #exchanges: Exchange[] | undefined;

  constructor(options: ClientOptions) {
    this.#options = options;
  }

  /** Adds the HTTP requests of all attempts to `exchanges`. `earlierId` sends an earlier request again. */
  perform(operation: ClientOperation, exchanges?: Exchange[], earlierId?: string): Promise<ClientResult> {
    this.#exchanges = exchanges;
    const { newRequestId, object } = this.#options;
    const id = earlierId ?? newRequestId?.({ f: operation.f, ...(object && { object }) });
    return id === undefined ? this.#performAttempts(operation) : this.#performWithId(operation, id);
  }

  async #performWithId(operation: ClientOperation, id: string): Promise<ClientResult> {
    const request = { id, wasRetried: false };
    const result = await this.#performAttempts(operation, request);
    // A system may remember only the requests that took effect, so the first attempt still can.
    if (request.wasRetried && result.type === 'ok' && result.result === false)
      return { type: 'info', error: 'no response, and the retry was refused', node: result.node, request };
    return { ...result, request };
  }

  async #performAttempts(
    operation: ClientOperation,
    request?: { id: string; wasRetried: boolean },
  ): Promise<ClientResult> {
    const { nodes, attempts, object, speed = 1, seeksServer = false } = this.#options;
    const valueBytes = sizeOfKey(operation.key) ?? this.#options.valueBytes;
    const first = operation.node === undefined ? 0 : Math.max(0, nodes.indexOf(operation.node));
    if (this.#options.sessions && this.#client === undefined) {
      const refusal = await this.#openSession(first);
      if (refusal !== undefined) return { type: 'fail', error: `no session: ${refusal}`, node: nodes[first]! };
    }
    const sent = scaleDurations(valueBytes === undefined ? operation : withPaddedValues(operation, valueBytes), speed);
    const identified = request === undefined ? sent : { ...sent, requestId: request.id };
    const named = (object === undefined ? identified : { ...identified, object }) as Operation;
    const session = this.#client === undefined ? undefined : { client: this.#client, sequence: ++this.#sequence };
    const mayRepeat = session !== undefined || (request !== undefined && !this.#options.forgetsIdsSoon);
    let indefinite: Omit<Extract<ClientResult, { type: 'info' }>, 'type'> | undefined;
    let refusalOfServer: ClientResult | undefined;
    const refusingResponses: Refusal[] = [];
    for (let attempt = 0; ; attempt++) {
      const target = nodes[(first + attempt) % nodes.length]!;
      // Think time applies only once, not to retries that look for the serving node.
      const thinkMs = seeksServer && attempt > 0 ? undefined : operation.thinkMs;
      if (request !== undefined && indefinite !== undefined) request.wasRetried = true;
      const outcome = await this.#attempt({ node: target, operation: named, session, thinkMs });
      const node = outcome.servedBy ?? target;
      const redirect = outcome.wasRedirected ? { redirectedBy: target } : undefined;
      if (outcome.kind === 'ok') {
        this.#server = node;
        const seen = valueBytes === undefined ? outcome : withoutPadding(outcome, operation, valueBytes);
        return Object.assign(okResult(scaleResult(operation.f, seen, 1 / speed), node), redirect);
      }
      // A node that rejects a later attempt is not the one that may have executed the operation.
      if (outcome.kind === 'info') indefinite = { error: indefinite?.error ?? outcome.error, node, ...redirect };
      else if (outcome.sessionOver) this.#client = undefined; // the next operation opens another
      const refusal: Refusal = { type: 'fail', error: outcome.error, node, ...redirect };
      // The other nodes only report that they do not serve.
      if (seeksServer && node === this.#server) refusalOfServer = refusal;
      if (seeksServer && outcome.origin?.status !== undefined) refusingResponses.push(refusal);
      const maxAttempts = seeksServer && outcome.kind === 'fail' ? Math.max(attempts, nodes.length) : attempts;
      if (attempt + 1 < maxAttempts && (indefinite === undefined || mayRepeat)) continue;
      // The operation definitely failed only if every attempt did.
      if (indefinite !== undefined) return { type: 'info', ...indefinite };
      return onlyDifferent(refusingResponses) ?? refusalOfServer ?? refusal;
    }
  }

  /** Retries on the next node, like an operation. Opening an extra session is harmless. */
  async #openSession(first: number): Promise<string | undefined> {
    const { nodes, attempts, seeksServer = false } = this.#options;
    const maxAttempts = seeksServer ? Math.max(attempts, nodes.length) : attempts;
    let refusal: string | undefined;
    for (let attempt = 0; attempt < maxAttempts && this.#client === undefined; attempt++) {
      const node = nodes[(first + attempt) % nodes.length]!;
      const outcome = await this.#attempt({ node, operation: 'open-session' });
      if (outcome.kind === 'ok') this.#client = outcome.value as string;
      else refusal = outcome.error;
    }
    return this.#client === undefined ? refusal : undefined;
  }

  async #attempt({ node, operation, session, thinkMs }: Omit<Attempt, 'timeoutMs'>): Promise<Outcome> {
    const { performer, timeoutMs, onMisread, keepsAllFields } = this.#options;
    const exchanges = this.#exchanges;
    const recording = exchanges && { records: true };
    const outcome = await performer.perform({
      node,
      operation,
      session,
      thinkMs,
      timeoutMs,
      keepsAllFields,
      ...recording,
    });
    exchanges?.push(...(outcome.exchanges ?? []));
    const f = operation === 'open-session' ? 'session' : operation.f;
    if (outcome.kind === 'info' && outcome.brokenContract) this.protocolErrors.push({ f, error: outcome.error });
    if (outcome.kind !== 'ok' && outcome.misread) onMisread?.(f, outcome.error, outcome.misread);
    if (outcome.kind === 'ok' && outcome.unread) onMisread?.('watch', outcome.unread, 'unreadable');
    return outcome;
  }
}

type Refusal = Extract<ClientResult, { type: 'fail' }>;

/** Followers all refuse alike, so one that differs is the leader's, even if that leader has never served. */
function onlyDifferent(refusals: readonly Refusal[]): Refusal | undefined {
  const groups = [...Map.groupBy(refusals, ({ error }) => error).values()];
  const singles = groups.filter(({ length }) => length === 1);
  return groups.length === 2 && singles.length === 1 ? singles[0]?.[0] : undefined;
}

type Success = Extract<Outcome, { kind: 'ok' }>;

/** Other operations may echo the value that was sent. */
function withoutPadding(outcome: Success, { f, key, value }: ClientOperation, valueBytes: number): Success {
  if (outcome.value === undefined) return outcome;
  return { ...outcome, value: f === 'read' ? unpadded(outcome.value, key, valueBytes) : (value ?? null) };
}

function okResult({ value, result, look, origin }: Success, node: string): ClientResult {
  type Ok = Extract<ClientResult, { type: 'ok' }>;
  const ok: { -readonly [Field in keyof Ok]: Ok[Field] } = { type: 'ok', node };
  if (value !== undefined) ok.value = value;
  if (result !== undefined) ok.result = result;
  if (look !== undefined) ok.look = look;
  if (origin !== undefined) ok.rule = origin.rule;
  return ok;
}
