/** Evaluates the invariants of an application before, during and after the load, and records the results in the history. */

import type { InvariantEvaluation } from '../../../../checkers/properties/applications/invariants.ts';
import type { Application, Invariant, Observation } from '../../../../system-under-test/contract/application.ts';
import { brief } from '../../../../system-under-test/contract/json.ts';
import { TimeLimit } from '../../../client/time-limit.ts';
import type { EarlyStop } from '../../../run/observer.ts';
import type { Recorder } from '../../../run/recording/recorder.ts';
import { defined } from '../../../support/defined.ts';
import { EnvironmentError } from '../../../support/errors.ts';
import { aborted, nsPerMs, sleep, type Time } from '../../../support/time.ts';
import type { IdleGate } from './idle-gate.ts';
import type { OpenReaders } from './state-readers.ts';

const loadIntervalMs = 500;
/** Slow invariants are evaluated less often, so that they take at most a fifth of the time. */
const restPerWork = 4;
const finalIntervalMs = 200;
/** A long wait is polled less often, at this share of the time that has passed. */
const finalIntervalShare = 0.02;
/** For one evaluation, which may be user code that never returns. */
const timeoutMs = 15_000;
/** How long after recovery, or after its deadline, an invariant is tried again if it cannot be evaluated. */
const errorGraceMs = 10_000;
/** A request may depend on background work that has only just started. */
const misconfiguredAfterMs = 4000;

/** The error of an evaluation that proves nothing either way. */
export const unconfirmed = 'it failed during the load, but held when the requests were paused';

export interface InvariantChecksOptions {
  readonly application: Application;
  readonly readers: OpenReaders;
  readonly recorder: Pick<Recorder, 'evaluation'>;
  readonly time: Time;
  /** Interrupts the run. */
  readonly signal: AbortSignal;
}

export class InvariantChecks {
  readonly #options: InvariantChecksOptions;

  constructor(options: InvariantChecksOptions) {
    this.#options = options;
  }

  /** @throws EnvironmentError if one cannot be evaluated or does not hold. No request can be the cause yet. */
  async beforeLoad(): Promise<void> {
    const { application, signal } = this.#options;
    const mistakes: string[] = [];
    for (const invariant of application.invariants) {
      const result = await this.#observe(invariant, false, signal);
      const subject = `${invariant.place}: invariant "${invariant.name}"`;
      if (result instanceof Error) mistakes.push(`${subject} cannot be evaluated: ${result.message}`);
      else if (!result.holds && invariant.withinMs === undefined)
        mistakes.push(
          `${subject} does not hold before the first request${exampleIn(result)}; ` +
            'expected it to hold after the setup. A query must select only the rows that violate the invariant',
        );
      else this.#record(invariant, result, { isDue: false });
    }
    if (mistakes.length > 0) throw new EnvironmentError(mistakes.join('\n  '));
  }

