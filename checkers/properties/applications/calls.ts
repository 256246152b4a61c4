import type { Checker } from '../../checker.ts';
import type { Budget } from '../../framework/budget.ts';
import type { Notes } from '../../framework/notes.ts';
import { withoutOptions } from '../../framework/options.ts';
import { type PropertySpec, property } from '../../framework/property.ts';
import type { PropertyViolation } from '../../framework/violations.ts';
import { FAILED, type History } from '../../history/history.ts';
import { pass, undecided } from '../../verdict.ts';
import { isReadAfter, lastPossibleWrite } from '../common/final-reads.ts';
import { keyNameOf, nameOf } from '../common/operation-fields.ts';
import {
  type AddViolation,
  type CallsHistory,
  type PlanReport,
  parseCallsHistory,
  type ServedReport,
} from './calls-history.ts';
import { checkRouting } from './calls-routing.ts';
import { reviewOperations } from './unread-input.ts';

const spec: PropertySpec = {
  name: 'calls',
  writes: ['call'],
  reads: ['served', 'get-plan'],
  others: 'ignored',
  keys: 'shared',
  summary: 'call, served, get-plan: no call is executed twice, and no node reverts to an old plan',
  promise: 'a call is executed at most once',
  violations: {
    'cross-talk': {
      kind: 'answer to another call',
      headline: 'A client received the response to another call',
      what: 'responses to other calls',
    },
    lost: { kind: 'lost effect of a call', headline: 'The effect of an executed call was lost', what: 'lost calls' },
    repeated: {
      kind: 'effect counted twice',
      headline: 'A call was executed twice',
      what: 'calls executed more than once',
    },
    'not-failed': {
      kind: 'failed call with an effect',
      headline: 'A call was reported as failed but was executed',
      what: 'failed calls that were executed',
    },
    phantom: {
      kind: 'phantom call',
      headline: 'A call that no client made was executed',
      what: 'calls that no client made',
    },
    'no-backend': {
      kind: 'no backend in service',
      headline: 'A load balancer had no backend in service',
      what: 'plans without a backend',
    },
    'older-plan': {
      kind: 'older plan',
      headline: 'A node reverted to an older plan',
      what: 'reversions to older plans',
    },
    'out-of-service': {
      kind: 'call out of service',
      headline: 'A call was sent to a backend that was out of service',
      what: 'calls to backends out of service',
    },
    starved: {
      kind: 'unused backend',
      headline: 'A load balancer never used an available backend',
      what: 'unused backends',
    },
    amplified: {
      kind: 'too many repetitions',
      headline: 'Load balancers retried too many calls',
      many: 'Load balancers retried too many calls',
      what: 'retries over the limit',
    },
  },
};

const despiteByKind: Readonly<Record<string, Pick<PropertyViolation, 'despite'>>> = {
  'cross-talk': { despite: 'all-writes' },
  lost: { despite: 'earlier-writes' },
  'older-plan': { despite: 'earlier-writes' },
};

/**
 * Checks that calls through load balancers execute at most once and that each response reaches its caller. Balancers must
 * follow their latest plan, use all of its backends, and retry sparingly.
 *
 * `call` has a unique call name as its key. Its response contains the `call` that it belongs to and the `backend` that
 * executed it. `served` returns a `node` and the `calls` that this node has executed so far, as a list of keys with one
 * entry per execution. `get-plan` returns a `node`, the `epoch` of its current plan and, optionally, the `backends` in
 * service.
 *
 * Violations: a response to a different call; an acknowledged or observed call that its backend later omits; a call that
 * executed more than once, despite failing, or without being made; a node whose epoch decreases; a plan with no backend.
 * An acknowledged call that its backend never listed prevents a pass, and so does a backend whose reports all precede
 * the last call.
 *
 * Optional fields enable further checks. If a response has its balancer's `node` and the `epoch` used for routing, the
 * backend must be in service in that plan. If it also has a `turn` (the balancer's sequence number, which starts from a
 * different value after a restart), each of the n backends in service must receive one of any 9n consecutive calls. If
 * `served` lists the `refused` calls, at most one call in ten may have been retried on a second backend.
 *
 * Does not detect: executions that a backend never reports.
 *
 * Runs in time linear in the total size of the responses.
 *
 * @example
 * import { calls, readHistory } from 'faultline/checkers';
 *
 * const read = readHistory(`
 * {"process":0,"type":"invoke","f":"call","key":"c1"}
 * {"process":0,"type":"ok","f":"call","key":"c1","value":{"call":"c1","backend":"a"}}
 * {"process":0,"type":"invoke","f":"served"}
 * {"process":0,"type":"ok","f":"served","value":{"node":"a","calls":["c1"]}}
 * {"process":0,"type":"invoke","f":"served"}
 * {"process":0,"type":"ok","f":"served","value":{"node":"b","calls":["c1"]}}
 * `);
 * const limits = { timeMs: 1000, memoryBytes: 2 ** 30, now: () => performance.now() };
 * if (read.kind === 'history') console.log(calls().check(read.history, limits).verdict.kind); // violation
 */
