import type { Opening } from './hook-log.ts';

/** Something that a context has started and not finished. */
export interface Activity extends Pick<Opening, 'what' | 'dueMs'> {
  /** The node in which it runs. */
  readonly node: string;
  /** When its report was read, on the wall clock. */
  readonly sinceMs: number;
}

export const isOwnActivity = ({ what }: Activity): boolean => what === 'request' || what === 'job';

/** One request, or one attempt of a job, with everything that it starts in the application. */
export class WorkContext {
  readonly id: string;
  /** By token. */
  readonly open = new Map<string, Activity>();
  /** The activities that have finished since its last statement: by name, how long they were seen to take. */
  readonly finished = new Map<string, number>();
  /** The id that its job has in the queue, until a lane claims it. */
  job: string | undefined;
  /** A hook has reported its start. */
  isHooked = false;
  /** Set when the response has arrived or the job has returned. Activities are awaited until then, on the wall clock. */
  deadlineMs: number | undefined;
  /** Its execution is over, and it left nothing open, so any further write shows that the hook has missed something. */
  isClosed = false;
  #heldMs = 0;

  constructor(id: string) {
    this.id = id;
  }

  /** It has outlasted its deadline, so it may be a loop that serves other requests too. */
  get isOverdue(): boolean {
    return Date.now() > (this.deadlineMs ?? Infinity);
  }

  /** The names of what it has started and not finished. */
  get running(): string[] {
    return [...this.open.values()].filter((activity) => !isOwnActivity(activity)).map(({ what }) => what);
  }

  /** The time during which the scheduler holds its statement does not count towards the deadline. */
  set isHeld(isHeld: boolean) {
    const nowMs = Date.now();
    if (this.#heldMs > 0 && this.deadlineMs !== undefined) this.deadlineMs += nowMs - this.#heldMs;
    this.#heldMs = isHeld ? nowMs : 0;
  }
}
