import type { Checker } from '../../checker.ts';
import type { Budget } from '../../framework/budget.ts';
import type { Notes } from '../../framework/notes.ts';
import { withoutOptions } from '../../framework/options.ts';
import { type Evidence, type PropertySpec, property } from '../../framework/property.ts';
import type { Violations } from '../../framework/violations.ts';
import { ABSENT, type History, OK } from '../../history/history.ts';
import type { Value } from '../../history/operation.ts';
import { canonical, isList } from '../../history/tables/values.ts';
import { pass, undecided } from '../../verdict.ts';
import { checkFieldNames } from '../common/field-names.ts';
import { malformed, outputOf } from '../common/operation-fields.ts';
import { reviewOperations } from './unread-input.ts';

const spec: PropertySpec = {
  name: 'placement',
  writes: [],
  reads: ['lookup'],
  others: 'ignored',
  keys: 'shared',
  summary: 'lookup of a key: one placement per epoch, distinct nodes, balance, and no unnecessary moves',
  promise: 'keys are placed consistently',
  violations: {
    'no-owner': {
      kind: 'key without an owner',
      headline: 'A key had no owner',
      what: 'lookups of keys without an owner',
    },
    disagreement: {
      kind: 'two places for a key',
      headline: 'A key had two placements in one epoch[ at {node}]',
      what: 'lookups that contradict earlier ones',
    },
    'shared-node': {
      kind: 'replicas on one node',
      headline: 'Replicas of a key shared a node',
      what: 'keys whose replicas share a node',
    },
    'needless-move': {
      kind: 'needless move',
      headline: 'A key moved between members that had not changed',
      what: 'keys that moved unnecessarily',
    },
    imbalance: {
      kind: 'imbalance',
      headline: 'A member had far more keys than its share',
      what: 'members with too many keys',
    },
  },
};

/** Small counts have a longer tail than a normal distribution. Bernstein's inequality adds 16/3 at four deviations. */
const SMALL_SAMPLE_ALLOWANCE = 16 / 3;

/** The value of an ok `lookup`: a key's placement and the membership that it was computed from. */
interface Placement {
  /** Incremented on every membership change. */
  readonly epoch: number;
  readonly owner: string | null;
  /** The nodes that hold the replicas. */
  readonly nodes: readonly string[];
  readonly weights: Readonly<Record<string, number>>;
  /** Ring tokens per unit of weight; absent if the system does not guarantee balance. */
  readonly tokens?: number;
}

const placementFields = ['epoch', 'owner', 'nodes', 'weights', 'tokens'];

/** For each key, its first lookup in one epoch. */
type Epoch = Map<number, number>;

/**
 * Checks that keys are placed as consistent hashing guarantees.
 *
 * The value of every ok `lookup` has the membership `epoch`, the members' `weights`, the `owner` of the key, the `nodes` of
 * its replicas and, for the balance check, the number of `tokens` per unit of weight.
 *
 * Detects exactly: two placements of one key in one epoch; a key without an owner; two replicas on one node; a key that
 * moved between consecutive epochs although its old owner lost no weight and its new owner gained none. Also detects a
 * member that exceeds its share of keys by more than four standard deviations (of random tokens and keys) plus five keys.
 *
 * Does not detect: keys that were never looked up, or moves of keys that were not looked up in both epochs.
 *
 * Runs in linear time.
 *
 * @example
 * import { placement, readHistory } from 'faultline/checkers';
 *
 * const read = readHistory(`
 * {"process":0,"type":"invoke","f":"lookup","key":"k"}
 * {"process":0,"type":"ok","f":"lookup","key":"k","value":{"epoch":1,"weights":{"a":1,"b":1},"owner":"a","nodes":["n1","n1"]}}
 * `);
 * const limits = { timeMs: 1000, memoryBytes: 2 ** 30, now: () => performance.now() };
 * if (read.kind === 'history') console.log(placement().check(read.history, limits).verdict.kind); // violation
 */
