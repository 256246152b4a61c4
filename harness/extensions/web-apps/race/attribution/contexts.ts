/**
 * Decides from the hooks' reports which request or job has sent a statement, and whether its work has ended. Where no
 * hook reports, the callers fall back to silence.
 */
import { randomUUID } from 'node:crypto';
import type { Exchange, Statement } from '../../databases/statements/exchange.ts';
import type { CallOrigin } from './calls.ts';
import { HookLog, type HookReport } from './hook-log.ts';
import { type Activity, isOwnActivity, WorkContext } from './work-context.ts';

/** The hooks remove it before the application sees the request. */
export const contextHeader = 'x-faultline-context';

/**
 * What an activity has led to. Many timers are timeouts that nothing cancels, so each is awaited only until it is known
 * to be `harmless`. One that is `endless` outlasted the limit.
 */
type Effect = 'statements' | 'harmless' | 'endless';

/** A shorter activity is always awaited. */
const maxCheapWaitMs = 100;
/** An event loop measures a timer from the start of its turn, so it can fire a little before its due time. */
const timerSlackMs = 20;

const isDue = ({ dueMs = 0 }: Activity): boolean => dueMs <= Date.now() + timerSlackMs;

interface MissedWork {
  readonly why: string;
  readonly isNowAwaited: boolean;
}

export class Contexts {
  /** By node. */
  readonly logs = new Map<string, HookLog>();
  /** Receives each statement of a hooked node, with its origin if that was logged. */
  onStatement: ((node: string, statement: Statement, origin: CallOrigin | undefined) => void) | undefined;
  /** How long after a response, or after a job has returned, its activities are awaited. */
  readonly limitMs: number;
  readonly #all = new Map<string, WorkContext>();
  /** The harness's requests and the jobs that have begun since the last `end`. */
  readonly #current = new Set<WorkContext>();
  readonly #skipped = new Set<WorkContext>();
  readonly #effects = new Map<string, Effect>();
  #missed: MissedWork | undefined;

  constructor(limitMs: number) {
    this.limitMs = limitMs;
  }

