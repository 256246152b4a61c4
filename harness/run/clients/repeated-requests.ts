/**
 * Sends finished requests again, with their ids. A repetition has no effect on a correct system, so it is not in the
 * history, and a second effect shows as a violation of the workload's own checks.
 */
import { canonical } from '../../../checkers/history/tables/values.ts';
import { lockOperations } from '../../../checkers/properties/locks/lock-operations.ts';
import { logBetween } from '../../../nemesis/random.ts';
import { isNotSent } from '../../../system-under-test/contract/client-errors.ts';
import { brief, equalJson, fieldsIn, type Json } from '../../../system-under-test/contract/json.ts';
import { parseMemoryMs } from '../../../system-under-test/contract/request-ids.ts';
import type { ClientResult } from '../../client/client.ts';
import type { RepeatedRequest } from '../../store/observations.ts';
import { defined } from '../../support/defined.ts';
import { randomFrom } from '../../support/random.ts';
import { nsPerMs, type Time } from '../../support/time.ts';
import { isRead } from '../../workloads/effects.ts';
import type { ClientOperation } from '../../workloads/generator/generator.ts';
import type { RunPlan } from '../plan.ts';

/** For the keys of the `idempotency` workload, unless the system declares its own time. */
const assumedMemoryMs = 60_000;
/** The clocks of the system and the harness may differ in rate. */
const usedMemoryShare = 0.9;
const shareDuringLoad = 0.1;
const minDelayMs = 100;
const maxDelayMs = 30_000;
/** While a node hangs, further repetitions are dropped. */
const maxQueued = 50;
const maxAfterFaults = 200;
export const maxAfterFaultsMs = 10_000;

/** In real time. Undefined if the run sends no request again. */
export function idMemoryMs({ system, workload }: Pick<RunPlan, 'system' | 'workload'>): number | undefined {
  const { requestIds, speed = 1 } = system;
  if (requestIds !== undefined)
    return defined(parseMemoryMs(requestIds.rememberedFor), 'the field was validated') / speed;
  return workload.traits?.idempotentOperation === undefined ? undefined : assumedMemoryMs / speed;
}

type Success = Extract<ClientResult, { type: 'ok' }>;

interface Finished {
  readonly index: number;
  readonly operation: ClientOperation;
  readonly result: Success;
  /** After this time, the response to a repetition might come from a system that has forgotten the id. */
  readonly deadlineNs: number;
}

export interface RepeatOptions {
  readonly plan: RunPlan;
  readonly memoryMs: number;
  /** Otherwise only after the faults. */
  readonly repeatsDuringLoad: boolean;
  readonly nodes: readonly string[];
  readonly time: Time;
  readonly signal: AbortSignal;
  send(operation: ClientOperation, id: string | undefined): Promise<ClientResult>;
}

export class RepeatedRequests {
  readonly records: RepeatedRequest[] = [];
  readonly #options: RepeatOptions;
  /** Every `#stride`th request that the system still remembers. */
  #sample: Finished[] = [];
  #stride = 1;
  #count = 0;
  readonly #timers = new Set<{ cancel(): void }>();
  #queue: Promise<void> = Promise.resolve();
  #queued = 0;
  #sent = 0;

  constructor(options: RepeatOptions) {
    this.#options = options;
  }