export const calls = (...none: []): Checker =>
  property(withoutOptions(spec, none), (history, budget, { violations, skipped }) => {
    const notes = reviewOperations(history, spec, skipped);
    const parsed = parseCallsHistory(history, budget, skipped, notes);
    const add: AddViolation = (kind, why, ...operations) =>
      violations.add(kind, operations.at(-1)!, () => ({ why, operations, ...despiteByKind[kind] }));
    const acknowledged = checkResponses(history, parsed, add);
    checkEffects(history, { ...parsed, acknowledged }, budget, add);
    checkRouting(parsed, budget, add, notes);
    for (const planned of Map.groupBy(parsed.plans, ({ node }) => node).values()) checkPlans(history, planned, add);
    noteUnreadBackends(parsed, notes);
    const details = {
      calls: parsed.calls.size,
      acknowledged: acknowledged.size,
      ...notes.details(),
      ...violations.details(history),
    };
    if (violations.any) return { verdict: violations.verdict(history), details };
    if (acknowledged.size === 0) return { verdict: undecided('no call was acknowledged'), details };
    if (parsed.served.length === 0)
      return { verdict: undecided('no backend reported which calls it executed'), details };
    const unlisted = unlistedCall(parsed.served, acknowledged, budget) ?? outdatedReport(parsed, history);
    return { verdict: unlisted === undefined ? pass : undecided(unlisted), details };
  });

/** Any backend may have executed the last call, also one that did not respond to it. */
function outdatedReport({ calls, served }: CallsHistory, history: History): string | undefined {
  const last = lastPossibleWrite(history, calls.values())!;
  for (const [node, reports] of Map.groupBy(served, (report) => report.node))
    if (!reports.some(({ op }) => isReadAfter(history, last, op)))
      return `the calls served by ${node} were not read after call ${keyNameOf(history, last)}`;
  return undefined;
}

function noteUnreadBackends({ plans, served }: CallsHistory, notes: Notes): void {
  const seen = new Set(served.map(({ node }) => node));
  for (const { op, backends = [] } of plans) {
    for (const backend of backends) {
      if (!seen.has(backend)) notes.add('backend', () => [`the calls served by ${backend} were never read`, op]);
      seen.add(backend);
    }
  }
}

function unlistedCall(
  served: readonly ServedReport[],
  acknowledged: ReadonlyMap<string, Acknowledged>,
  budget: Budget,
): string | undefined {
  const unlisted = new Map(acknowledged);
  for (const { node, calls } of served) {
    for (const call of calls.keys()) {
      budget.step();
      if (unlisted.get(call)?.backend === node) unlisted.delete(call);
    }
  }
  const [first] = unlisted;
  return first && `the calls served by ${first[1].backend} were not read after call ${first[0]}`;
}

interface Acknowledged {
  readonly op: number;
  readonly backend: string;
}

/** Returns the calls that received their own response. */
function checkResponses(
  history: History,
  { responses }: CallsHistory,
  add: AddViolation,
): ReadonlyMap<string, Acknowledged> {
  const acknowledged = new Map<string, Acknowledged>();
  for (const { op, call, backend } of responses) {
    const name = nameOf(history.keys.get(history.key[op]!));
    if (call === name) acknowledged.set(name, { op, backend });
    else add('cross-talk', `call ${name} got the response to call ${call}`, op);
  }
  return acknowledged;
}

type Effects = CallsHistory & { readonly acknowledged: ReadonlyMap<string, Acknowledged> };

