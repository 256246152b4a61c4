/** Records requests, and explores the races between them. */

import { formatList } from '../../../../diagnosis/grammar.ts';
import type { AcceptedFinding, DerivedRace, RaceSettings, RaceVerdict } from '../../../../store/race-record.ts';
import { timeLimit } from '../../../../support/time-limit.ts';
import type { Race, RaceClient, RaceEntry, RequestEntry } from '../../system/race.ts';
import { CutShort, NothingToRace, Postponed, Unrepeatable } from '../errors.ts';
import { asUndecided, type Decision, decide, type RaceTask } from '../search/decide.ts';
import type { ResetHints, ResetLevel } from '../search/reset-policy.ts';
import type { Step } from '../traffic/step.ts';
import { laterReadsTitle } from '../verdict/findings.ts';
import {
  type Candidate,
  candidatesOf,
  fallbackOf,
  inOrder,
  maxPartners,
  postponing,
  withProbesFirst,
} from './choose/candidates.ts';
import { laterReadsOf } from './choose/later-reads.ts';
import { LearnedRequests } from './choose/learned-requests.ts';
import { isInPart, keyOfShapes, type Part, whole } from './choose/parts.ts';
import { setupsOf } from './choose/setups.ts';
import type { DerivationOptions, Source } from './record/source.ts';
import { Cursor } from './replay/cursor.ts';
import { type FirstReplay, recordAndReplay } from './replay/first-replay.ts';
import type { SurveyedRequest } from './replay/survey.ts';
import { isOutsideRequests, writesOf } from './replay/writes.ts';
import { acceptedIn, addAcceptedTo, titlesFor } from './report/acceptance.ts';
import type { AuditProgress } from './report/audit-progress.ts';
import { Findings } from './report/findings.ts';
import { progressLine } from './report/progress-line.ts';
import { reductionNotes, Summary } from './report/summary.ts';
import { withoutLateCredentials } from './script/late-credentials.ts';
import { rowsFor } from './tests/saved-rows.ts';
import { SecretsFile } from './tests/secrets-file.ts';

export interface DerivationPlan extends Pick<Race, 'ignore' | 'disable'> {
  readonly accept: readonly AcceptedFinding[];
  readonly acceptAll: boolean;
  readonly source: Source;
  readonly client: RaceClient;
}

type Queued = Candidate & { readonly race: DerivedRace };

/** One slow race must not use up the time of the others. */
const raceLimitMs = ({ timeLimitMs }: RaceSettings): number => Math.max(30_000, timeLimitMs / 10);
/** A list that was requested early lacks the row that the race is about to create. */
const missingValue = ({ message }: Error): Promise<never> =>
  Promise.reject(new NothingToRace(message.replace(/(?<=has no value).*/s, '')));

export class DerivedRaces {
  readonly #plan: DerivationPlan;
  readonly #options: DerivationOptions;
  readonly #summary: Summary;
  readonly #findings: Findings;
  #script: readonly SurveyedRequest[] = [];
  #replay!: FirstReplay;
  #cursor!: Cursor;
  /** Undefined with `--all-orders`. */
  #learned: LearnedRequests | undefined;
  #queue: Queued[] = [];
  readonly #incurable = new Set<string>();
  #total = 0;
  readonly #startMs = performance.now();
  readonly #durationsMs: number[] = [];

  constructor(plan: DerivationPlan, options: DerivationOptions, onResult: (result: RaceVerdict) => void) {
    this.#plan = plan;
    this.#options = options;
    this.#summary = new Summary(plan, options.settings, plan.client.redactor);
    const secrets = new SecretsFile();
    this.#findings = new Findings((result) => onResult(secrets.add(result, plan.client.secrets)), this.#summary.notes);
  }

