/** Takes new keys through their whole life, and contests every condition on the way. */
import type { Value } from '../../checkers/history/operation.ts';
import { movesOf, type Round } from './generator/contests.ts';
import type { ClientOperation, Completed } from './generator/generator.ts';

/** What the system supports besides `read` and `write`. */
export interface RegisterFeatures {
  readonly cas: boolean;
  readonly delete: boolean;
  readonly compareAndDelete: boolean;
  /** A deleted key may be created again. */
  readonly recreate: boolean;
}

/** A condition names the key's latest value, an `outdated` one, or an `unwritten` one that it never had. */
type Action =
  | 'read'
  | 'write'
  | 'create'
  | 'swap'
  | 'swap outdated'
  | 'swap unwritten'
  | 'delete'
  | 'delete current'
  | 'delete outdated';

/** Each element is a round. */
type Plan = readonly (readonly Action[])[];

const createRace: readonly Action[] = ['create', 'create', 'create'];
const swapRace: readonly Action[] = ['swap', 'swap', 'swap'];

/** Keys start in several ways, so that a system that cannot answer one of them still reaches the later rounds. */
const beginnings: readonly Plan[] = [
  [createRace],
  [['write']],
  [createRace],
  [['swap unwritten'], ['create', 'write']],
];

/** Some keys are created and deleted without a pause, because a server may finish either after it has responded. */
const isChurned = (number: number, features: RegisterFeatures): boolean =>
  number % 7 === 2 && features.recreate && (features.delete || features.compareAndDelete);

function churn(number: number, features: RegisterFeatures): Plan {
  const create = features.cas ? 'create' : 'write';
  const remove = features.delete ? 'delete' : 'delete current';
  const cycle: Plan = [[create], ['read'], [remove], ['read']];
  // Half of the keys exist in the end.
  return [...cycle, ...cycle, ...cycle, ...(number % 2 === 0 ? cycle.slice(0, 2) : [])];
}

/** The periods of the choices are coprime, so all combinations occur. */
function planOf(number: number, features: RegisterFeatures): Plan {
  const swaps: Plan = [['read'], swapRace, ['swap outdated'], ['create'], ['read'], ['swap', 'write'], ['read']];
  const start: Plan = features.cas ? [...beginnings[number % beginnings.length]!, ...swaps] : [['write'], ['read']];
  if (isChurned(number, features)) return churn(number, features);
  const isConditional = features.compareAndDelete && (!features.delete || number % 5 < 3);
  if (!isConditional && !features.delete) return start;
  const deletion: Plan = isConditional
    ? [['delete outdated'], ['delete current', 'swap'], ['read'], ['delete current']]
    : [['swap', 'delete']];
  const isRecreated = features.recreate && number % 3 < 2;
  const recreation: Plan = [features.cas ? createRace : ['write'], ['swap outdated'], ['read']];
  const rest: Plan = [...deletion, ['swap'], ['read'], ...(isRecreated ? recreation : [])];
  const supported = rest.map((round) => round.filter((action) => features.cas || !action.startsWith('swap')));
  return [...start, ...supported.filter((round) => round.length > 0)];
}

interface KeyState {
  readonly key: string;
  /** The first and the latest value that the key is known to have had. A delete does not change them. */
  readonly first?: Value;
  readonly latest?: Value;
  /** Values are numbered from 1. */
  readonly written: number;
}

/** Not 0, which some servers take for a missing key. */
const unwritten = 999;

function operationOf(
  action: Action,
  { key, first = unwritten, latest = unwritten }: KeyState,
  value: number,
): ClientOperation {
  switch (action) {
    case 'read':
    case 'delete':
      return { f: action, key };
    case 'write':
      return { f: 'write', key, value };
    case 'create':
      return { f: 'cas', key, value: [null, value] };
    case 'swap':
      return { f: 'cas', key, value: [latest, value] };
    case 'swap outdated':
      return { f: 'cas', key, value: [first, value] };
    case 'swap unwritten':
      return { f: 'cas', key, value: [unwritten, value] };
    case 'delete current':
      return { f: 'compare-and-delete', key, value: latest };
    case 'delete outdated':
      return { f: 'compare-and-delete', key, value: first };
    default:
      return action satisfies never;
  }
}

const concurrentKeys = 3;

export function registerContests(prefix: string, features: RegisterFeatures): Round[] {
  const begin = (number: number): Round =>
    roundOf(number, planOf(number, features), { key: `${prefix}${number}`, written: 0 });

  function roundOf(number: number, [actions, ...later]: Plan, state: KeyState): Round {
    if (actions === undefined) return begin(number + concurrentKeys);
    return {
      moves: movesOf(actions.map((action, at) => operationOf(action, state, state.written + at + 1))),
      isUrgent: isChurned(number, features),
      next(completed) {
        // An indeterminate operation may take effect at any later time, and so excuse whatever follows.
        if (completed.some(({ type }) => type === 'info')) return begin(number + concurrentKeys);
        const latest = completed.map(valueAfter).findLast((value) => value !== undefined && value !== null);
        const learned = latest === undefined ? state : { first: latest, ...state, latest };
        return roundOf(number, later, { ...learned, written: state.written + actions.length });
      },
    };
  }

  return Array.from({ length: concurrentKeys }, (_, number) => begin(number));
}

/** The value that an operation saw or wrote, if any. */
export function valueAfter({ operation, type, value, result }: Completed): Value | undefined {
  if (type !== 'ok') return undefined;
  if (operation.f === 'read') return value ?? null;
  if (operation.f === 'write') return operation.value;
  return operation.f === 'cas' && result === true ? (operation.value as readonly Value[])[1] : undefined;
}
