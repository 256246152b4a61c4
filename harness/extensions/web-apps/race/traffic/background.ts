import { nameOf, type RowChange } from '../../checker/outcome.ts';
import type { ProxiedConnection } from '../../databases/statements/exchange.ts';
import { Footprint } from './footprint.ts';
import { forward, type Step, withoutComments } from './step.ts';

/** The text and the parameters of a background statement. Those that have varied are undefined. */
interface Pattern {
  readonly values: readonly (string | undefined)[];
  readonly sightings: number;
}

const valuesOf = (step: Step): string[] =>
  withoutComments(step).flatMap(({ text, parameters }) => [text, ...parameters.map((value) => JSON.stringify(value))]);

/**
 * The statements that belong to no request. During an execution, those that conflict with the requests are held. The
 * others run, and what they write is left out of the outcome.
 */
export class Background {
  /** What the requests touch. */
  #foreground = new Footprint();
  /** What the application touches while it is idle. */
  readonly polled = new Footprint();
  /** The requests wait for background work, so none is held. */
  isNeeded = false;
  /** It has written something that the requests touch too. */
  hasWrittenShared = false;
  /** Rises whenever a statement is recognized that had been taken for a request's. */
  revision = 0;
  /** By shape. */
  readonly #patterns = new Map<string, Pattern>();
  readonly #footprint = new Footprint();
  #held: Step[] = [];
  /** The shapes that have been attributed to requests. Copies share it. */
  #claimed = new Set<string>();

  get shapes(): string[] {
    return [...this.#patterns.keys()];
  }

  get held(): readonly Step[] {
    return this.#held.filter(({ exchange }) => !exchange.connection.isClosed);
  }

  get sharesTables(): boolean {
    return this.polled.conflictsWith(this.#foreground);
  }

  /** A copy of what is known, for one race. The late statements of its requests must not count in other races. */
  copy(): Background {
    const copy = new Background();
    for (const [shape, pattern] of this.#patterns) copy.#patterns.set(shape, pattern);
    copy.polled.add(this.polled);
    copy.#footprint.add(this.#footprint);
    copy.#claimed = this.#claimed;
    return copy;
  }

  /** Statements that were taken for the requests' have turned out to be background work. */
  forgetRequests(): void {
    this.#foreground = new Footprint();
    this.isNeeded = false;
    this.hasWrittenShared = false;
  }

  addToForeground({ shape, footprint }: Step): void {
    this.#claimed.add(shape);
    this.#foreground.add(footprint);
  }

  learn(step: Step): void {
    if (this.#claimed.has(step.shape) && !this.recognizes(step)) this.revision++;
    const found = valuesOf(step);
    const { values = found, sightings = 0 } = this.#patterns.get(step.shape) ?? {};
    this.#patterns.set(step.shape, {
      values: values.map((value, at) => (value === found[at] ? value : undefined)),
      sightings: sightings + 1,
    });
    this.polled.add(step.footprint);
  }

  /** A request may use the statement of a heartbeat for another row. */
  recognizes(step: Step): boolean {
    const pattern = this.#patterns.get(step.shape);
    if (pattern === undefined || step.queue?.use === 'enqueue') return false;
    const found = valuesOf(step);
    const mayVary = (value: string | undefined): boolean => value === undefined || mayBeGenerated.test(value);
    return pattern.sightings < 3 || pattern.values.every((value, at) => mayVary(value) || value === found[at]);
  }

  /** Returns whether it is held. */
  hold(step: Step): boolean {
    if (this.isNeeded || !this.#conflicts(step)) return false;
    this.#held.push(step);
    return true;
  }

  run(step: Step): void {
    this.#footprint.add(step.footprint);
    this.hasWrittenShared ||= step.kind === 'write' && this.#conflicts(step);
    forward(step);
  }

  /** Stops holding the statements of one connection, or all. The caller runs them. */
  take(connection?: ProxiedConnection): Step[] {
    const taken = this.held.filter(({ exchange }) => connection === undefined || exchange.connection === connection);
    this.#held = this.held.filter((step) => !taken.includes(step));
    return taken;
  }

  /** Whether only background work writes this table or key. */
  owns(change: RowChange): boolean {
    return this.#footprint.writes.has(nameOf(change)) && !this.#foreground.mayWrite(nameOf(change));
  }

  #conflicts({ footprint }: Step): boolean {
    return footprint.writesAll || footprint.conflictsWith(this.#foreground);
  }
}

/** A time, or the id of a process, which changes with a restart. */
const mayBeGenerated = /\d{3}|\d[a-z]+\d/i;
