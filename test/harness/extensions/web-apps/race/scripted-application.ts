import type {
  Exchange,
  ProxiedConnection,
  Statement,
} from '../../../../../harness/extensions/web-apps/databases/statements/exchange.ts';
import { Contexts } from '../../../../../harness/extensions/web-apps/race/attribution/contexts.ts';
import { silenceOf } from '../../../../../harness/extensions/web-apps/race/attribution/silence.ts';
import { Execution } from '../../../../../harness/extensions/web-apps/race/execution/execution.ts';
import { SerialProfile } from '../../../../../harness/extensions/web-apps/race/execution/serial-profile.ts';
import { Traffic } from '../../../../../harness/extensions/web-apps/race/traffic/traffic.ts';
import type { RaceOrder } from '../../../../../harness/store/race-record.ts';
import { sleep } from '../../../../../harness/support/time.ts';
import { VirtualTime } from '../../../../support/virtual-time.ts';

/** A request handler. Statements are `get KEY`, `set KEY`, `lock KEY` and `unlock KEY`. */
export type Script = (context: {
  query(text: string, value?: number): Promise<number>;
  sleep(ms: number): Promise<void>;
}) => Promise<unknown>;

class ScriptedTime extends VirtualTime {
  afterIo = () => sleep(this, 0);
}

const topology = { roles: [{ name: 'db', nodes: ['db1'], service: {} }] };

function accessOf({ text }: Statement) {
  const [verb, key] = text.split(' ');
  return verb === 'get' ? { kind: 'read', reads: [key], writes: [] } : { kind: 'write', reads: [], writes: [key] };
}

/** An application and its database in memory, behind the real scheduler and on virtual time. */
export class ScriptedApplication {
  readonly time = new ScriptedTime();
  readonly traffic = new Traffic(topology as never, this.time, new Contexts(1500));
  data: Record<string, number> = {};
  /** The true sender of each statement that reached the database. */
  senders: number[] = [];
  readonly #scripts: readonly Script[];
  readonly #profile: SerialProfile;
  readonly #locks = new Map<string, (() => void)[]>();
  readonly #blocked = new Set<Exchange>();
  readonly #link = { from: 'app1', to: 'db1' };

  constructor(scripts: readonly Script[]) {
    this.#scripts = scripts;
    this.#profile = new SerialProfile([], scripts.length);
    this.traffic.databases.set('db', { accessOf } as never);
  }

  /** Lets the scheduler learn the requests, as it does before a search. */
  async calibrate() {
    const requests = [...this.#scripts.keys()];
    await this.execute({ isSerial: true, requests });
    await this.execute({ isSerial: true, requests: requests.toReversed() });
    return this;
  }

  async execute(order: RaceOrder) {
    this.data = {};
    this.senders = [];
    this.#locks.clear();
    const execution = new Execution(
      {
        time: this.time,
        profile: this.#profile,
        lateMs: 50,
        requests: this.#scripts.map((_, at) => ({ name: `r${at}`, node: 'app1', retries: 1 }) as never),
        send: ({ request }) => this.#handle(request) as never,
        checkLimits: () => undefined,
        testbed: {
          traffic: this.traffic,
          state: { mocks: [] },
          hangMs: 3000,
          silence: silenceOf(),
          isBusy: () => false,
          untilIdle: async () => undefined,
          areBlocked: async (steps) => steps.every(({ exchange }) => this.#blocked.has(exchange)),
          processes: {
            seesCpu: true,
            nodesOf: () => [],
            kill: async () => this.traffic.closeConnectionsOf('app1'),
            startKilled: async () => undefined,
          },
        },
      },
      order,
    );
    await this.time.run(execution.run());
    return execution;
  }

  async #handle(request: number) {
    const closed = Promise.withResolvers<never>();
    closed.promise.catch(() => undefined);
    const connection = {
      link: this.#link,
      protocol: 'postgres',
      close: () => {
        this.traffic.onChange(Object.assign(connection, { isClosed: true }));
        closed.reject(new Error('connection closed'));
      },
    } as ProxiedConnection;
    this.traffic.onChange(connection);
    await sleep(this.time, 0.1);
    return this.#scripts[request]!({
      query: (text, value = 0) => Promise.race([this.#query(request, connection, text, value), closed.promise]),
      sleep: (ms) => sleep(this.time, ms),
    }).then(
      (body) => ({ kind: 'ok', status: 200, body }),
      () => ({ kind: 'unknown', status: 500 }),
    );
  }

  async #query(request: number, connection: ProxiedConnection, text: string, value: number) {
    const sent = Promise.withResolvers<void>();
    const delivered = Promise.withResolvers<void>();
    const exchange: Exchange = {
      connection,
      statements: [{ text, parameters: [value] }],
      isNext: true,
      reply: undefined,
      send: sent.resolve,
      deliver: delivered.resolve,
      delay: () => undefined,
    };
    this.traffic.onExchange(exchange);
    await sent.promise;
    this.senders.push(request);
    await sleep(this.time, 0.1);
    const [verb, key] = text.split(' ') as [string, string];
    if (verb === 'set') this.data[key] = value;
    if (verb === 'lock') await this.#lock(key, exchange);
    if (verb === 'unlock') this.#unlock(key);
    const result = this.data[key] ?? 0;
    this.traffic.onReply(Object.assign(exchange, { reply: { summary: `${result}`, isError: false } }));
    await delivered.promise;
    await sleep(this.time, 0.1);
    return result;
  }

  async #lock(key: string, exchange: Exchange) {
    const waiters = this.#locks.get(key);
    if (waiters === undefined) return void this.#locks.set(key, []);
    this.#blocked.add(exchange);
    await new Promise<void>((resolve) => waiters.push(resolve));
    this.#blocked.delete(exchange);
  }

  #unlock(key: string) {
    const next = this.#locks.get(key)!.shift();
    if (next === undefined) this.#locks.delete(key);
    else next();
  }
}