export const placement = (...none: []): Checker =>
  property(withoutOptions(spec, none), (history, budget, evidence) => {
    const { violations, skipped } = evidence;
    const notes = reviewOperations(history, spec, skipped);
    const { epochs, unplaced } = readEpochs(history, budget, evidence, notes);
    const firstEpoch = [...epochs.keys()].reduce((a, b) => Math.min(a, b), Infinity);
    const firstOf = (epoch: Epoch): number => epoch.values().next().value!;
    if (epochs.size === 1)
      notes.add('moves', () => [
        'all lookups are of one epoch, so moves were not checked',
        firstOf(epochs.get(firstEpoch)!),
      ]);
    for (const [number, epoch] of epochs) {
      const before = epochs.get(number - 1);
      if (before !== undefined) checkMoves(before, epoch, history, violations);
      if (number !== firstEpoch && ![...epoch.keys()].some((key) => before?.has(key)))
        notes.add('moves', () => [
          `no key of epoch ${number} was looked up in the previous one, so moves were not checked`,
          firstOf(epoch),
        ]);
      const unknown = [...unplaced].filter((key) => !epoch.has(key)).length;
      for (const lookups of byMembership(epoch, history)) checkBalance(lookups, unknown, history, violations);
    }
    const details = { epochs: epochs.size, ...notes.details(), ...violations.details(history) };
    if (violations.any) return { verdict: violations.verdict(history), details };
    return { verdict: epochs.size === 0 ? undecided('no key was looked up') : pass, details };
  });

/** `unplaced`: keys with a lookup that was skipped, or with none that succeeded. */
function readEpochs(history: History, budget: Budget, { violations, skipped }: Evidence, notes: Notes) {
  const lookup = history.names.find('lookup');
  const epochs = new Map<number, Epoch>();
  const unplaced = new Set<number>();
  const unsuccessful = new Set<number>();
  const succeeded = new Set<number>();
  for (let op = 0; op < history.length; op++) {
    budget.step();
    if (history.f[op] !== lookup) continue;
    const key = history.key[op]!;
    (history.outcome[op] === OK ? succeeded : unsuccessful).add(key);
    if (history.outcome[op] !== OK) continue;
    const placed = skipped.operation(op, () => {
      // Lookups without keys are all of one key.
      if (key === ABSENT && history.keys.size > 0) throw malformed(history, op, 'a key', undefined);
      checkFieldNames(history, op, outputOf(history, op), placementFields, notes);
      return parsePlacement(op, history);
    });
    if (placed === undefined) {
      unplaced.add(key);
      continue;
    }
    const epoch: Epoch = epochs.get(placed.epoch) ?? new Map();
    epochs.set(placed.epoch, epoch);
    const first = epoch.get(key);
    if (first === undefined) {
      epoch.set(key, op);
      checkPlacement(op, placed, history, violations);
      const { owner, nodes, weights, tokens } = placed;
      if (owner !== null && !Object.hasOwn(weights, owner))
        skipped.partly(malformed(history, op, 'a member with "weights" as the "owner"', owner).message);
      if (canonical(weights) !== canonical(parsePlacement(epoch.values().next().value!, history).weights))
        notes.add('weights', () => [`lookups report different "weights" in epoch ${placed.epoch}`, op]);
      if (nodes.length === 0) notes.add('nodes', () => ['lookup lists no "nodes", so replicas were not checked', op]);
      if (tokens === undefined) notes.add('tokens', () => ['lookup has no "tokens", so balance was not checked', op]);
    } else if (
      history.output[first] !== history.output[op] &&
      textOf(placed) !== textOf(parsePlacement(first, history))
    ) {
      const why = () => `${nameOf(op, history)} had two placements in epoch ${placed.epoch}`;
      violations.add('disagreement', op, () => ({ why: why(), operations: [first, op], despite: 'earlier-writes' }));
    }
  }
  for (const key of unsuccessful) if (!succeeded.has(key)) unplaced.add(key);
  return { epochs, unplaced };
}

/** Other fields, such as the node that responded, may differ between lookups. */
const textOf = ({ owner, nodes, weights, tokens }: Placement): string =>
  canonical([owner, nodes, weights, tokens ?? null]);

