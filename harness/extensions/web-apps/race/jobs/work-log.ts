/** Sums up what became of the jobs and webhooks in all executions of a race. */

import type { RaceOrder } from '../../../../store/race-record.ts';
import type { Execution, LaneStep } from '../execution/execution.ts';
import type { Lane } from '../execution/lane.ts';
import type { SerialProfile } from '../execution/serial-profile.ts';
import { JobLane } from './job-lane.ts';

const reasons = {
  delayed: 'which is delayed, and was compared by its payload',
  'no worker': 'which no worker takes, and was compared by its payload',
};
const minShownWaitMs = 2000;

export const oneAtATimeTitle = 'some jobs could not overlap, because the worker took no further job while it was busy';
export const silenceTitle = "taken to have ended after the system's 'silence', because no hook reports their work";
export const unawaitedTitle = 'left running, because they take too long or have led to no statement before';
export const pollTitle = 'waiting for polls';

export const claimsTitle = 'the statements that claim and finish a job were not raced';

/** The steps of a job or webhook that precede a conflicting write or commit of its cause. */
export const earlySteps = ({ steps }: Execution, { request, origin }: Lane): LaneStep[] =>
  steps.filter(
    (step, at) =>
      step.request === request &&
      steps
        .slice(at)
        .some(
          (later) =>
            later.request === origin!.cause.request &&
            later.kind !== 'read' &&
            later.footprint.conflictsWith(step.access),
        ),
  );

export class WorkLog {
  /** Each with whether a serial order has it too, in which case no race causes it. */
  readonly #symptoms = new Map<string, boolean>();
  readonly #raced = new Set<string>();
  /** By name. */
  readonly #whyNot = new Map<string, string>();
  readonly #unrun = new Set<string>();
  readonly #byPayload = new Set<string>();
  readonly #silent = new Set<string>();
  readonly #unawaited = new Set<string>();
  readonly #full = new Set<string>();
  readonly #tables = new Set<string>();

  add(execution: Execution, { isSerial, fault }: RaceOrder): void {
    const { work, steps } = execution;
    if (fault !== undefined) return;
    for (const { context } of execution.allLanes) for (const what of context?.running ?? []) this.#unawaited.add(what);
    if (execution.lanes.some(({ isFollowed, counts }) => counts.size > 0 && !isFollowed)) this.#silent.add('requests');
    for (const lane of work.lanes.filter(({ attempts }) => attempts > 0)) {
      const { name } = lane.origin;
      const isJob = lane instanceof JobLane;
      if (isJob ? lane.stored === 'failed' : lane.answer?.kind !== 'ok')
        this.#whyNot.set(name, `which ${isJob ? 'always failed' : 'was always rejected'}; see the logs`);
      else if (steps.some(({ request }) => request === lane.request)) this.#raced.add(name);
      else this.#whyNot.set(name, 'which sent no statement');
      if (!isJob) continue;
      if (lane.isSettled && !lane.isKnownToHaveEnded) this.#silent.add(`jobs of ${lane.queue.name}`);
      if (lane.hasWaitedForWorker) this.#full.add(name);
      if (lane.queue.format.custom === 'table') this.#tables.add(lane.queue.name);
      const symptom = symptomOf(lane, execution);
      if (symptom !== undefined && !this.#symptoms.get(symptom)) this.#symptoms.set(symptom, isSerial);
    }
    for (const { job, why } of work.unrun) {
      if (why === 'no write') this.#byPayload.add(`job ${job.name}`);
      else if (why !== 'cancelled') this.#unrun.add(`job ${job.name}, ${reasons[why]}`);
    }
  }

  get notes(): string[] {
    return [...this.#symptoms].flatMap(([symptom, isUsual]) => (isUsual ? [] : [symptom]));
  }

  get raced(): string[] {
    return [...this.#raced];
  }

  get notRaced(): string[] {
    const idle = [...this.#whyNot].filter(([name]) => !this.#raced.has(name));
    return [...idle.map(([name, why]) => `${name}, ${why}`), ...this.#unrun];
  }

  limits({ pollWaitsMs, waitsForOthers }: SerialProfile): Record<string, readonly string[]> {
    const slow = [...pollWaitsMs].filter(([, ms]) => ms >= minShownWaitMs);
    return {
      [oneAtATimeTitle]: [...this.#full],
      [claimsTitle]: [...this.#tables],
      [silenceTitle]: [...this.#silent],
      [unawaitedTitle]: [...this.#unawaited],
      'compared by their payloads, because they wrote nothing': [...this.#byPayload],
      'ran within a request in the serial orders too, because it seemed to wait for them':
        waitsForOthers.size > 0 ? this.raced : [],
      [pollTitle]: slow.map(
        ([{ format }]) => `${format.name} slows the search down; to shorten it, lower ${format.settings.poll}`,
      ),
    };
  }
}

function symptomOf(lane: JobLane, execution: Execution): string | undefined {
  const { origin, stored, attempts, queue, job } = lane;
  if (stored === 'failed') return `${origin.name} fails in some orders, and is not retried`;
  if (attempts > 1) return `${origin.name} fails in some orders, and relies on its retry`;
  if (!queue.writingJobs.has(job.name) && earlySteps(execution, lane).length > 0)
    return `${origin.name} can read before its request has finished writing; it writes nothing, so its effect was not compared`;
  return undefined;
}