  /** Resolves to the summary. */
  async run(part = whole, progress: AuditProgress = new Map()): Promise<RaceVerdict> {
    const { signal: interrupt, settings, testbed } = this.#options;
    const reason = `the time limit was reached (${settings.timeLimitMs / 1000}s)`;
    const limit = timeLimit(settings.timeLimitMs, interrupt, reason);
    const { signal } = limit;
    testbed.traffic.onStray = (step) => this.#onStray(step);
    try {
      await this.#prepare(part, progress, signal);
      while (this.#queue.length > 0 && !signal.aborted) await this.#explore(this.#queue.shift()!, signal);
      if (!signal.aborted) this.#summary.accountForWrites();
      for (const at of this.#cursor.unreliable)
        this.#summary.notes.add(
          `${this.#script[at]!.route} did not always get the same status, so some races started from another state`,
        );
    } catch (error) {
      this.#summary.doubts.push(asUndecided(error, signal).message);
    } finally {
      limit[Symbol.dispose]();
      testbed.traffic.onStray = undefined;
    }
    // Even after the last race, since the writes have not been accounted for.
    if (signal.aborted) this.#summary.doubts.push(String(signal.reason));
    for (const candidate of this.#queue) {
      candidate.race.isLeft = true;
      this.#summary.coverage.addRace(this.#routesOf(candidate), String(signal.reason));
    }
    return this.#summary.result(this.#findings.all);
  }

  /** Without a hook, the write of a timer looks like one that follows a request after a long pause. */
  #onStray(step: Step): void {
    const { servers, processes, traffic } = this.#options.testbed;
    if (traffic.repeatsStartup(step)) return;
    const { writes } = this.#summary;
    const mayFollowRequest =
      [...servers, ...processes.helpers].includes(step.exchange.connection.link.from) && !isOutsideRequests(step);
    for (const write of writesOf(step)) {
      if (mayFollowRequest) writes.addSeen(write);
      else writes.addBackground(write);
    }
  }

