/**
 * Decides whose turn it is in a serial order. A job or webhook that the order does not list runs right after its cause. A
 * request that is listed twice does its work after the response in the second turn.
 */
import type { Lane } from '../execution/lane.ts';
import type { SerialProfile } from '../execution/serial-profile.ts';
import { JobLane } from './job-lane.ts';

export const isLateOrder = (order: readonly number[], requests: number): boolean =>
  order.some((lane, at) => lane >= requests || order.indexOf(lane) < at);

export class Turns {
  readonly #order: readonly number[];
  readonly #profile: SerialProfile;
  readonly #isLate: boolean;

  constructor(order: readonly number[], profile: SerialProfile, requests: number) {
    this.#order = order;
    this.#profile = profile;
    this.#isLate = isLateOrder(order, requests);
  }

  /** The unfinished lanes, the next one first. */
  waiting(lanes: readonly Lane[], current: Lane | undefined): Lane[] {
    const order = this.#order;
    const listed = order.flatMap((request, at) => {
      const lane = lanes.find((one) => one.request === request);
      return lane === undefined || (lane.answer !== undefined && order.lastIndexOf(request) > at) ? [] : [lane];
    });
    const prompt = lanes.filter(({ origin, request }) => origin !== undefined && !order.includes(request));
    const isPaused =
      current?.answer !== undefined && order.indexOf(current.request) < order.lastIndexOf(current.request);
    const all = [...new Set([...(current === undefined || isPaused ? [] : [current]), ...prompt, ...listed])];
    const open = all.filter(({ isDone }) => !isDone);
    const isStuck = (lane: Lane): boolean => this.#isStuck(lane, open);
    // A new request cannot help a lane that is stuck.
    const mayStart = (lane: Lane): boolean =>
      lane.origin !== undefined ||
      lane.attempts > 0 ||
      open.slice(0, open.indexOf(lane)).every((one) => one.attempts === 0 || this.#isLate);
    const next =
      open.find((lane) => !isStuck(lane) && mayStart(lane)) ??
      open.find(({ canMove, attempts }) => canMove && attempts > 0);
    return next === undefined ? open : [next, ...open.filter((lane) => lane !== next)];
  }

  /** Whether it waits for another lane that has started. */
  #isStuck(lane: Lane, open: readonly Lane[]): boolean {
    if (lane.isInApplication) return this.#profile.waitsForOthers.has(lane.state);
    const others = open.filter(
      (other) => other !== lane && (other.hasSteps || (other instanceof JobLane && other.isTaken && other.canMove)),
    );
    if (others.length === 0) return lane instanceof JobLane && lane.waitsForWorker;
    if (lane.hasSteps) return !lane.canMove || (this.#isLate && this.#profile.isSpinning(lane));
    return lane instanceof JobLane && !lane.canMove;
  }
}