function checkPlacement(op: number, { owner, nodes }: Placement, history: History, breaches: Violations): void {
  const key = nameOf(op, history);
  if (owner === null) breaches.add('no-owner', op, () => ({ why: `${key} had no owner`, operations: [op] }));
  else if (new Set(nodes).size < nodes.length) {
    const why = `the ${nodes.length} replicas of ${key} were on ${new Set(nodes).size} nodes`;
    breaches.add('shared-node', op, () => ({ why, operations: [op] }));
  }
}

/** A key may move only to a member that gained weight, or from a member that lost weight. */
function checkMoves(before: Epoch, after: Epoch, history: History, breaches: Violations): void {
  for (const [key, op] of after) {
    const earlier = before.get(key);
    if (earlier === undefined) continue;
    const old = parsePlacement(earlier, history);
    const placed = parsePlacement(op, history);
    const gained = (member: string): number => (placed.weights[member] ?? 0) - (old.weights[member] ?? 0);
    const from = old.owner;
    const to = placed.owner;
    if (from === to || from === null || to === null || gained(from) < 0 || gained(to) > 0) continue;
    const why = () =>
      `${nameOf(op, history)} moved from ${from} to ${to}, although ${from} lost no weight and ${to} gained none`;
    breaches.add('needless-move', op, () => ({ why: why(), operations: [earlier, op] }));
  }
}

/** The lookups of an epoch, grouped by the weights and tokens that they report. */
function byMembership(epoch: Epoch, history: History): Iterable<readonly number[]> {
  const groups = new Map<string, number[]>();
  for (const op of epoch.values()) {
    const { weights, tokens } = parsePlacement(op, history);
    if (tokens === undefined) continue;
    const membership = canonical([weights, tokens]);
    const group = groups.get(membership) ?? [];
    groups.set(membership, group);
    group.push(op);
  }
  return groups.values();
}

/**
 * Allows four standard deviations each for the randomness of tokens and of keys. The `unknown` keys may all belong to
 * other members.
 */
function checkBalance(lookups: readonly number[], unknown: number, history: History, breaches: Violations): void {
  const { weights, tokens, epoch } = parsePlacement(lookups[0]!, history);
  const total = Object.values(weights).reduce((sum, weight) => sum + weight, 0);
  const keys = lookups.length + unknown;
  for (const [member, weight] of Object.entries(weights)) {
    const owned = lookups.filter((op) => (outputOf(history, op) as Value & Placement).owner === member);
    const share = weight === 0 ? 0 : (keys * weight) / total;
    const maxKeys = share * (1 + 4 / Math.sqrt(tokens!)) + 4 * Math.sqrt(share) + SMALL_SAMPLE_ALLOWANCE;
    if (owned.length <= maxKeys) continue;
    const why = `${member} had ${owned.length} of ${keys} keys in epoch ${epoch}, but its weight implies about ${Math.round(share)}`;
    breaches.add('imbalance', owned[0]!, () => ({ why, operations: [owned[0]!, owned.at(-1)!] }));
  }
}

const nameOf = (op: number, { key, keys }: History): string =>
  key[op] === ABSENT ? 'a key' : String(keys.get(key[op]!));

function parsePlacement(op: number, history: History): Placement {
  const value = outputOf(history, op);
  if (!isPlacement(value))
    throw malformed(history, op, 'an "epoch", "weights" by member, an "owner" and a list of "nodes"', value);
  const { nodes, tokens } = value;
  if (!['string', 'number'].some((type) => nodes.every((node) => typeof node === type)))
    throw malformed(history, op, 'a list of names as "nodes"', nodes);
  if (tokens !== undefined && !(typeof tokens === 'number' && tokens > 0))
    throw malformed(history, op, 'a positive number as "tokens"', tokens);
  return value;
}

function isPlacement(value: Value | undefined): value is Value & Placement {
  if (typeof value !== 'object' || value === null) return false;
  const { epoch, owner, nodes, weights } = value as Partial<Placement>;
  return (
    Number.isSafeInteger(epoch) &&
    (owner === null || typeof owner === 'string') &&
    Array.isArray(nodes) &&
    typeof weights === 'object' &&
    weights !== null &&
    !isList(weights) &&
    Object.values(weights).every((weight) => typeof weight === 'number' && weight >= 0)
  );
}
