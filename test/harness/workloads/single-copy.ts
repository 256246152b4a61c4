import type { Value } from '../../../checkers/history/operation.ts';
import type { ClientResult } from '../../../harness/client/client.ts';
import { UsedKeys } from '../../../harness/run/clients/used-keys.ts';
import { drive } from '../../../harness/run/clients/workers.ts';
import { Recorder } from '../../../harness/run/recording/recorder.ts';
import { randomFrom } from '../../../harness/support/random.ts';
import { nsPerSecond } from '../../../harness/support/time.ts';
import { stagger, until } from '../../../harness/workloads/generator/combinators.ts';
import type { ClientOperation } from '../../../harness/workloads/generator/generator.ts';
import type { Workload } from '../../../harness/workloads/workload.ts';
import { VirtualTime } from '../../support/virtual-time.ts';

const nodes = ['n1', 'n2', 'n3'];

type Transaction = { readonly id: string; readonly from: string | null; readonly to: string; readonly amount: number };

const issue: readonly Transaction[] = ['a0', 'a1', 'a2', 'a3', 'a4'].map((to) => ({
  id: `issue ${to}`,
  from: null,
  to,
  amount: 1e6,
}));

type PageRequest = { prefix?: string; from?: string; to?: string; limit: number; cursor: string | null };
type Counts = { readonly [node: string]: number };
type Account = { readonly balance: number; readonly sent: Counts; readonly received: Counts };

/** A single-copy object: the behaviour that every system under test should present to clients. */
class SingleCopy {
  readonly values = new Map<string, Value>();
  readonly locks = new Map<string, { owner: string; token: number; ttlMs: number; untilNs: number }>();
  readonly fences = new Map<string, number>();
  readonly #accounts = new Map<string, Account>();
  readonly #blocks = [{ height: 0, hash: 'h0', previous: '', transactions: issue }];
  readonly #calls: string[] = [];
  #token = 0;
  readonly nowNs: () => number;
  readonly fault: Fault;
  readonly #random = randomFrom(5, 'faults');

  constructor(nowNs: () => number, fault: Fault) {
    this.nowNs = nowNs;
    this.fault = fault;
  }

