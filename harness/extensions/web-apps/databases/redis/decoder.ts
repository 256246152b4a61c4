/** RESP2 and RESP3. The decoders of ioredis and node-redis are internal, and do not report where a value ends. */
import type { ByteQueue, Parsing } from '../statements/byte-queue.ts';
import { type Call, Decoder } from '../statements/decoder.ts';
import type { Statement } from '../statements/exchange.ts';
import { failure, listed, shortValue, success, textOrHex } from '../statements/summary.ts';

interface Value {
  readonly type: string;
  readonly text: string;
  readonly items?: readonly Value[];
}

interface Commands extends Call {
  readonly commands: readonly Statement[];
  answered: number;
}

const subscription = /^([ps]?)(un)?subscribe$/i;
const housekeeping = /^(AUTH|HELLO|PING|QUIT|CLIENT|INFO|COMMAND|RESET|[PS]?(UN)?SUBSCRIBE)$/;
const endsTransaction = /^(EXEC|DISCARD|RESET)$/;
const maxShownItems = 100;
const isError = ({ type }: Value): boolean => type === '-' || type === '!';

export class RedisDecoder extends Decoder<Commands> {
  /** By the prefix of the command: channels, patterns and shard channels. */
  readonly #subscribed: Readonly<Record<string, Set<string>>> = { '': new Set(), p: new Set(), s: new Set() };
  #isResp3 = false;
  #confirmations = 0;
  #queued: Statement[] = [];

  protected *requests(): Parsing {
    yield* this.rejectTls();
    const read: { readonly command: Statement; readonly end: number }[] = [];
    for (;;) {
      const command = yield* this.#command();
      read.push({ command, end: this.client.offset });
      if (endsTransaction.test(command.text))
        this.#call(
          read.splice(0).map((one) => one.command),
          this.client.offset,
        );
      // The client may wait for each QUEUED.
      else if (read[0]!.command.text !== 'MULTI' || this.client.length === 0)
        for (const one of read.splice(0)) this.#call([one.command], one.end);
    }
  }

  protected *responses(): Parsing {
    for (;;) {
      const value = yield* readValue(this.server);
      const call = this.current;
      const command = call?.commands[call.answered];
      const isReply = this.#answers(value, command);
      this.respond(isReply ? call : undefined);
      if (!isReply || call === undefined || command === undefined) continue;
      if (command.text === 'RESET') for (const names of Object.values(this.#subscribed)) names.clear();
      if (command.text === 'MULTI' && !isError(value)) {
        this.isInTransaction = true;
        this.#queued = [];
      } else if (endsTransaction.test(command.text)) this.isInTransaction = false;
      else if (this.isInTransaction) this.#queued.push(command);
      if (++call.answered < call.commands.length) continue;
      const error = [value, ...(value.items ?? [])].find(isError);
      this.complete(error === undefined ? success(this.#summary(value, command)) : failure(error.text));
    }
  }

  *#command(): Parsing<Statement> {
    const isInline = String.fromCharCode(yield* this.client.peek()) !== '*';
    const [name = '', ...parameters] = isInline
      ? (yield* this.client.line()).trim().split(/\s+/)
      : ((yield* readValue(this.client)).items ?? []).map(({ text }) => text);
    const text = name.toUpperCase();
    if (/^(MONITOR|P?SYNC)$/.test(text) || (text === 'CLIENT' && /^reply,(off|skip)$/i.test(parameters.join())))
      throw new Error(`after its ${text} command, replies no longer correspond to commands`);
    return { text, parameters };
  }

  #call(all: readonly Statement[], end: number): void {
    const commands = all.filter(({ text }) => text !== '');
    const statements = commands.filter(({ text }) => !housekeeping.test(text));
    this.request(commands.length === 0 ? undefined : { commands, statements, answered: 0 }, end);
  }

  /** False for a push. A subscription is confirmed once per channel, and the last confirmation counts as its reply. */
  #answers({ type, items = [] }: Value, command: Statement | undefined): boolean {
    const kind = items[0]?.text ?? '';
    const [, prefix, isCancelled] = subscription.exec(kind) ?? [];
    const isAwaited = prefix !== undefined && kind.toUpperCase() === command?.text;
    if (isAwaited) this.#isResp3 = type === '>';
    const onlyListens = !this.#isResp3 && Object.values(this.#subscribed).some(({ size }) => size > 0);
    if (!isAwaited) return type !== '>' && !(onlyListens && /^[ps]?message$/.test(kind));
    const names = this.#subscribed[prefix]!;
    names[isCancelled ? 'delete' : 'add'](items[1]!.text);
    const { length } = command.parameters;
    if (length === 0) return names.size === 0;
    this.#confirmations = (this.#confirmations + 1) % length;
    return this.#confirmations === 0;
  }

  #summary({ type, text, items }: Value, command?: Statement): string {
    if (command?.text === 'HGET' && type === '$') return `${command.parameters[1]}=${shortValue(text)}`;
    if (items === undefined) return shortValue(text);
    if (items.length === 0) return 'empty';
    const shown = items.slice(0, maxShownItems).map((item, at) => {
      const summary = this.#summary(item, command?.text === 'EXEC' ? this.#queued[at] : undefined);
      return item.items === undefined ? summary : `[${summary}]`;
    });
    if (command?.text === 'HMGET')
      return listed(
        '',
        shown.map((value, at) => `${command.parameters[at + 1]}=${value}`),
      );
    const isMap = type === '%' || command?.text === 'HGETALL';
    return listed('', isMap ? shown.flatMap((value, at) => (at % 2 ? [`${shown[at - 1]}=${value}`] : [])) : shown);
  }
}

function* readValue(queue: ByteQueue): Parsing<Value> {
  const line = yield* queue.line();
  const type = line[0] ?? ' ';
  const text = line.slice(1);
  if ('+-:,(#'.includes(type)) return { type, text };
  if (type === '_' || text === '-1') return { type, text: 'null' };
  if (!/^[$!=*~>%|]\d+$/.test(line)) throw new Error(`expected a Redis value, got byte ${type.charCodeAt(0)}`);
  if ('$!='.includes(type))
    return { type, text: textOrHex((yield* queue.read(Number(text) + 2)).subarray(type === '=' ? 4 : 0, -2)) };
  const items: Value[] = [];
  for (let left = Number(text) * ('%|'.includes(type) ? 2 : 1); left > 0; left--) items.push(yield* readValue(queue));
  // Attributes precede the value that they describe.
  return type === '|' ? yield* readValue(queue) : { type, text: '', items };
}
