/** What was and was not explored, by route. It decides whether a recording without a finding is a pass. */
import type { RouteCoverage } from '../../../../../store/race-record.ts';
import { isSafeMethod, type Recording } from '../record/recording.ts';
import type { SurveyedRequest } from '../replay/survey.ts';
import { routeOf } from '../script/routes.ts';

const maxReasonLength = 160;

export class Coverage {
  explored = 0;
  unexplored = 0;
  /** Requests that may write, but could not be sent again with success. */
  lost = 0;
  /** The routes whose method suggests a write, but that succeeded without one. */
  readonly writeless: string[] = [];
  readonly #routes = new Map<string, RouteCoverage>();
  /** By route, why it has no race. */
  readonly #idle = new Map<string, string>();
  readonly #doubtful = new Set<string>();

  addRequests(script: readonly SurveyedRequest[], leftOut: Recording['leftOut']): void {
    for (const [route, own] of Map.groupBy(script, ({ route }) => route)) {
      const failed = own.filter(({ failure }) => failure !== undefined);
      Object.assign(this.#row(route), { requests: own.length, why: failed[0]?.failure });
      for (const { entry, failure } of failed) if (!isSafeMethod(entry.method)) this.addLost(route, failure!);
      const succeeded = own.filter(({ kind, entry }) => kind === 'ok' && !isSafeMethod(entry.method));
      if (failed.length === 0 && succeeded.length > 0 && !succeeded.some(({ writes }) => writes))
        this.writeless.push(route);
      this.#idle.set(route, idleReason(own));
    }
    for (const { why, ...request } of leftOut) {
      const row = this.#row(routeOf(request));
      row.requests++;
      row.why ??= why;
      if (!isSafeMethod(request.method)) this.addLost(row.route, why);
    }
  }

  /** `idle` is the reason if it gets no race. */
  addRoute(route: string, requests: number, idle: string): void {
    this.#row(route).requests = requests;
    this.#idle.set(route, idle);
  }

  addLost(route: string, why: string): void {
    this.#row(route).why ??= why;
    this.#doubtful.add(route);
    this.lost++;
  }

  /** `why` is set if the race was not decided. */
  addRace(routes: readonly string[], why?: string): void {
    const count = why === undefined ? 'explored' : 'unexplored';
    this[count]++;
    for (const row of Array.from(new Set(routes), (route) => this.#row(route))) {
      row[count]++;
      if (why !== undefined) this.#doubtful.add(row.route);
      row.why ??= why;
    }
  }

  /** It has a request that was not replayed, or a race that was not decided. */
  isInDoubt(route: string): boolean {
    return this.#doubtful.has(route);
  }

  /** Its races did not execute all of its writes. */
  addIncomplete(route: string, why: string): void {
    const row = this.#row(route);
    row.unexplored += row.explored;
    row.explored = 0;
    row.why = why;
  }

  leaveToOthers(routes: readonly string[]): void {
    for (const route of routes) this.#idle.set(route, 'its races were skipped, or belong to other shards');
  }

  addFinding(routes: readonly string[], race: string): void {
    for (const row of routes.map((route) => this.#row(route))) row.findings = [...new Set([...row.findings, race])];
  }

  get routes(): RouteCoverage[] {
    return Array.from(this.#routes.values(), (row) => {
      const why = row.why ?? (row.explored === 0 ? this.#idle.get(row.route) : undefined);
      return { ...row, why: why && why.length > maxReasonLength ? `${why.slice(0, maxReasonLength)}…` : why };
    }).sort((a, b) => Number(a.explored === 0) - Number(b.explored === 0));
  }

  #row(route: string): RouteCoverage {
    if (!this.#routes.has(route))
      this.#routes.set(route, { route, requests: 0, explored: 0, unexplored: 0, findings: [] });
    return this.#routes.get(route)!;
  }
}

function idleReason(requests: readonly SurveyedRequest[]): string {
  if (!requests.some(({ kind }) => kind === 'ok')) return `never succeeded (HTTP ${requests[0]!.status})`;
  return requests.some(({ values }) => values.size > 0) ? 'only reads' : 'sent no statement';
}
