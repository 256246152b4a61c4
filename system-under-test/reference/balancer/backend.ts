import { defined } from '../../contract/defined.ts';
import type { Clock, Disk } from '../../contract/world.ts';
import { SyncedLog } from '../../kit/node/synced-log.ts';
import type { Reached } from './milestones.ts';
import type { BalancerRules, CallResult } from './rules.ts';

type Settled = Exclude<CallResult, undefined>;

/** The final result of a call on this backend. */
interface Entry {
  readonly call: string;
  readonly ending: Settled;
}

export interface BackendParts {
  readonly disk: Disk;
  readonly clock: Clock;
  readonly rules: BalancerRules;
  readonly workMs: number;
  /** Maximum number of concurrent calls; further calls are refused. */
  readonly capacity: number;
  readonly isInService: () => boolean;
  readonly failed: (error: Error) => void;
  readonly reached: Reached;
}

/**
 * Executes calls. The result of a call is written to disk before it is reported, so a late duplicate is neither
 * executed again nor executed after the call was refused.
 */
export class Backend {
  readonly #parts: BackendParts;
  readonly #log: SyncedLog<Entry>;
  readonly #settled = new Map<string, Settled>();
  readonly #inFlight = new Map<string, (ending: Settled) => void>();

  private constructor(parts: BackendParts) {
    this.#parts = parts;
    this.#log = new SyncedLog(parts.disk, 'calls', parts.failed);
  }

  /** Rejects if the data on disk is corrupt. */
  static async open(parts: BackendParts): Promise<Backend> {
    const backend = new Backend(parts);
    for (const { call, ending } of await backend.#log.read()) backend.#settled.set(call, ending);
    return backend;
  }

  callsWithResult(as: Settled): readonly string[] {
    return [...this.#settled].flatMap(([call, ending]) => (ending === as ? [call] : []));
  }

  handle(call: string, respond: (ending: Settled) => void): void {
    const { clock, workMs, capacity, isInService } = this.#parts;
    const known = this.#settled.get(call);
    if (known !== undefined) respond(known);
    if (known !== undefined || this.#inFlight.has(call)) return;
    this.#inFlight.set(call, respond);
    if (isInService() && this.#inFlight.size <= capacity) clock.after(workMs, () => void this.#settle(call, 'done'));
    else void this.#settle(call, 'refused');
  }

  /** Called when this backend is taken out of service. */
  leave(): void {
    const { rules, reached } = this.#parts;
    if (this.#inFlight.size > 0) reached('left-with-calls');
    for (const call of rules.cutOff([...this.#inFlight.keys()]))
      defined(this.#inFlight.get(call), 'a call is in flight until it is settled')('refused');
  }

  async #settle(call: string, ending: Settled): Promise<void> {
    await this.#log.append({ call, ending });
    this.#settled.set(call, ending);
    const respond = defined(this.#inFlight.get(call), 'a call is in flight until it is settled');
    this.#inFlight.delete(call);
    respond(ending);
  }
}