  /** Runs until `stop` is aborted, or resolves early to the reason why more load is useless. */
  async duringLoad(requests: IdleGate, stop: AbortSignal): Promise<EarlyStop | undefined> {
    const { application, readers, time } = this.#options;
    const startMs = this.#nowMs;
    let restMs = loadIntervalMs;
    for (;;) {
      await sleep(time, restMs, stop);
      const roundMs = this.#nowMs;
      for (const invariant of application.invariants.filter(({ withinMs }) => withinMs === undefined)) {
        if (stop.aborted) return undefined;
        const observe = () => this.#observe(invariant, false, stop);
        let result = await observe();
        if (isFailure(result) && !result.isAtomic) {
          const again = await requests.whileIdle(observe);
          result = again instanceof Error || !again.holds ? again : new Error(unconfirmed);
        }
        if (stop.aborted && result instanceof Error) return undefined;
        this.#record(invariant, result, { isDue: true });
        if (isFailure(result)) return { what: `invariant "${invariant.name}" was violated` };
      }
      if (stop.aborted) return undefined;
      const mistake = roundMs - startMs >= misconfiguredAfterMs ? application.misconfiguredRequest() : undefined;
      if (mistake !== undefined) {
        const unused = await readers.unusedDatabase();
        return unused
          ? { what: `${unused}. ${mistake}`, cause: 'unused service' }
          : { what: mistake, cause: 'failing request' };
      }
      restMs = Math.max(loadIntervalMs, restPerWork * (this.#nowMs - roundMs));
    }
  }

  /**
   * Waits for the invariants with a deadline, and evaluates the others in every round, because the background work that it
   * waits for may violate them. Without `hasRecovered`, a missed deadline proves nothing.
   */
  async afterLoad(hasRecovered: boolean): Promise<void> {
    const { application, readers, time, signal } = this.#options;
    await readers.refuseUnusedRoles();
    const startMs = this.#nowMs;
    const always = application.invariants.filter(({ withinMs }) => withinMs === undefined);
    const waiting = new Set(application.invariants.filter(({ withinMs }) => withinMs !== undefined));
    /** These could not be evaluated at their deadline, so holding later does not show that they met it. */
    const unobserved = new Set<Invariant>();
    const intervalMs = (): number => {
      const afterMs = this.#nowMs - startMs;
      const untilDeadlinesMs = Array.from(
        waiting,
        ({ withinMs }) => defined(withinMs, 'only invariants with a deadline are awaited') - afterMs,
      );
      return Math.max(finalIntervalMs, Math.min(finalIntervalShare * afterMs, ...untilDeadlinesMs));
    };
    for (let errorsSinceMs = startMs; !signal.aborted; await sleep(time, intervalMs(), signal)) {
      let hasErrors = false;
      for (const invariant of [...waiting, ...always]) {
        const { withinMs = 0 } = invariant;
        const afterMs = Math.floor(this.#nowMs - startMs);
        const isLate = afterMs >= withinMs;
        const seen = await this.#observe(invariant, true, signal);
        if (signal.aborted) return;
        const isUnproven = unobserved.has(invariant) && !isFailure(seen) && !(seen instanceof Error);
        const result = isUnproven ? new Error('it holds now, but could not be evaluated at its deadline') : seen;
        const isDue = isLate && (hasRecovered || !waiting.has(invariant));
        this.#record(invariant, result, { isDue, afterMs });
        if (isFailure(result) && isDue) return;
        if (!waiting.has(invariant)) hasErrors ||= result instanceof Error;
        else if (seen instanceof Error ? afterMs >= withinMs + errorGraceMs : seen.holds || isLate)
          waiting.delete(invariant);
        else if (isLate) unobserved.add(invariant);
      }
      if (waiting.size > 0) errorsSinceMs = this.#nowMs;
      else if (!hasErrors || this.#nowMs - errorsSinceMs >= errorGraceMs) return;
    }
  }

  close(): Promise<void> {
    return this.#options.readers.close();
  }

  get #nowMs(): number {
    return this.#options.time.nowNs() / nsPerMs;
  }

  async #observe(invariant: Invariant, isLast: boolean, stop: AbortSignal): Promise<Observation | Error> {
    const { readers, time } = this.#options;
    const limit = new TimeLimit(time);
    const over = new AbortController();
    const stopped = aborted(AbortSignal.any([stop, over.signal])).then(() => new Error('interrupted'));
    try {
      return await Promise.race([limit.within(timeoutMs, invariant.evaluate(readers, isLast)), stopped]);
    } catch (error) {
      return error as Error;
    } finally {
      limit.close();
      over.abort('done');
    }
  }

  /** `isDue`: it must hold by now. */
  #record(
    { name, source, withinMs }: Invariant,
    result: Observation | Error,
    { isDue, afterMs }: { readonly isDue: boolean; readonly afterMs?: number },
  ): void {
    const outcome: InvariantEvaluation =
      result instanceof Error
        ? { outcome: 'error', error: result.message }
        : result.holds
          ? { outcome: 'holds' }
          : { outcome: isDue ? 'violated' : 'not-yet', ...(isDue && { rows: result.rows }), count: result.count };
    this.#options.recorder.evaluation(name, {
      ...outcome,
      ...(source !== undefined && { source }),
      ...(withinMs !== undefined && { withinMs, ...(afterMs !== undefined && { afterMs }) }),
    });
  }
}

const exampleIn = ({ rows: [row] }: Observation): string => (row === undefined ? '' : `: it found ${brief(row)}`);

const isFailure = (result: Observation | Error): result is Observation & { readonly holds: false } =>
  !(result instanceof Error) && !result.holds;