  /** Call it for each operation of the load. `index` is that of its invocation. */
  completed(index: number, invokedNs: number, given: ClientOperation, result: ClientResult): void {
    const { plan, memoryMs, time } = this.#options;
    const { node, request } = result;
    if (request?.wasRetried)
      this.records.push({ index, node, atNs: invokedNs, endNs: time.nowNs(), outcome: 'retried' });
    const { thinkMs: _, node: __, ...operation } = given;
    if (result.type !== 'ok' || !this.#isRemembered(operation, result)) return;
    const deadlineNs = invokedNs + (usedMemoryShare * memoryMs - plan.workload.timeoutMs) * nsPerMs;
    const finished = { index, operation, result, deadlineNs };
    this.#keep(finished);
    // The choice depends only on the request, so it is the same in a replay and after shrinking.
    const random = randomFrom(
      plan.seed,
      `repeat ${canonical([operation.f, operation.key ?? null, operation.value ?? null])}`,
    );
    const limitMs = Math.min(maxDelayMs, (deadlineNs - time.nowNs()) / nsPerMs);
    if (random() >= shareDuringLoad || limitMs <= minDelayMs || !this.#options.repeatsDuringLoad) return;
    const timer = time.after(logBetween(random, minDelayMs, limitMs), () => {
      this.#timers.delete(timer);
      if (this.#queued >= maxQueued) return;
      this.#queued++;
      this.#queue = this.#queue.then(async () => {
        if (this.#queued === 0) return;
        this.#queued--;
        await this.#repeat(finished);
      });
    });
    this.#timers.add(timer);
  }

  /** Resolves when no repetition is in flight. */
  endLoad(): Promise<void> {
    for (const timer of this.#timers) timer.cancel();
    this.#timers.clear();
    this.#queued = 0;
    return this.#queue;
  }

  /** Repeats a sample of the whole run, oldest first, so that the final reads see any second effect. */
  async afterFaults(): Promise<void> {
    const { time } = this.#options;
    const endNs = time.nowNs() + maxAfterFaultsMs * nsPerMs;
    for (const finished of this.#sample.splice(0)) if (time.nowNs() < endNs) await this.#repeat(finished);
  }

  /** A system need not remember a request that it refused. */
  #isRemembered({ f, value }: ClientOperation, { request, result }: Success): boolean {
    if (f === this.#options.plan.workload.traits?.idempotentOperation) return fieldsIn(result).reply !== undefined;
    return request !== undefined && result !== false && !isRead(f, value);
  }

  #keep(finished: Finished): void {
    if (this.#count++ % this.#stride !== 0) return;
    if (this.#sample.push(finished) <= maxAfterFaults) return;
    const nowNs = this.#options.time.nowNs();
    this.#sample = this.#sample.filter(({ deadlineNs }) => deadlineNs > nowNs);
    if (this.#sample.length <= maxAfterFaults) return;
    this.#sample = this.#sample.filter((_, at) => at % 2 === 0);
    this.#stride *= 2;
  }

  async #repeat({ index, operation, result: first, deadlineNs }: Finished): Promise<void> {
    const { nodes, time, signal, send } = this.#options;
    const atNs = time.nowNs();
    if (signal.aborted || atNs > deadlineNs) return;
    const target = defined(nodes[this.#sent++ % nodes.length], 'clients have a node');
    const result = await send({ ...operation, node: target }, first.request?.id);
    if (result.type === 'fail' && isNotSent(result.error)) return;
    const difference = result.type === 'ok' ? differenceOf(operation, first, result) : undefined;
    const outcome = result.type === 'info' ? 'unknown' : result.type === 'fail' ? 'failed' : 'ok';
    this.records.push({ index, node: result.node, atNs, endNs: time.nowNs(), outcome, ...difference });
  }
}

/** The part of a response that a repetition must share. Other fields may describe the repetition itself. */
function comparedPart({ f }: ClientOperation, { value, result }: Success): Json | undefined {
  if (f === 'txn') return value;
  if (f === 'idempotent-request') return fieldsIn(result).reply;
  // A service may report that the lease has ended since.
  if (lockOperations.includes(f) && result === false) return undefined;
  return typeof result === 'object' ? undefined : result;
}

function differenceOf(operation: ClientOperation, first: Success, again: Success): Pick<RepeatedRequest, 'differs'> {
  const before = comparedPart(operation, first);
  const after = comparedPart(operation, again);
  if (before === undefined || after === undefined || equalJson(before, after)) return {};
  return { differs: { first: brief(before), again: brief(after) } };
}