  async #prepare(part: Part, progress: AuditProgress, signal: AbortSignal): Promise<void> {
    const { testbed, settings } = this.#options;
    const { client } = this.#plan;
    const { notes } = this.#summary;
    this.#replay = await recordAndReplay(this.#plan, { ...this.#options, signal }, this.#summary);
    const { script, ignoresMemory } = this.#replay;
    this.#script = script;
    this.#summary.writes.addReplay(script);
    const { all, crowded } = candidatesOf(this.#script, settings.faults.length > 0);
    if (crowded.length > 0)
      notes.add(
        `in ${formatList(crowded)}, each request was paired only with the ${maxPartners} kinds of request before it`,
      );
    this.#learned = settings.reduces ? new LearnedRequests(script, all) : undefined;
    const related = all.filter((candidate) => !this.#learned?.isUnrelated(candidate));
    for (const note of reductionNotes(all.length - related.length, this.#learned?.routine.touches ?? []))
      notes.add(client.redactor.text(note));
    for (const candidate of related) this.#enqueue(candidate, part, progress);
    this.#queue = withProbesFirst(script, this.#queue);
    this.#total = this.#queue.length;
    this.#cursor = new Cursor(script, testbed, client, signal);
    this.#cursor.ignoresMemory = ignoresMemory;
  }

  #enqueue(candidate: Candidate, part: Part, progress: AuditProgress): void {
    const { races, coverage, writes } = this.#summary;
    const { requests } = candidate;
    let key = keyOfShapes([
      ...requests.map((at) => this.#script[at]!.shape),
      `${candidate.isChained ? 'chained' : new Set(requests).size}`,
    ]);
    // A request may race with itself from several states.
    while (races.has(key)) key = keyOfShapes([key]);
    const isOwn = isInPart(key, part);
    const race: DerivedRace = { key, routes: this.#routesOf(candidate), state: isOwn ? 'undecided' : 'open' };
    races.set(key, race);
    if (isOwn) return void this.#queue.push({ ...candidate, race, exploredMs: progress.get(key) });
    coverage.leaveToOthers(race.routes);
    // The job that has the race with itself accounts for the request's writes.
    const { route, written } = this.#script[requests[0]!]!;
    if (requests[0] === requests[1]) writes.addRaced(route, written);
  }

  async #explore(candidate: Queued, signal: AbortSignal): Promise<void> {
    const { client, acceptAll } = this.#plan;
    const routes = this.#routesOf(candidate);
    const entry = this.#entryOf(candidate, laterReadsOf(this.#script, candidate));
    const race = client.continuedRace([...new Set(routes)].join(' and '), entry);
    const isAlone = new Set(candidate.requests).size === 1;
    const task: RaceTask = {
      race: {
        ...race,
        acceptsAll: acceptAll,
        setUp: (http) => this.#cursor.replay(candidate, http).then(() => race.setUp(http)),
      },
      enter: () =>
        this.#cursor.moveTo(candidate).then(() => race.setUp(this.#options.testbed.readers.http).catch(missingValue)),
      isSymmetric: isAlone,
      hints: this.#hintsFor(candidate),
      isProbe: candidate.isProbe,
      shortcuts: this.#learned?.shortcutsFor(candidate),
      isConfirmed: (finding) => this.#findings.causeOf(finding, routes)?.finding.title === finding.title,
      knownReads: this.#replay.reads,
      data: this.#cursor.dataOf(candidate),
    };
    let { result, doubt, level, serialSteps } = await this.#decide(task, signal);
    // An earlier race may have ended a session or reached a rate limit.
    if (doubt instanceof NothingToRace && this.#hadSucceeded(candidate, doubt)) {
      this.#cursor.invalidate();
      ({ result, doubt, level, serialSteps } = await this.#decide(
        { ...task, hints: this.#hintsFor(candidate), shortcuts: undefined },
        signal,
      ));
    }
    for (const finding of result.findings) {
      if (finding.isAccepted) addAcceptedTo(candidate.race, finding);
      else candidate.race.isViolated = true;
    }
    if (result.findings.length === 0) this.#durationsMs.push(1000 * result.seconds);
    if (doubt === undefined || doubt instanceof Postponed || level !== 'plain') this.#learned?.add(candidate, level);
    const hasRestarted = result.restarts && level === 'stronger';
    if (hasRestarted && doubt instanceof Unrepeatable && doubt.evidence) this.#incurable.add(doubt.message);
    else if (hasRestarted && task.data === undefined) this.#cursor.ignoresMemory = false;
    if (doubt instanceof Postponed) return this.#insert({ ...candidate, isProbe: false });
    if (doubt instanceof NothingToRace && !isAlone && !(doubt.isError && this.#hadSucceeded(candidate, doubt)))
      return this.#skip(candidate, doubt);
    // Its requests may still be running.
    if (doubt !== undefined && !this.#incurable.has(doubt.message)) this.#cursor.invalidate();
    if (doubt !== undefined && isAlone) this.#queue = postponing(candidate.position, this.#queue);
    for (const [at, steps] of serialSteps.entries())
      this.#summary.writes.addRaced(routes[at]!, steps.flatMap(writesOf));
    this.#summary.addDetails(result, routes);
    const fresh = result.findings.filter((finding) => this.#findings.causeOf(finding, routes) === undefined);
    if (fresh.length > 0) result = await this.#confirm({ ...result, findings: fresh }, candidate, level, signal);
    for (const finding of result.findings)
      this.#summary.coverage.addFinding(
        routes,
        this.#findings.causeOf(finding, routes)!.race + (finding.isAccepted ? ' (accepted)' : ''),
      );
    const why =
      doubt instanceof CutShort
        ? `a race needed more than its share of --time-limit (${this.#options.settings.timeLimitMs / 1000}s)`
        : result.why;
    this.#summary.coverage.addRace(routes, result.verdict === 'undecided' ? why : undefined);
    if (result.verdict !== 'undecided' && !signal.aborted) candidate.race.state = 'decided';
    else if (signal.aborted) candidate.race.isLeft = true;
    candidate.race.findings = result.findings.map((finding) => this.#findings.causeOf(finding, routes)!.finding.title);
    if (result.evidence !== undefined) this.#findings.addUndecided(result, routes, entry);
  }

  #hintsFor(candidate: Candidate): ResetHints {
    const lateMs = Math.max(...candidate.requests.map((at) => this.#script[at]!.lateMs));
    return {
      lateMs: lateMs + this.#options.testbed.silence.graceMs,
      ignoresMemory: this.#cursor.mayKeepProcesses,
      incurable: this.#incurable,
      repeatsSetup: this.#learned?.hasNeeded('setup', candidate) === true,
    };
  }

  /** Whether the failing request succeeded from the same state in the survey. */
  #hadSucceeded({ requests, position }: Candidate, { request = -1 }: NothingToRace): boolean {
    return requests[request] === position && this.#script[position]!.kind === 'ok';
  }

  #skip(candidate: Queued, { isError, request }: NothingToRace): void {
    if (isError) this.#summary.erring.add(this.#routesOf(candidate)[request!]!);
    const fallback = fallbackOf(this.#script, candidate);
    if (fallback === undefined) candidate.race.state = 'skipped';
    else this.#insert({ ...fallback, race: candidate.race, exploredMs: candidate.exploredMs });
  }

  #insert(candidate: Queued): void {
    this.#queue.splice(this.#queue.findLastIndex((other) => inOrder(other, candidate) <= 0) + 1, 0, candidate);
  }

  #confirm(found: RaceVerdict, candidate: Queued, level: ResetLevel, signal: AbortSignal): Promise<RaceVerdict> {
    const orders = found.findings.map(({ order }) => order);
    const needsReads = found.findings.some(({ sections }) => sections.some(({ title }) => title === laterReadsTitle));
    const reads = needsReads ? laterReadsOf(this.#script, candidate) : [];
    const written = this.#startsOf(candidate, reads).map(({ rows, setup = [] }) => ({
      ...(rows && { rows }),
      ...(setup.length > 0 && { setup }),
      ...this.#entryOf(candidate, reads),
      ...(found.restarts && { restart: true }),
    }));
    const entries = written.map((entry) => withoutLateCredentials(entry, this.#plan.client));
    const tests = new Set(candidate.requests.flatMap((at) => this.#script[at]!.test ?? []));
    const names = Array.from(tests, (test) => this.#plan.client.redactor.excerpt(test));
    return this.#findings.confirm(
      { ...found, ...(names.length > 0 && { tests: names }) },
      {
        routes: this.#routesOf(candidate),
        entries,
        signal,
        run: (name, entry) => {
          const isLongest = entry.setup === entries.at(-1)!.setup && entry.rows === entries.at(-1)!.rows;
          const task: RaceTask = {
            race: this.#plan.client.race(name, entry),
            orders,
            isConfirmed: ({ title }) => found.findings.some((one) => one.title === title),
            // A longer setup is better than one that needs a restart for every execution.
            hints: { ...this.#hintsFor(candidate), repeatsSetup: false, isTrial: !isLongest && level === 'plain' },
            shortcuts: this.#learned?.shortcutsFor(candidate),
          };
          return this.#runEntry(task, isLongest, signal);
        },
      },
    );
  }

  /** The ways in which a saved entry can reach the state of the race, shortest first. */
  #startsOf({ position, requests }: Candidate, reads: readonly number[]): Pick<RaceEntry, 'rows' | 'setup'>[] {
    const { sent } = this.#cursor;
    const setups = setupsOf(this.#script, sent, [...requests, ...reads]);
    const { start } = this.#script[position]!;
    if (start === undefined) return setups.map((setup) => ({ setup }));
    const involved = [...sent, ...requests, ...reads].map((at) => this.#script[at]!);
    const choices = rowsFor(involved, start.state, this.#options.testbed, this.#plan.client);
    return choices.map((rows) => ({ rows, setup: setups.at(-1)! }));
  }

  async #runEntry(task: RaceTask, isLastChance: boolean, signal: AbortSignal): Promise<RaceVerdict> {
    const cursor = this.#cursor;
    cursor.leave();
    // A cache could make up for a row that the entry lacks.
    if (cursor.mayKeepProcesses && task.race.rows === undefined) {
      const { result, doubt } = await this.#decide({ ...task, enter: () => cursor.setUp(task.race) }, signal);
      if (doubt !== undefined && !(doubt instanceof NothingToRace || doubt instanceof Unrepeatable))
        cursor.invalidate();
      if (result.findings.length > 0 || !isLastChance) return result;
    }
    if (task.race.rows !== undefined) cursor.invalidate();
    return (await this.#decide({ ...task, hints: { ...task.hints, ignoresMemory: false } }, signal)).result;
  }

  async #decide(task: RaceTask, signal: AbortSignal): Promise<Decision> {
    const { settings, onProgress } = this.#options;
    const progress = progressLine({
      done: this.#total - this.#queue.length - 1,
      total: this.#total,
      findings: this.#findings.all.length,
      durationsMs: this.#durationsMs,
      untilLimitMs: this.#startMs + settings.timeLimitMs - performance.now(),
    });
    const faults = task.race.requests.length === 1 ? settings.faults : [];
    const decision = await decide(task, {
      ...this.#options,
      signal,
      settings: { ...settings, faults },
      ...(task.orders === undefined && { shareMs: raceLimitMs(settings) }),
      onProgress: (text) => onProgress(`${progress}; ${text}`),
    });
    this.#summary.addEffort(decision.result);
    for (const pattern of decision.ignored) this.#summary.ignored.add(pattern);
    return decision;
  }

  #entryOf({ requests, isChained, race }: Queued, reads: readonly number[]): RaceEntry {
    const { ignore, disable = [] } = this.#plan;
    const accept = titlesFor([...this.#plan.accept, ...acceptedIn([race])], race.routes);
    const { environment } = this.#replay;
    const unnamed = (at: number): RequestEntry => {
      const { name: _, ...entry } = this.#script[at]!.entry;
      return entry;
    };
    const first = isChained ? this.#script[requests[0]!]!.entry.name! : 'first';
    const labels = [{ name: first }, { name: 'second', ...(isChained && { after: first }) }];
    return {
      concurrent: requests.map((at, lane) => ({ ...labels[lane], ...unnamed(at) })),
      ...(reads.length > 0 && { reads: reads.map(unnamed) }),
      ...(!this.#options.settings.strict && { lenient: true }),
      ...(this.#replay.blockOutside && { blockOutside: true }),
      ...(Object.keys(environment).length > 0 && { environment }),
      ...(ignore.length > 0 && { ignore }),
      ...(accept.length > 0 && { accept }),
      ...(disable.length > 0 && { disable }),
    };
  }

  #routesOf({ requests }: Candidate): string[] {
    return requests.map((at) => this.#script[at]!.route);
  }
}
