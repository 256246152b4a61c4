/** Removes real time, and state that processes would share, from Node's `http`. */
import http from 'node:http';
import type { Socket } from 'node:net';
import process from 'node:process';
import { nsPerMs } from '../../../../../support/time.ts';
import { currentProcess } from '../current.ts';
import type { SimulatedProcess } from '../simulated-process.ts';
import { symbolOf } from './bindings.ts';
import { intercept } from './intercept.ts';

const usage = Symbol('usage');

interface Parser {
  [callback: number]: unknown;
  [usage]?: Usage | undefined;
  readonly socket: Socket | null;
  readonly incoming: http.IncomingMessage | null;
  readonly outgoing: http.ClientRequest | null;
}

/** One use of a parser, which Node takes from a pool. */
interface Usage {
  readonly inUse: Set<Parser>;
  readonly order: number;
  messageStartedNs: number;
}

/** A server's connections. Node orders and expires them by the real clock. */
type ConnectionsList = Record<'all' | 'idle' | 'active', () => Parser[]> & {
  expired(headersTimeoutMs: number, requestTimeoutMs: number): Parser[];
};

interface HttpCommon {
  readonly HTTPParser: { readonly prototype: { remove(): void }; readonly kOnMessageBegin: number };
  freeParser(parser: Parser, request: unknown, socket: unknown): void;
}

const common = (): HttpCommon => process.getBuiltinModule('_http_common') as HttpCommon;
let initialized = 0;

export function patchHttp(): void {
  patchDateHeader();
  patchParsers();
}

/** Node caches the date for the whole thread, and clears it with a timer of whichever process came first. */
function patchDateHeader(): void {
  const ownHeaders = symbolOf(new http.OutgoingMessage(), 'kOutHeaders');
  let cached = { second: Number.NaN, text: '' };
  intercept<http.ServerResponse>(http.OutgoingMessage.prototype, '_storeHeader', (message, [line, given], store) => {
    if (!message.sendDate) return store.call(message, line, given);
    const second = Math.floor(currentProcess()!.readWallMs() / 1000);
    if (second !== cached.second) cached = { second, text: new Date(second * 1000).toUTCString() };
    const own = Reflect.get(message, ownHeaders) as Record<string, unknown> | null;
    const addsToOwn = own !== null && given === own && own.date === undefined;
    if (addsToOwn) own.date = ['Date', cached.text];
    message.sendDate = false;
    try {
      return store.call(message, line, own !== null && given === own ? own : withDate(given ?? {}, cached.text));
    } finally {
      message.sendDate = true;
      if (addsToOwn) delete own.date;
    }
  });
}

const isDate = (name: unknown): boolean => typeof name === 'string' && name.length === 4 && /date/i.test(name);

/** Headers are an object, a list of pairs, or a flat list of names and values. */
export function withDate(headers: object, date: string, key = 'Date'): object {
  if (!Array.isArray(headers)) return Object.keys(headers).some(isDate) ? headers : { ...headers, [key]: date };
  if (Array.isArray(headers[0])) return headers.some(([name]) => isDate(name)) ? headers : [...headers, [key, date]];
  return headers.some((name, at) => at % 2 === 0 && isDate(name)) ? headers : [...headers, key, date];
}

function patchParsers(): void {
  const { prototype, kOnMessageBegin } = common().HTTPParser;
  intercept<Parser>(prototype, 'initialize', (parser, args, initialize) => {
    const owner = currentProcess()!;
    const inUse = owner.local(parsersInUse).add(parser);
    const used: Usage = { inUse, order: ++initialized, messageStartedNs: owner.loop.nowNs() };
    parser[usage] = used;
    const list = args[4] as ConnectionsList | undefined;
    if (list) {
      if (!Object.hasOwn(list, 'expired')) virtualizeList(list);
      parser[kOnMessageBegin] = () => {
        used.messageStartedNs = owner.loop.nowNs();
      };
    }
    return initialize.apply(parser, args);
  });
  const { remove } = prototype;
  prototype.remove = function (this: Parser) {
    this[usage]?.inUse.delete(this);
    this[usage] = undefined;
    remove.call(this);
  };
}

/** Native code holds a parser until it is freed, and through it the whole process. */
function parsersInUse(owner: SimulatedProcess): Set<Parser> {
  const inUse = new Set<Parser>();
  // The process may exit inside a parser's callback, so this waits for the real event loop.
  owner.onExit(() =>
    setImmediate(() => {
      for (const parser of inUse) common().freeParser(parser, parser.outgoing, parser.socket);
    }),
  );
  return inUse;
}

function virtualizeList(list: ConnectionsList): void {
  for (const name of ['all', 'idle', 'active'] as const) {
    const real = list[name];
    list[name] = () => real.call(list).sort((a, b) => (a[usage]?.order ?? 0) - (b[usage]?.order ?? 0));
  }
  list.expired = (headersTimeoutMs, requestTimeoutMs) => {
    const nowNs = currentProcess()?.loop.nowNs() ?? 0;
    // Node swaps the two limits if they are in the wrong order.
    const isSwapped = requestTimeoutMs > 0 && headersTimeoutMs > requestTimeoutMs;
    const [headersMs, requestMs] = isSwapped
      ? [requestTimeoutMs, headersTimeoutMs]
      : [headersTimeoutMs, requestTimeoutMs];
    return list.active().filter(({ [usage]: used, incoming }) => {
      if (used === undefined) return false;
      const ageMs = (nowNs - used.messageStartedNs) / nsPerMs;
      const hasHeaders = incoming !== null && !incoming.complete;
      const isExpired = (!hasHeaders && headersMs > 0 && ageMs > headersMs) || (requestMs > 0 && ageMs > requestMs);
      if (isExpired) used.messageStartedNs = Number.POSITIVE_INFINITY;
      return isExpired;
    });
  };
}
