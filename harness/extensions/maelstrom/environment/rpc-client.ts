import { OperationError } from '../../../../system-under-test/contract/operation.ts';
import type { Time } from '../../../support/time.ts';
import type { MessageBody, ReplySchema } from '../../../workloads/message-protocol.ts';
import { errorCodes, RpcError } from '../workloads/protocol.ts';
import { excerpt, type Message, messageOf, replyBodyOf } from './message.ts';

interface PendingRequest {
  readonly id: number;
  readonly type: string;
  /** A message that looks like the reply, but does not refer to any request. */
  stray?: Message;
  settle(outcome: Message | Error): void;
}

/** A client of Maelstrom nodes. It waits for one reply at a time, and ignores replies to earlier requests. */
export class RpcClient {
  readonly #name: string;
  readonly #time: Time;
  readonly #send: (message: Message) => void;
  #lastId = 0;
  #pending: PendingRequest | undefined;

  constructor(name: string, time: Time, send: (message: Message) => void) {
    this.#name = name;
    this.#time = time;
    this.#send = send;
  }

  /** See `Rpc`. */
  async call<Reply>(node: string, request: MessageBody, schema: ReplySchema<Reply>, timeoutMs: number): Promise<Reply> {
    const reply = await this.#exchange(node, request, timeoutMs);
    const { body } = reply;
    const { type, code, text } = body;
    // Maelstrom does not validate errors. One with an unknown code is indefinite.
    if (type === 'error' && !Number.isInteger(code)) throw new RpcError(undefined, excerpt(reply.text));
    if (type === 'error') throw new RpcError(code as number, typeof text === 'string' ? excerpt(text) : undefined);
    if (type !== `${request.type}_ok`) throw malformed(reply, `a type other than ${request.type}_ok`);
    const parsed = schema.safeParse(body);
    if (parsed.success) return parsed.data;
    const issue = parsed.error.issues[0]!;
    // The schema has seen a string where the node wrote a float or a large integer.
    const isNumber = issue.code === 'invalid_type' && issue.expected === 'number';
    const problem = isNumber ? 'expected an integer below 2^53, without a decimal point' : issue.message;
    throw malformed(reply, `an invalid ${['body', ...issue.path].join('.')} (${problem})`);
  }

  receive(received: Message): void {
    const pending = this.#pending;
    if (pending === undefined) return;
    const message = { ...received, body: replyBodyOf(received) };
    const { type, in_reply_to: id } = message.body;
    if (id === pending.id) pending.settle(message);
    const wasSent = typeof id === 'number' && id >= 1 && id <= pending.id;
    if (wasSent || (type !== `${pending.type}_ok` && type !== 'error')) return;
    pending.stray ??= message;
    if (pending.type === 'init') pending.settle(unanswered(pending, 0));
  }

  /** Makes the pending call fail. */
  abort(error: Error): void {
    this.#pending?.settle(error);
  }

  #exchange(node: string, request: MessageBody, timeoutMs: number): Promise<Message> {
    return new Promise((resolve, reject) => {
      const timer = this.#time.after(timeoutMs, () => pending.settle(unanswered(pending, timeoutMs)));
      const pending: PendingRequest = {
        id: ++this.#lastId,
        type: request.type,
        settle: (outcome) => {
          timer.cancel();
          this.#pending = undefined;
          if (outcome instanceof Error) reject(outcome);
          else resolve(outcome);
        },
      };
      this.#pending = pending;
      this.#send(messageOf(this.#name, node, { ...request, msg_id: pending.id }));
    });
  }
}

const malformed = ({ src, text }: Message, what: string): OperationError =>
  new OperationError(`${src} replied with ${what}: ${excerpt(text)}`, { brokenContract: true });

function unanswered({ id, stray }: PendingRequest, timeoutMs: number): OperationError {
  if (stray === undefined) return new RpcError(errorCodes.timeout, `no reply within ${timeoutMs} ms`);
  const problem = stray.body.in_reply_to === undefined ? 'no' : 'a wrong';
  return malformed(stray, `${problem} in_reply_to in the body (expected ${id}, the msg_id of the request)`);
}
