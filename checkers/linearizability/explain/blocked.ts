import { shownOperation } from '../../models/optional-members.ts';
import type { StuckSearch } from '../attempt.ts';
import type { Subproblem } from '../procedure.ts';
import { isOpaque } from '../procedures.ts';
import type { ClassTable } from '../search/class-table.ts';
import { REFUSED } from '../search/transitions.ts';
import type { InSteps } from '../turns.ts';
import { maxPending } from './dead-end.ts';
import { type Decider, prepareSearch } from './decider.ts';
import { capitalised, describe, listed, mention } from './describe.ts';
import { type Explanation, sortedUnion } from './explanation.ts';
import { maxIndeterminateToSearch, withoutLookAhead } from './states.ts';

const maxChanges = 2;
const maxOtherStates = 2;
const maxTextLength = 200;

const shortened = (text: string): string => (text.length > maxTextLength ? `${text.slice(0, maxTextLength)}…` : text);

/** An operation of a linearization, by its number in the window, that changed the state. */
interface Change {
  readonly op: number;
  readonly from: number;
  readonly to: number;
}

/**
 * A short explanation for any model: the first return that no order gets past, the states there, and the last changes
 * in one order. `known` saves a search, but must not have looked ahead. Returns `undefined` if the budget runs out.
 */
export function* explainBlocked(
  subproblem: Subproblem,
  known: StuckSearch | undefined,
  decider: Decider,
): InSteps<Explanation | undefined> {
  const stuck = known ?? (yield* searchAgain(subproblem, decider));
  if (stuck === undefined) return undefined;
  const { search, window, transitions } = stuck;
  const end = search.refutedAt;
  const before = yield* decider.search(
    { subproblem, ...stuck },
    { end, budget: Number.POSITIVE_INFINITY, reductions: withoutLookAhead },
  );
  if (before.end !== 'linearizable') return undefined;

  const blocked = window.events[end]! >>> 1;
  const order = before.search.linearization;
  const changes = changesIn(order, stuck);
  const state = changes.at(-1)?.to ?? transitions.initial;
  const refusal = transitions.why(state, window.classOf[blocked]!);
  if (refusal === undefined || order.includes(blocked)) return undefined;
  const missed = changes.findLast(({ from }) => transitions.step(from, window.classOf[blocked]!) !== REFUSED);
  const last = changes.slice(-maxChanges);
  const others = search.statesAt(end).filter((other) => other !== state);
  const shown = [state, ...others.slice(0, maxOtherStates)];

  const { history, part } = subproblem;
  const inHistory = (op: number): number => part.ops[window.ops[op]!]!;
  const nameOf = (op: number, fallback = mention): string =>
    ownName(stuck.classes, window.classOf[op]!, history.index(inHistory(op))) ?? fallback(history, inHistory(op));
  const show = (number: number): string => shortened(transitions.show(number));
  const operation = inHistory(blocked);
  const claim = `no order explains ${nameOf(blocked, describe)}`;
  const origin = last.length === 0 ? 'the object still has' : `${listed(last.map(({ op }) => nameOf(op)))} led to`;
  const sentences = [
    `${capitalised(claim)}.`,
    `In one order that explains the earlier results, ${origin} the state ${show(state)}, where ${shortened(refusal)}.`,
  ];
  if (missed !== undefined) {
    const timing = history.precedes(inHistory(missed.op), operation) ? ', but that had returned before it began' : '';
    sentences.push(`It would fit before ${nameOf(missed.op)}${timing}.`);
  }
  if (others.length > 0)
    sentences.push(`It fits no other possible state either, such as ${shown.slice(1).map(show).join(' or ')}.`);
  const involved = sortedUnion(
    [...last, ...(missed ? [missed] : [])].map(({ op }) => inHistory(op)),
    [operation],
  );
  const moment = history.completedAt[operation]!;
  const pending = Array.from(window.ops.keys(), inHistory).filter(
    (op) => history.invokedAt[op]! < moment && history.completedAt[op]! >= moment,
  );
  return {
    operation,
    unexplained: operation,
    proof: involved,
    involved,
    pending: sortedUnion(pending.slice(-maxPending), [operation]),
    misreported: [],
    prefix: Array.from(order, inHistory),
    states: shown.map(show),
    attempts: shown.map((one) => ({
      operation,
      state: show(one),
      refusal: transitions.why(one, window.classOf[blocked]!),
    })),
    why: `${claim}: ${others.length > 0 ? 'in one possible order, ' : ''}${shortened(refusal)}`,
    paragraph: sentences.join(' '),
    shrunk: undefined,
  };
}

function* searchAgain(subproblem: Subproblem, decider: Decider): InSteps<StuckSearch | undefined> {
  const prepared = prepareSearch(subproblem, withoutLookAhead);
  if (prepared === undefined) return undefined;
  if (!isOpaque(subproblem.model) && prepared.window.unknown.length > maxIndeterminateToSearch) return undefined;
  const { search, end } = yield* decider.search(prepared, {
    reductions: withoutLookAhead,
    budget: Number.POSITIVE_INFINITY,
  });
  return end === 'stuck' ? { ...prepared, search } : undefined;
}

function changesIn(order: Int32Array, { window, transitions }: StuckSearch): Change[] {
  const changes: Change[] = [];
  for (const op of order) {
    const from = changes.at(-1)?.to ?? transitions.initial;
    const to = transitions.step(from, window.classOf[op]!);
    if (to !== from) changes.push({ op, from, to });
  }
  return changes;
}

function ownName({ model, inputs, seen }: ClassTable, opClass: number, index: number): string | undefined {
  const text = shownOperation(model, inputs[opClass], seen[opClass]);
  return text === undefined ? undefined : `${shortened(text)} (index ${index})`;
}
