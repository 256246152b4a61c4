/** The one rule for whether a system serves again. The run waits by it, and the verdict judges the history by it. */
import { minAttempts, minFailingShare, minFailures } from './outages.ts';

export interface Response {
  readonly f: string;
  readonly node: string | undefined;
  readonly invokedNs: number;
  /** The system's state may justify a refusal, so refusals count only while nothing else happens. */
  readonly outcome: 'served' | 'refused' | 'failed';
}

export interface Expectation {
  /** Clients search for the node that serves them, so the cluster counts as one server. */
  readonly isOneServer: boolean;
  /** A node that has served a kind of operation must do so again. */
  readonly eachNodeServes: boolean;
  /** The system declares that it fails requests by design. */
  readonly allowsErrors: boolean;
}

/** When failures that keep returning have ended. */
export interface Evidence {
  readonly minShare: number;
  readonly minFailures: number;
  /** They have ended if the successes since the last one are this unlikely at their earlier rate. */
  readonly maxChance: number;
}

/** The run waits for more evidence than the verdict needs, so that chance does not decide between them. */
export const toWait: Evidence = { minShare: minFailingShare / 2, minFailures: minAttempts, maxChance: 1e-5 };
export const toDoubt: Evidence = { minShare: minFailingShare, minFailures, maxChance: 1e-3 };

const maxRecent = 1000;

/** A kind of operation, at one node or at all. */
export class Service {
  readonly f: string;
  readonly node: string | undefined;
  hasSucceeded = false;
  /** The responses since the last success, and when the first of these requests began. */
  unserved = 0;
  unservedSinceNs = 0;
  /** The successes of all operations by then. */
  successesBefore = 0;
  /** Since the last fault started or ended, by their invocations, and without refusals. */
  #recent: Response[] = [];
  readonly #earlier = { relapses: 0, responses: 0 };

  constructor(f: string, node: string | undefined) {
    this.f = f;
    this.node = node;
  }

  /** A node that has never served an operation has nothing to recover. */
  get isOut(): boolean {
    return this.unserved >= minFailures && (this.node === undefined || this.hasSucceeded);
  }

  /** A recovery is one or two bursts of failures. */
  keepsRelapsing({ minShare, minFailures, maxChance }: Evidence): boolean {
    const recent = this.#recent;
    const sinceSuccess = recent.slice(recent.findIndex(isServed));
    const failures = sinceSuccess.filter((one) => !isServed(one)).length;
    const relapses = this.#relapses;
    if (relapses < minAttempts || failures < Math.max(minFailures, minShare * sinceSuccess.length)) return false;
    const untilLast = sinceSuccess.findLastIndex((one) => !isServed(one)) + 1;
    return (1 - relapses / untilLast) ** (sinceSuccess.length - untilLast) > maxChance;
  }

  get wholeRun(): { readonly relapses: number; readonly responses: number } {
    const { relapses, responses } = this.#earlier;
    return { relapses: relapses + this.#relapses, responses: responses + this.#recent.length };
  }

  get #relapses(): number {
    return this.#recent.filter((one, at) => !isServed(one) && isServed(this.#recent[at - 1])).length;
  }

  addRecent(response: Response): void {
    const at = this.#recent.findLastIndex(({ invokedNs }) => invokedNs <= response.invokedNs);
    this.#recent.splice(at + 1, 0, response);
    if (this.#recent.length > 2 * maxRecent) this.#recent.splice(0, maxRecent);
  }

  forgetRecent(): void {
    this.#earlier.relapses += this.#relapses;
    this.#earlier.responses += this.#recent.length;
    this.#recent = [];
  }
}

const isServed = (response: Response | undefined): boolean => response?.outcome === 'served';

export class ServiceLog {
  readonly expectation: Expectation;
  readonly #services = new Map<string, Service>();
  successes = 0;
  responsesSinceFault = 0;
  #sinceNs = Number.NEGATIVE_INFINITY;

  constructor(expectation: Expectation) {
    this.expectation = expectation;
  }

  get services(): Service[] {
    return [...this.#services.values()];
  }

  /** Whether the failures of a node have often returned in this run. Some faults cause that, so it proves nothing. */
  get hasRelapsedOften(): boolean {
    return [...Map.groupBy(this.services, ({ node }) => node).values()].some((own) => {
      const sum = (field: keyof Service['wholeRun']): number => own.reduce((all, one) => all + one.wholeRun[field], 0);
      return sum('relapses') >= Math.max(minAttempts, toWait.minShare * sum('responses'));
    });
  }

  /** A fault explains the failures of the requests that began before this time. */
  explainUntil(ns: number): void {
    if (ns <= this.#sinceNs) return;
    this.#sinceNs = ns;
    this.responsesSinceFault = 0;
    for (const service of this.#services.values()) service.forgetRecent();
  }

  record(response: Response): void {
    const { f, node, invokedNs, outcome } = response;
    const { isOneServer, eachNodeServes, allowsErrors } = this.expectation;
    const overall = this.#serviceOf(f, undefined);
    const own = isOneServer ? overall : this.#serviceOf(f, node);
    if (outcome !== 'refused' && !allowsErrors && invokedNs >= this.#sinceNs) own.addRecent(response);
    for (const service of eachNodeServes && own !== overall ? [overall, own] : [overall]) {
      if (service.unserved === 0) {
        service.unservedSinceNs = invokedNs;
        service.successesBefore = this.successes;
      }
      service.unserved = isServed(response) ? 0 : service.unserved + 1;
      service.hasSucceeded ||= isServed(response);
    }
    if (isServed(response)) this.successes++;
    if (invokedNs >= this.#sinceNs) this.responsesSinceFault++;
  }

  #serviceOf(f: string, node: string | undefined): Service {
    const key = `${f} ${node}`;
    const service = this.#services.get(key) ?? new Service(f, node);
    this.#services.set(key, service);
    return service;
  }
}

interface Declarations {
  readonly isOneServer: boolean;
  readonly needsLeader: boolean;
  /** A watcher keeps its subscription, so it need not try each node. */
  readonly hasWatchers: boolean;
  readonly allowDoubts: readonly string[] | undefined;
  /** The run has `minCounts`, which say how many requests must succeed. */
  readonly hasOwnConditions: boolean;
}

export function expectationOf(declarations: Declarations): Expectation {
  const { isOneServer, needsLeader, hasWatchers, allowDoubts, hasOwnConditions } = declarations;
  const allowsOutage = allowDoubts?.includes('outage') === true;
  return {
    isOneServer,
    allowsErrors: allowsOutage || hasOwnConditions,
    eachNodeServes: !(isOneServer || needsLeader || hasWatchers || allowsOutage),
  };
}

/** `add at n1, n2 and read`. */
export function describeServices(services: readonly Pick<Service, 'f' | 'node'>[]): string {
  const names = [...Map.groupBy(services, ({ f }) => f)].map(([f, own]) => {
    const nodes = own.map(({ node }) => node);
    return nodes.includes(undefined) ? f : `${f} at ${nodes.sort().join(', ')}`;
  });
  return names.sort().join(' and ');
}
