import type { Value } from '../../../../checkers/history/operation.ts';
import type { Call, Reply } from '../../../checkers/properties/simulated/execution.ts';
import { clients, type StoreFactory, Table } from '../load.ts';

interface LockOptions {
  readonly owners?: boolean;
  readonly ttlMs?: number;
  readonly tokens?: boolean;
}

interface Grant {
  readonly key: string;
  readonly token: number;
}

interface Contender {
  readonly owner: string;
  isWaiting: boolean;
  grant: Grant | undefined;
}

/**
 * Two locks. After a timeout, a lease is left to expire, and any other lock is released by the next process of its owner.
 * The server drops a request whose client has given up.
 */
export const locks =
  ({ owners = false, ttlMs, tokens = false }: LockOptions): StoreFactory =>
  (load) => {
    const { random } = load;
    const held = new Map<string, { readonly token: number; untilMs: number }>();
    const contender = (): Contender => ({ owner: `o${load.unique()}`, isWaiting: false, grant: undefined });
    // One more than there are processes, so that one is always ready.
    const contenders = Array.from({ length: clients + 1 }, contender);
    const refusal: Reply = owners ? { result: false } : { fail: 'refused' };
    const expiryMs = () => load.nowMs + (ttlMs ?? Infinity);
    const leaseOf = (key: string) => ((held.get(key)?.untilMs ?? 0) > load.nowMs ? held.get(key) : undefined);
    let timeouts = 0;

    const callOf = (f: string, key: string, value: Value): Call => ({ f, key, ...(owners && { value }) });
    const acquireCall = (key: string, { owner }: Contender) =>
      callOf('acquire', key, { owner, ...(ttlMs !== undefined && { ttlMs }) });

    function acquire(key: string, client: Contender): Reply {
      if (leaseOf(key) !== undefined) return refusal;
      const token = load.unique();
      held.set(key, { token, untilMs: expiryMs() });
      client.grant = { key, token };
      return { result: tokens ? token : true };
    }

    function use(f: string, { key, token }: Grant, client: Contender): Reply {
      const lease = leaseOf(key);
      if (f === 'release' || lease?.token !== token) client.grant = undefined;
      if (lease?.token !== token) return refusal;
      if (f === 'release') held.delete(key);
      else lease.untilMs = expiryMs();
      return { result: true };
    }

    function send(client: Contender, call: Call, effect: () => Reply): void {
      let isOpen = true;
      client.isWaiting = true;
      load.call(call, () => (isOpen ? effect() : undefined), {
        onDone({ type }) {
          isOpen = false;
          client.isWaiting = false;
          if (type !== 'info') return;
          timeouts++;
          if (ttlMs !== undefined) contenders[contenders.indexOf(client)] = contender();
        },
      });
    }

    return {
      step() {
        const client = random.pick(contenders.filter(({ isWaiting }) => !isWaiting));
        const { owner, grant } = client;
        if (grant === undefined) {
          const key = load.key(2);
          return send(client, acquireCall(key, client), () => acquire(key, client));
        }
        const f = ttlMs !== undefined && random.chance(0.3) ? 'renew' : 'release';
        const call = callOf(f, grant.key, { owner, ...(tokens && { token: grant.token }) });
        send(client, call, () => use(f, grant, client));
      },
      violate() {
        const token = load.unique();
        const key = load.key(2);
        // Without owners, each timeout may be a release that explains one more grant.
        for (let grants = owners ? 2 : timeouts + 2; grants > 0; grants--)
          load.callAndWait(acquireCall(key, contender()), () => ({ result: tokens ? token : true }));
      },
    };
  };

/** A resource that refuses a token after it has accepted a higher one. */
export const fencedResource: StoreFactory = (load) => {
  const resources = new Table(() => ({ token: 0, value: null as Value }));
  const access = (key: string, token: number, isWrite: boolean) => {
    const value = load.unique();
    const effect = (): Reply => {
      const resource = resources.get(key);
      if (token < resource.token) return { result: false };
      resource.token = token;
      if (!isWrite) return { value: { token, value: resource.value }, result: true };
      resource.value = value;
      return { result: true };
    };
    const call = isWrite ? { f: 'fenced-write', value: { token, value } } : { f: 'fenced-read', value: { token } };
    return [{ ...call, key }, effect] as const;
  };
  const currentToken = () => 2 + Math.floor(load.operations / 5);
  return {
    step: () => load.call(...access(load.key(2), currentToken(), load.random.chance(0.5))),
    violate() {
      const key = load.key(2);
      load.callAndWait(...access(key, currentToken(), true));
      load.callAndWait(access(key, 1, true)[0], () => ({ result: true }));
    },
  };
};

/** Records that one client at a time reads and increments. The server drops a write whose client has given up. */
export const guardedUpdates: StoreFactory = (load) => {
  const records = new Table(() => ({ n: 0, isBusy: false, wasRead: false }));
  return {
    step() {
      let key = load.key(2 * clients);
      while (records.get(key).isBusy) key = load.key(2 * clients);
      const record = records.get(key);
      const { n, wasRead } = record;
      let isOpen = true;
      const effect = (): Reply => {
        if (!wasRead) return { value: n === 0 ? null : { n } };
        if (isOpen) record.n = n + 1;
        return {};
      };
      record.isBusy = true;
      load.call(wasRead ? { f: 'write', key, value: { n: n + 1 } } : { f: 'read', key }, effect, {
        onDone({ type }) {
          isOpen = false;
          record.isBusy = false;
          record.wasRead = !wasRead && type === 'ok';
        },
      });
    },
    violate() {
      const key = load.key(2 * clients);
      const { n } = records.get(key);
      for (let updates = 0; updates < 2; updates++) {
        load.callAndWait({ f: 'read', key }, () => ({ value: n === 0 ? null : { n } }));
        load.callAndWait({ f: 'write', key, value: { n: n + 1 } }, () => ({}));
      }
    },
  };
};
