import type { Budget } from '../../framework/budget.ts';
import type { Notes } from '../../framework/notes.ts';
import type { AddViolation, CallResponse, CallsHistory, PlanReport } from './calls-history.ts';

/**
 * With n backends in service, each must receive at least one of any `starvationFactor` * n consecutive calls of a
 * balancer.
 */
const starvationFactor = 9;
/** At most one in this many calls may be retried on a second backend. */
const callsPerRetry = 10;

/** Checks that balancers follow their plan, use all of its backends, and retry sparingly. */
export function checkRouting(parsed: CallsHistory, budget: Budget, add: AddViolation, notes: Notes): void {
  const plans = planLookupOf(parsed.plans);
  checkBackendChoices(parsed.responses, plans, add, notes);
  checkStarvation(parsed.responses, plans, budget, add);
  checkRetryAmplification(parsed, budget, add);
}

/** Looks up a route's plan as reported by its balancer, or else by other nodes if they all agree. */
type PlanLookup = (route: Required<CallResponse>['route']) => PlanReport | undefined;

function planLookupOf(reports: readonly PlanReport[]): PlanLookup {
  const own = new Map<string, PlanReport>();
  const agreed = new Map<number, PlanReport | undefined>();
  const backendsOf = (plan: PlanReport | undefined) => JSON.stringify(plan?.backends?.toSorted());
  for (const plan of reports) {
    if (plan.backends === undefined) continue;
    own.set(`${plan.epoch} ${plan.node}`, plan);
    const agrees = !agreed.has(plan.epoch) || backendsOf(agreed.get(plan.epoch)) === backendsOf(plan);
    agreed.set(plan.epoch, agrees ? plan : undefined);
  }
  return ({ node, epoch }) => own.get(`${epoch} ${node}`) ?? agreed.get(epoch);
}

function checkBackendChoices(
  responses: readonly CallResponse[],
  plans: PlanLookup,
  add: AddViolation,
  notes: Notes,
): void {
  for (const { op, call, backend, route } of responses) {
    const plan = route && plans(route);
    if (route !== undefined && plan === undefined)
      notes.add('plan', () => [
        `the backends of plan ${route.epoch} are unknown, so the route of call ${call} was not checked`,
        op,
      ]);
    if (plan?.backends?.includes(backend) !== false) continue;
    const why = `${route!.node} sent call ${call} to ${backend}, which is out of service in its plan ${plan.epoch}`;
    add('out-of-service', why, plan.op, op);
  }
}

type SequencedResponse = Required<CallResponse>;

function checkStarvation(
  responses: readonly CallResponse[],
  plans: PlanLookup,
  budget: Budget,
  add: AddViolation,
): void {
  const sequenced = responses.filter(
    (response): response is SequencedResponse => response.route !== undefined && response.turn !== undefined,
  );
  for (const [node, own] of Map.groupBy(sequenced, ({ route }) => route.node)) {
    for (const run of consecutiveRuns(own)) {
      const plan = plans(run[0]!.route);
      for (const backend of plan?.backends ?? []) {
        const maxGap = starvationFactor * plan!.backends!.length;
        const gap = longestGapFor(run, backend, budget);
        if (gap.length < maxGap) continue;
        const why = `${node} sent ${backend} none of ${gap.length} consecutive calls, although it was in service in plan ${plan!.epoch}`;
        add('starved', why, plan!.op, gap[0]!.op, gap.at(-1)!.op);
      }
    }
  }
}

/**
 * Splits one balancer's calls into consecutive runs under one plan. A call without a response ends a run, since it may
 * have gone to any backend.
 */
function consecutiveRuns(responses: readonly SequencedResponse[]): readonly (readonly SequencedResponse[])[] {
  const runs: SequencedResponse[][] = [];
  for (const response of responses.toSorted((a, b) => a.turn - b.turn)) {
    const last = runs.at(-1)?.at(-1);
    if (last?.turn === response.turn - 1 && last.route.epoch === response.route.epoch) runs.at(-1)!.push(response);
    else runs.push([response]);
  }
  return runs;
}

function longestGapFor(
  run: readonly SequencedResponse[],
  backend: string,
  budget: Budget,
): readonly SequencedResponse[] {
  let longest = { from: 0, to: 0 };
  let from = 0;
  for (let at = 0; at <= run.length; at++) {
    budget.step();
    if (at < run.length && run[at]!.backend !== backend) continue;
    if (at - from > longest.to - longest.from) longest = { from, to: at };
    from = at + 1;
  }
  return run.slice(longest.from, longest.to);
}

/**
 * Counts one attempt per backend that refused a call, however often the message was delivered, and one more if any
 * backend executed it.
 */
function checkRetryAmplification({ count, ambiguous, served }: CallsHistory, budget: Budget, add: AddViolation): void {
  const done = new Set<string>();
  const refusedBy = new Map<string, Set<string>>();
  for (const { node, calls, refused } of served) {
    budget.step();
    for (const call of calls.keys()) done.add(call);
    for (const call of refused) {
      if (ambiguous.has(call)) continue;
      const backends = refusedBy.get(call);
      if (backends === undefined) refusedBy.set(call, new Set([node]));
      else backends.add(node);
    }
  }
  let retries = 0;
  for (const [call, backends] of refusedBy) retries += done.has(call) ? backends.size : backends.size - 1;
  if (retries * callsPerRetry <= count) return;
  const why = `${count} calls were retried on another backend ${retries} times in total`;
  add('amplified', why, served.at(-1)!.op);
}