function checkEffects(history: History, effects: Effects, budget: Budget, add: AddViolation): void {
  const { calls, ambiguous, served, acknowledged } = effects;
  for (const [node, lists] of Map.groupBy(served, ({ node }) => node)) {
    checkDurability(
      history,
      lists,
      [...acknowledged].filter(([, { backend }]) => backend === node),
      budget,
      add,
    );
  }
  for (const [call, executions] of executionsIn(history, { served, acknowledged }, budget)) {
    if (ambiguous.has(call)) continue;
    const op = calls.get(call);
    const { first, times, initial, last } = executions;
    if (op === undefined) add('phantom', `call ${call} was executed, but no client made it`, first);
    else if (history.precedes(first, op)) add('phantom', `call ${call} was executed before it was made`, op, first);
    else if (times > 1) add('repeated', `call ${call} was executed ${times} times`, op, initial, last);
    else if (history.outcome[op] === FAILED) add('not-failed', `call ${call} failed, but was executed`, op, first);
  }
}

/** Checks that a backend never forgets a call that it executed. `lists` and `acknowledged` belong to that backend. */
function checkDurability(
  history: History,
  lists: readonly ServedReport[],
  acknowledged: readonly (readonly [string, Acknowledged])[],
  budget: Budget,
  add: AddViolation,
): void {
  /** For each call, the earliest operation that showed its execution. */
  const known = new Map(acknowledged.map(([call, { op }]) => [call, op]));
  const completed = (op: number): number => history.completedAt[op]!;
  for (const { op, calls } of lists) {
    for (const call of calls.keys()) {
      budget.step();
      const earlier = known.get(call);
      if (earlier === undefined || completed(op) < completed(earlier)) known.set(call, op);
    }
  }
  const lost = new Set<string>();
  for (const { op, node, calls } of lists) {
    for (const [call, since] of known) {
      budget.step();
      if (calls.has(call) || lost.has(call) || !history.precedes(since, op)) continue;
      lost.add(call);
      add('lost', `${node} executed call ${call}, but later did not list it`, since, op);
    }
  }
}

interface Executions {
  /** The execution count across all nodes. */
  times: number;
  /** The earliest-completing operation that shows an execution. */
  first: number;
  /** The first and last operations that increased `times`. */
  readonly initial: number;
  last: number;
}

function executionsIn(
  history: History,
  { served, acknowledged }: Pick<Effects, 'served' | 'acknowledged'>,
  budget: Budget,
): ReadonlyMap<string, Executions> {
  const all = new Map<string, Executions & { readonly on: Map<string, number> }>();
  const note = (call: string, node: string, times: number, op: number): void => {
    budget.step();
    const known = all.get(call);
    if (known === undefined) {
      all.set(call, { times, first: op, initial: op, last: op, on: new Map([[node, times]]) });
      return;
    }
    if (history.completedAt[op]! < history.completedAt[known.first]!) known.first = op;
    const more = times - (known.on.get(node) ?? 0);
    if (more <= 0) return;
    known.on.set(node, times);
    known.times += more;
    known.last = op;
  };
  for (const { op, node, calls } of served) for (const [call, times] of calls) note(call, node, times, op);
  for (const [call, { op, backend }] of acknowledged) note(call, backend, 1, op);
  return all;
}

/** Checks that one node's plan epoch never decreases in real-time order. */
function checkPlans(history: History, planned: readonly PlanReport[], add: AddViolation): void {
  const byCompletion = planned.toSorted((a, b) => history.completedAt[a.op]! - history.completedAt[b.op]!);
  let next = 0;
  let newest: PlanReport | undefined;
  for (const plan of planned) {
    if (plan.backends?.length === 0)
      add('no-backend', `plan ${plan.epoch} of ${plan.node} had no backend in service`, plan.op);
    for (; history.precedes(byCompletion[next]!.op, plan.op); next++) {
      if (newest === undefined || byCompletion[next]!.epoch > newest.epoch) newest = byCompletion[next]!;
    }
    if (newest !== undefined && plan.epoch < newest.epoch) {
      const why = `${plan.node} went back from plan ${newest.epoch} to plan ${plan.epoch}`;
      add('older-plan', why, newest.op, plan.op);
    }
  }
}