  /** Creates the log for the hooks of a node, or of a test command. */
  addLog(node: string, path: string): HookLog {
    const log = new HookLog(path, (report) => this.#onReport(report, node));
    this.logs.set(node, log);
    return log;
  }

  /** Whether any hook has loaded. */
  get areReported(): boolean {
    return [...this.logs.values()].some(({ isUsed }) => isUsed);
  }

  read(): void {
    for (const log of this.logs.values()) log.read();
  }

  /** For a request that is about to be sent. */
  begin(): WorkContext {
    const context = this.named(randomUUID());
    this.#current.add(context);
    return context;
  }

  named(id: string): WorkContext {
    const known = this.#all.get(id);
    if (known !== undefined) return known;
    const context = new WorkContext(id);
    this.#all.set(id, context);
    return context;
  }

  onResponse(context: WorkContext): void {
    context.deadlineMs = Date.now() + this.limitMs;
  }

  /** The oldest attempt of the job that has not been returned yet. */
  claimJob(id: string): WorkContext | undefined {
    const context = [...this.#current].find(({ job }) => job === id);
    if (context !== undefined) context.job = undefined;
    return context;
  }

  /** `none` if the hook saw the call outside any context, and undefined if no hook saw it. */
  senderOf({ connection, statements }: Exchange): WorkContext | 'none' | undefined {
    const { from } = connection.link;
    const log = this.logs.get(from);
    if (log === undefined || connection.protocol === 'http') return undefined;
    log.read();
    const ids = new Set<string | null | undefined>();
    for (const statement of statements) {
      const call = log.take(statement);
      this.onStatement?.(from, statement, call?.origin);
      if (call !== undefined) ids.add(call.context);
    }
    const [id] = ids;
    if (ids.size !== 1 || id === null) return undefined;
    return id === undefined ? 'none' : this.named(id);
  }

  /** Whether it is a request that the harness has just sent, or a job. A timer's call of its own server is neither. */
  isCurrent(sender: WorkContext | 'none' | undefined): sender is WorkContext {
    return typeof sender === 'object' && this.#current.has(sender) && !sender.isOverdue;
  }

  /** Whether it has started something that may lead to further statements. As of the last `read`. */
  isOpen(context: WorkContext): boolean {
    return [...context.open.values()].some((activity) => this.#isAwaited(activity, context));
  }

  /** Until its last awaited timer fires. */
  untilDueMs(context: WorkContext): number {
    const awaited = [...context.open.values()].filter((activity) => this.#isAwaited(activity, context));
    return Math.max(0, ...awaited.map(({ dueMs = 0 }) => dueMs - Date.now()));
  }

  /** Whether something is still running that was not awaited because it seemed harmless. */
  get hasSkippedWork(): boolean {
    this.read();
    for (const context of this.#skipped) if (!this.#skips(context)) this.#skipped.delete(context);
    return this.#skipped.size > 0;
  }

  /** Whether any current context is open. */
  get hasOpenWork(): boolean {
    this.read();
    return [...this.#current].some((context) => this.isOpen(context));
  }

  /** The caller has stopped waiting for the current contexts. */
  end(): void {
    this.read();
    for (const context of this.#current) {
      if (this.#skips(context)) this.#skipped.add(context);
      for (const [what, ms] of context.finished)
        if (ms > maxCheapWaitMs && !this.#effects.has(what)) this.#effects.set(what, 'harmless');
      for (const activity of context.isOverdue ? context.open.values() : [])
        if (!isOwnActivity(activity)) this.#effects.set(activity.what, 'endless');
    }
    this.#current.clear();
    for (const log of this.logs.values()) log.forgetCalls();
  }

  onWrite(context: WorkContext): void {
    if (context.isClosed)
      this.#missed ??= { why: 'a request or job wrote after its hook had reported its end', isNowAwaited: false };
    context.isClosed = false;
  }

  /** Why earlier executions may have ended too early. Each reason is returned once. */
  takeMissedWork(): MissedWork | undefined {
    const missed = this.#missed;
    this.#missed = undefined;
    return missed;
  }

  onDown(node: string): void {
    this.read();
    for (const { open } of [...this.#current, ...this.#skipped])
      for (const [token, activity] of open) if (activity.node === node) open.delete(token);
  }

  #skips({ open, isOverdue }: WorkContext): boolean {
    return !isOverdue && [...open.values()].some(({ what }) => this.#effects.get(what) === 'harmless');
  }

  #isAwaited(activity: Activity, { deadlineMs, isOverdue }: WorkContext): boolean {
    if (deadlineMs === undefined) return activity.what === 'job';
    if (isOverdue || (activity.dueMs ?? 0) > deadlineMs) return false;
    return (this.#effects.get(activity.what) ?? 'statements') === 'statements';
  }

  #onReport(report: HookReport, node: string): void {
    if ('hook' in report || typeof report.context !== 'string') return;
    const context = this.named(report.context);
    if ('open' in report) {
      context.isHooked = true;
      context.job ??= report.job;
      if (report.job !== undefined) this.#current.add(context);
      context.open.set(report.open, { what: report.what, dueMs: report.dueMs, node, sinceMs: Date.now() });
    } else if ('close' in report) this.#onClose(context, report.close);
    else this.#onCall(context);
  }

  #onClose(context: WorkContext, token: string): void {
    const activity = context.open.get(token);
    if (activity === undefined) return;
    context.open.delete(token);
    if (activity.what === 'job') this.onResponse(context);
    // A timer that was cancelled shows nothing about what it would have done.
    else if (!isOwnActivity(activity) && isDue(activity))
      context.finished.set(activity.what, Date.now() - activity.sinceMs);
  }

  /** The statement may come from a timer that has fired, or from a thread, task or timer that is running. */
  #onCall(context: WorkContext): void {
    const running = [...context.open.values()].filter((one) => isDue(one) && !isOwnActivity(one));
    for (const what of [...context.finished.keys(), ...running.map((one) => one.what)]) {
      const effect = this.#effects.get(what);
      if (effect === 'endless') continue;
      if (effect === 'harmless' && context.deadlineMs !== undefined)
        this.#missed ??= { why: `a statement followed the ${what}, which had not been awaited`, isNowAwaited: true };
      this.#effects.set(what, 'statements');
    }
    context.finished.clear();
  }
}
