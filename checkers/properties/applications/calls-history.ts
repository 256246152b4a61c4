import type { Budget } from '../../framework/budget.ts';
import type { Notes } from '../../framework/notes.ts';
import type { Skipped } from '../../framework/skipped.ts';
import { type History, OK } from '../../history/history.ts';
import type { Value } from '../../history/operation.ts';
import { isList } from '../../history/tables/values.ts';
import { checkFieldNames } from '../common/field-names.ts';
import { keyNameOf, malformed, nameOf, outputOf } from '../common/operation-fields.ts';
import { responseField } from '../locks/lock-operations.ts';

/** One backend's report of the calls that it executed. */
export interface ServedReport {
  readonly op: number;
  readonly node: string;
  /** Execution count per call. */
  readonly calls: ReadonlyMap<string, number>;
  readonly refused: readonly string[];
}

/** The routing plan that one node was using. */
export interface PlanReport {
  readonly op: number;
  readonly node: string;
  readonly epoch: number;
  /** The backends in service, if reported. */
  readonly backends?: readonly string[];
}

export interface CallResponse {
  readonly op: number;
  /** The call that was executed. */
  readonly call: string;
  readonly backend: string;
  /** The balancer, and the plan by which it chose the backend. */
  readonly route?: { readonly node: string; readonly epoch: number };
  /** The per-balancer sequence number of the call. */
  readonly turn?: number;
}

export interface CallsHistory {
  /** The operation of each call. */
  readonly calls: ReadonlyMap<string, number>;
  /** Names shared by several calls. Their effects are not checked. */
  readonly ambiguous: ReadonlySet<string>;
  /** Total number of calls. */
  readonly count: number;
  readonly responses: readonly CallResponse[];
  readonly served: readonly ServedReport[];
  /** In invocation order. Includes the plans reported in call responses. */
  readonly plans: readonly PlanReport[];
}

/** Records a violation. The last operation is the one that exposes it. */
export type AddViolation = (kind: string, why: string, ...operations: readonly number[]) => void;

export function parseCallsHistory(history: History, budget: Budget, skipped: Skipped, notes: Notes): CallsHistory {
  const [call, served, plan] = ['call', 'served', 'get-plan'].map((f) => history.names.find(f));
  const context = { history, skipped, notes };
  const found = {
    calls: new Map<string, number>(),
    ambiguous: new Set<string>(),
    count: 0,
    responses: [] as CallResponse[],
    served: [] as ServedReport[],
    plans: [] as PlanReport[],
  };
  const recordCall = (op: number): void => {
    found.count++;
    const name = skipped.operation(op, () => keyNameOf(history, op));
    if (name === undefined) return;
    // The call has a name, so neither a repeated key nor a malformed response affects other calls.
    skipped.key(() => {
      if (found.calls.has(name)) {
        found.ambiguous.add(name);
        throw malformed(history, op, 'a unique key', name);
      }
      found.calls.set(name, op);
      if (history.outcome[op] !== OK) return;
      const response = parseResponse(context, op);
      found.responses.push(response);
      if (response.route !== undefined) found.plans.push({ op, ...response.route });
    });
  };
  for (let op = 0; op < history.length; op++) {
    budget.step();
    const f = history.f[op];
    if (f === call) recordCall(op);
    if (history.outcome[op] !== OK) continue;
    if (f === served) skipped.operation(op, () => found.served.push(parseServed(context, op, budget)));
    if (f === plan) skipped.operation(op, () => found.plans.push(parsePlan(context, op)));
  }
  return found;
}

interface ParseContext {
  readonly history: History;
  readonly skipped: Skipped;
  readonly notes: Notes;
}

/** For each optional field, its type and the rule that needs it. */
const optionalFields = {
  refused: { expected: 'a list', isValid: isList, rule: 'retries were' },
  backends: { expected: 'a list', isValid: isList, rule: 'the backends in service were' },
  node: { expected: 'text', isValid: (value: Value) => typeof value === 'string', rule: 'its route was' },
  epoch: { expected: 'an integer', isValid: Number.isSafeInteger, rule: 'its route was' },
  turn: { expected: 'an integer', isValid: Number.isSafeInteger, rule: 'unused backends were' },
};

/** An ill-typed field prevents a pass. The rest of the response is still checked. */
function optionalField({ history, skipped, notes }: ParseContext, op: number, name: keyof typeof optionalFields) {
  const { expected, isValid, rule } = optionalFields[name];
  const value = responseField(history, op, name) ?? null;
  if (value !== null && isValid(value)) return value;
  if (value !== null) skipped.partly(malformed(history, op, `${expected} as "${name}"`, value).message);
  else notes.add(rule, () => [`${history.names.get(history.f[op]!)} has no "${name}", so ${rule} not checked`, op]);
  return undefined;
}

function checkNames({ history, skipped, notes }: ParseContext, op: number, known: readonly string[]): void {
  skipped.key(() => checkFieldNames(history, op, outputOf(history, op), known, notes));
}

function parseServed(context: ParseContext, op: number, budget: Budget): ServedReport {
  const { history } = context;
  const node = responseField(history, op, 'node');
  const listed = responseField(history, op, 'calls');
  if (typeof node !== 'string' || !isList(listed))
    throw malformed(history, op, 'a "node" and a list of "calls"', outputOf(history, op));
  const calls = new Map<string, number>();
  for (const call of listed) {
    budget.step();
    const name = nameOf(call);
    calls.set(name, (calls.get(name) ?? 0) + 1);
  }
  checkNames(context, op, ['calls', 'node', 'refused']);
  const refused = optionalField(context, op, 'refused');
  return { op, node, calls, refused: isList(refused) ? refused.map(nameOf) : [] };
}

function parsePlan(context: ParseContext, op: number): PlanReport {
  const { history } = context;
  const node = responseField(history, op, 'node');
  const epoch = responseField(history, op, 'epoch');
  if (typeof node !== 'string' || !Number.isSafeInteger(epoch))
    throw malformed(history, op, 'a "node" and an integer "epoch"', outputOf(history, op));
  // `backends` already excludes the `drained` ones.
  checkNames(context, op, ['epoch', 'node', 'backends', 'drained']);
  const backends = optionalField(context, op, 'backends');
  return { op, node, epoch: epoch as number, ...(isList(backends) && { backends: backends.map(nameOf) }) };
}

function parseResponse(context: ParseContext, op: number): CallResponse {
  const { history } = context;
  const call = responseField(history, op, 'call');
  const backend = responseField(history, op, 'backend');
  if (call === undefined || typeof backend !== 'string')
    throw malformed(history, op, 'a "call" and a "backend"', outputOf(history, op));
  checkNames(context, op, ['call', 'backend', 'node', 'epoch', 'turn']);
  const [node, epoch, turn] = (['node', 'epoch', 'turn'] as const).map((name) => optionalField(context, op, name));
  const isRouted = typeof node === 'string' && typeof epoch === 'number';
  return {
    op,
    call: nameOf(call as Value),
    backend,
    ...(isRouted && { route: { node, epoch } }),
    ...(typeof turn === 'number' && { turn }),
  };
}