  apply({ f, key, value }: ClientOperation, object: string | undefined): { value?: Value; result?: Value } {
    const name = String(key);
    const held = this.values.get(name) ?? (object === 'set' ? [] : object === 'counter' ? 0 : null);
    const strikes = this.#random() < 0.03;
    switch (f) {
      case 'read':
        return { value: held };
      case 'write':
        if (!(strikes && this.fault === 'lost update')) this.values.set(name, value!);
        return {};
      case 'delete':
        return { result: this.values.delete(name) };
      case 'cas': {
        const [from, to] = value as [Value, Value];
        if (held !== from) return { result: false };
        this.values.set(name, to);
        return { result: true };
      }
      case 'scan-prefix':
      case 'scan-range':
        return this.#page(value as PageRequest);
      case 'get':
        return { value: held };
      case 'lookup': {
        const owner = strikes && this.fault === 'lost update' ? 'b' : 'a';
        return { value: { epoch: 1, weights: { a: 1, b: 1 }, owner, nodes: ['n1', 'n2'] } };
      }
      case 'submit':
        return { value: this.#submit(value as Transaction, strikes) };
      case 'get-blocks': {
        const { from, count } = value as { from: number; count: number };
        return { value: { height: this.#blocks.length - 1, blocks: this.#blocks.slice(from, from + count) } };
      }
      case 'get-balance': {
        const all = this.#blocks.flatMap(({ transactions }) => transactions);
        const change = ({ from, to, amount }: Transaction) => (to === name ? amount : 0) - (from === name ? amount : 0);
        const balance = all.reduce((sum, transaction) => sum + change(transaction), 0);
        return { value: { balance, height: this.#blocks.length - 1 } };
      }
      case 'transfer':
        return { value: this.#transfer(value as { from: string; to: string; amount: number }, strikes) };
      case 'start-snapshot':
        this.values.set(name, Object.fromEntries(nodes.map((node) => [node, this.#account(node)])));
        return {};
      case 'get-snapshot':
        return { value: held };
      case 'generate':
        if (!(strikes && this.fault === 'done twice')) this.#token++;
        return { value: this.#token };
      case 'propose':
        if (held !== null && !(strikes && this.fault === 'lost update')) return { result: held };
        this.values.set(name, value!);
        return { result: value! };
      case 'add': {
        const times = strikes && this.fault === 'done twice' ? 2 : strikes && this.fault === 'lost update' ? 0 : 1;
        for (let i = 0; i < times; i++) {
          const before = this.values.get(name) ?? (object === 'set' ? [] : 0);
          this.values.set(name, Array.isArray(before) ? [...before, value!] : (before as number) + (value as number));
        }
        return object === 'counter' ? { result: this.values.get(name) ?? 0 } : {};
      }
      case 'start-saga': {
        const struck = strikes ? (this.fault === 'done twice' ? 2 : this.fault === 'lost update' ? 0 : 1) : 1;
        const { steps } = value as { steps: [string, number][] };
        for (const [step, [account, amount]] of this.values.has(name) ? [] : steps.entries()) {
          const entries = Array.from({ length: step === 0 ? struck : 1 }, () => [name, step, amount]);
          this.values.set(account, [...((this.values.get(account) ?? []) as Value[]), ...entries]);
        }
        this.values.set(name, 'completed');
        return {};
      }
      case 'submit-job': {
        const words = (value as { texts: string[] }).texts.flatMap((text) => text.split(' '));
        const counted = strikes && this.fault === 'lost update' ? words.slice(1) : words;
        const counts = Object.fromEntries(counted.map((word) => [word, counted.filter((one) => one === word).length]));
        const paid = words.length * (strikes && this.fault === 'done twice' ? 2 : 1);
        if (!this.values.has(name)) this.values.set(name, { words: counts, paid });
        return {};
      }
      case 'call': {
        const times = strikes ? (this.fault === 'done twice' ? 2 : this.fault === 'lost update' ? 0 : 1) : 1;
        this.#calls.push(...Array.from({ length: times }, () => name));
        return { value: { call: name, backend: 'a' } };
      }
      case 'served':
        return { value: { node: 'a', calls: [...this.#calls] } };
      case 'produce': {
        const records = [...((held ?? []) as Value[]), value!];
        if (!(strikes && this.fault === 'lost update'))
          this.values.set(name, strikes && this.fault === 'done twice' ? [...records, value!] : records);
        return { value: records.length - 1 };
      }
      case 'fetch':
        return { value: [...((held ?? []) as Value[]).entries()].slice(value as number, (value as number) + 20) };
      case 'enqueue':
        if (!(strikes && this.fault === 'lost update')) this.values.set(name, [...((held ?? []) as Value[]), value!]);
        return {};
      case 'dequeue': {
        const [first, ...others] = (held ?? []) as Value[];
        if (!(strikes && this.fault === 'done twice')) this.values.set(name, others);
        return { value: first === undefined ? null : { element: first, receipt: 1 } };
      }
      case 'acknowledge':
        return { value: true };
      case 'idempotent-request': {
        const isCharged = held !== null && !(strikes && this.fault === 'done twice');
        const charges = [...((held ?? []) as Value[]), ...(isCharged ? [] : [++this.#token])];
        if (!(strikes && this.fault === 'lost update')) this.values.set(name, charges);
        return { result: { reply: charges[0]! } };
      }
      case 'idempotent-effects':
        return { value: held ?? [] };
      case 'job-submit':
        if (!(name.endsWith('7') && this.fault === 'lost update')) this.values.set(name, this.nowNs() + 300e6);
        return {};
      case 'job-status': {
        const finished = held === null || (held as number) <= this.nowNs();
        return { value: { finished, effects: finished && held !== null ? 1 : 0 } };
      }
      case 'get-plan':
        return { value: { node: 'a', epoch: 1 } };
      case 'job-result':
      case 'saga-status':
        return { value: held };
      case 'statement': {
        const entries = (held ?? []) as [string, number, number][];
        return { value: { balance: entries.reduce((sum, [, , amount]) => sum + amount, 0), entries } };
      }
      case 'tcc': {
        if (this.values.has(name)) return { value: this.values.get(name)! };
        const { branches } = value as { branches: [string, number][] };
        const times = strikes && this.fault === 'done twice' ? 2 : 1;
        for (const [at, [account, amount]] of branches.entries()) {
          if (at === 0 && strikes && this.fault === 'lost update') continue;
          const entry = [name, at, amount];
          const before = (this.values.get(account) ?? []) as Value[];
          this.values.set(account, [...before, ...Array.from({ length: times }, () => entry)]);
        }
        this.values.set(name, 'confirmed');
        return { value: 'confirmed' };
      }
      case 'tcc-status':
        return { value: held };
      case 'holdings': {
        const entries = (held ?? []) as [string, number, number][];
        const spent = entries.reduce((sum, [, , amount]) => sum + amount, 0);
        return { value: { available: 1e6 - spent, frozen: 0, spent, entries } };
      }
      case 'txn':
        // A fault affects only the last step, which tears the transaction.
        return {
          value: (value as [string, string, Value][]).map((step, at, all) =>
            this.#step(step, strikes && at === all.length - 1),
          ),
        };
      default:
        return this.#lock({ f, key: name, value: value as Record<string, Value> });
    }
  }

  /** A key such as `b0/1` is lost with its whole group. */
  forgetOldestKey(): void {
    const groupOf = (name: string) => name.split('/')[0];
    const names = [...this.values.keys()];
    for (const name of names) if (groupOf(name) === groupOf(names[0]!)) this.values.delete(name);
  }

  #page({ prefix = '', from = '', to, limit, cursor }: PageRequest): { value: Value; result: Value } {
    const keys = [...this.values.keys()]
      .filter((key) => key.startsWith(prefix) && key >= from && (to === undefined || key < to) && key > (cursor ?? ''))
      .sort();
    return {
      value: keys.slice(0, limit).map((key) => [key, this.values.get(key)!]),
      result: { cursor: keys.length > limit ? keys[limit - 1]! : null },
    };
  }

  /** One block per transaction. */
  #submit(transaction: Transaction, strikes: boolean): Value {
    const known = this.#blocks.findIndex(({ transactions }) => transactions.some(({ id }) => id === transaction.id));
    if (known >= 0 && this.fault !== 'done twice') return { height: known, index: 0 };
    const height = this.#blocks.length;
    const transactions = strikes && this.fault === 'lost update' ? [] : [transaction];
    this.#blocks.push({ height, hash: `h${height}`, previous: `h${height - 1}`, transactions });
    return { height, index: 0 };
  }

  #account(node: string) {
    return this.#accounts.get(node) ?? { balance: 0, sent: {}, received: {} };
  }

  #transfer({ from, to, amount }: { from: string; to: string; amount: number }, strikes: boolean): Value {
    const payer = this.#account(from);
    const payee = this.#account(to);
    const number = (payer.sent[to] ?? 0) + 1;
    this.#accounts.set(from, { ...payer, balance: payer.balance - amount, sent: { ...payer.sent, [to]: number } });
    if (!(strikes && this.fault === 'lost update')) {
      const received = { ...payee.received, [from]: number };
      this.#accounts.set(to, { ...payee, balance: payee.balance + amount, received });
    }
    return { from, to, amount, number };
  }

  #step([kind, register, value]: readonly [string, string, Value], strikes: boolean): Value {
    if (kind === 'r') return [kind, register, this.values.get(register) ?? null];
    const held = this.values.get(register) ?? null;
    const after =
      kind === 'append'
        ? [...((held ?? []) as Value[]), value]
        : kind === 'add'
          ? ((held ?? 0) as number) + (value as number)
          : value;
    if (!(strikes && this.fault === 'lost update')) this.values.set(register, after);
    return [kind, register, value];
  }

  #lock({ f, key, value }: { f: string; key: string; value: Record<string, Value> }): {
    value?: Value;
    result?: Value;
  } {
    const now = this.nowNs();
    const current = this.locks.get(key);
    const holder = current !== undefined && current.untilNs > now ? current : undefined;
    const mine = holder?.owner === value.owner && holder?.token === value.token;
    switch (f) {
      case 'acquire': {
        if (holder !== undefined && this.fault !== 'two holders') return { result: false };
        const token = ++this.#token;
        const ttlMs = value.ttlMs as number;
        this.locks.set(key, { owner: String(value.owner), token, ttlMs, untilNs: now + ttlMs * 1e6 });
        return { result: token };
      }
      case 'renew':
        if (mine) holder!.untilNs = now + ((value.ttlMs as number | undefined) ?? holder!.ttlMs) * 1e6;
        return { result: mine };
      case 'release':
        if (mine) this.locks.delete(key);
        return { result: mine };
      case 'fenced-read':
      case 'fenced-write': {
        const token = value.token as number;
        if (token < (this.fences.get(key) ?? 0) && this.fault !== 'no fencing') return { result: false };
        this.fences.set(key, token);
        if (f === 'fenced-read') return { value: { token, value: this.values.get(key) ?? null }, result: true };
        this.values.set(key, value.value!);
        return { result: true };
      }
      default:
        throw new Error(`the single copy offers no ${f}`);
    }
  }
}

export type Fault = 'none' | 'lost key' | 'lost update' | 'done twice' | 'stale read' | 'two holders' | 'no fencing';

/**
 * Runs the workload for five virtual seconds plus its final phase, with some indeterminate operations and paused
 * clients.
 */
interface Conditions {
  readonly workers?: number;
  readonly loadSeconds?: number;
  /** How long a request at this time hangs. If it times out, it may still take effect afterwards. */
  readonly hangMs?: (nowMs: number, dice: number) => number;
}

export async function singleCopyHistory(
  workload: Workload,
  fault: Fault,
  seed: number,
  rate = 400,
  { workers = 6, loadSeconds = 5, hangMs }: Conditions = {},
): Promise<string> {
  const time = new VirtualTime();
  const random = randomFrom(seed, 'world');
  const copy = new SingleCopy(() => time.nowNs(), fault);
  const lines: string[] = [];
  const keys = new UsedKeys(1);
  const recorder = new Recorder(time, { append: (line) => lines.push(line) }, (event) => keys.record(event));
  const processes = Array.from({ length: workers }, (_, i) => i);
  const wait = (ms: number) => new Promise<void>((resolve) => time.after(ms, resolve));
  const stale = new Map<string, { value?: Value; result?: Value }>();

  const perform = async (_worker: number, process: number, operation: ClientOperation): Promise<ClientResult> => {
    recorder.invoke(process, operation);
    await wait(1 + random() * 5);
    // A lock holder occasionally sleeps longer than its lease before it acts.
    if (operation.f === 'fenced-write' && random() < 0.1) await wait(1500);
    const dice = random();
    let result: ClientResult;
    const delayMs = recorder.phase === 'final' ? 0 : (hangMs?.(time.nowNs() / 1e6, dice) ?? 0);
    if (delayMs > 0) await wait(Math.min(delayMs, workload.timeoutMs));
    if (delayMs > workload.timeoutMs) {
      if (random() < 0.3) time.after(delayMs - workload.timeoutMs, () => copy.apply(operation, workload.object));
      result = { type: 'info', error: 'timeout', node: 'n1' };
    } else if (dice < 0.01) result = { type: 'fail', error: 'refused', node: 'n1' };
    else {
      const happened = dice < 0.02 && random() < 0.5 ? undefined : copy.apply(operation, workload.object);
      await wait(1 + random() * 5);
      const name = String(operation.key);
      let seen = happened ?? {};
      if (operation.f === 'read' && fault === 'stale read' && random() < 0.2) seen = stale.get(name) ?? seen;
      if (operation.f === 'read' && happened !== undefined && random() < 0.1) stale.set(name, happened);
      result = dice < 0.02 ? { type: 'info', error: 'timeout', node: 'n1' } : { type: 'ok', node: 'n1', ...seen };
    }
    recorder.complete(process, operation, result);
    return result;
  };
  const go = (generator: Parameters<typeof drive>[0]['generator']) =>
    time.run(
      drive({
        generator,
        workers,
        time,
        random: randomFrom(seed, 'load'),
        perform,
        processes,
        signal: new AbortController().signal,
      }),
    );
  await go(until(loadSeconds * nsPerSecond, stagger(rate, workload.load(undefined, nodes))));
  recorder.phase = 'final';
  if (fault === 'lost key') {
    copy.forgetOldestKey();
    // New clients have no session that would remember the key.
    for (const worker of processes.keys()) processes[worker]! += workers;
  }
  await go(until((loadSeconds + 15) * nsPerSecond, workload.final(nodes, keys.all)));
  return `${lines.join('\n')}\n`;
}
