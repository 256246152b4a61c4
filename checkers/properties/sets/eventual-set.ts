import type { Checker } from '../../checker.ts';
import { Notes } from '../../framework/notes.ts';
import { property } from '../../framework/property.ts';
import type { Violations } from '../../framework/violations.ts';
import { ABSENT, FAILED, type History, OK } from '../../history/history.ts';
import type { Value } from '../../history/operation.ts';
import { canonical } from '../../history/tables/values.ts';
import { pass, undecided } from '../../verdict.ts';
import { isFinal } from '../common/final-reads.ts';
import { type Sightings, sightingsOf } from './element-sightings.ts';
import { addOperationNames } from './set-history.ts';
import { stabilityOf } from './stability.ts';

/**
 * Checks one eventually consistent grow-only set, node by node: Maelstrom's `broadcast` and `g-set`.
 *
 * Violations:
 * - `missing`: a final read lacks an element that was acknowledged, or that any read returned;
 * - `unexpected`: an element was read without an add, or before its add started;
 * - `phantom`: an element was read although every add of it failed.
 *
 * Other reads may be stale, and any read may repeat an element. A pass needs a successful final read from every node
 * that was asked for one. The details include `Stability`.
 */
export const eventualSet = (): Checker =>
  property({ name: 'eventual-set', writes: addOperationNames, reads: ['read'] }, (history, budget, { violations }) => {
    budget.claim(128 * (history.values.size + history.values.parts.size));
    const notes = new Notes(history);
    const finals = new Map<number, readonly Sightings[]>();
    const elements = sightingsOf(history, budget, (read, absent, hasDuplicates) => {
      if (isFinal(history, read)) finals.set(read, absent);
      if (hasDuplicates) notes.add('duplicated', () => ['a read returned an element twice', read]);
    });
    // An altered element is also missing, so it comes first.
    for (const element of elements) checkOrigin(history, element, violations);
    for (const [read, absent] of finals) checkFinalRead(history, read, absent, violations);
    const stability = stabilityOf(history, elements);
    const details = { ...stability, ...notes.details(), ...violations.details(history) };
    if (violations.any) return { verdict: violations.verdict(history), details };
    const why =
      whyUnread(history) ?? (stability.stable === 0 ? `no ${nounOf(history)} was sent and then read` : undefined);
    return { verdict: why === undefined ? pass : undecided(why), details };
  });

export const nounOf = ({ names }: History): string => (names.find('broadcast') === ABSENT ? 'element' : 'message');

const maxListed = 5;

/** `4, 7, 9, 11, 12, …` */
export function listElements(values: readonly Value[]): string {
  const more = values.length > maxListed ? ', …' : '';
  return `${values.slice(0, maxListed).map(quote).join(', ')}${more}`;
}

const quote = (value: Value): string => canonical(value).replace(/^(.{40}).+/s, '$1…');

const nodeOf = (history: History, op: number): string => history.node(op) ?? `client ${history.processName(op)}`;

function checkFinalRead(history: History, read: number, absent: readonly Sightings[], violations: Violations): void {
  const missing = absent.filter(({ add, acknowledged, firstPresent }) =>
    acknowledged === ABSENT
      ? firstPresent !== ABSENT && add < read && history.outcome[add] !== FAILED
      : history.precedes(acknowledged, read),
  );
  const [first] = missing;
  if (first === undefined) return;
  for (const { add } of missing) violations.affect('missing', add);
  const count = `${missing.length} ${nounOf(history)}${missing.length === 1 ? '' : 's'}`;
  violations.add('missing', ABSENT, () => ({
    why: `the final read of ${nodeOf(history, read)} misses ${count}: ${listElements(missing.map(({ value }) => value))}`,
    operations: first.acknowledged === ABSENT ? [first.add, first.firstPresent, read] : [first.acknowledged, read],
  }));
}

function checkOrigin(history: History, { value, add, firstPresent: read }: Sightings, violations: Violations): void {
  if (read === ABSENT) return;
  const report = (kind: string, op: number, how: string): void =>
    violations.add(kind, op, () => ({
      why: `${nodeOf(history, read)} returned ${nounOf(history)} ${quote(value)}${how}`,
      operations: add === ABSENT ? [read] : [add, read],
    }));
  if (add === ABSENT) report('unexpected', read, ', which no client sent');
  else if (history.outcome[add] === FAILED) report('phantom', add, ', although the request that sent it failed');
  else if (history.precedes(read, add)) report('unexpected', read, ' before any client sent it');
}

function whyUnread(history: History): string | undefined {
  const succeeded = new Map<string, boolean>();
  const read = history.names.find('read');
  for (let op = 0; op < history.length; op++) {
    if (history.f[op] !== read || !isFinal(history, op)) continue;
    const node = nodeOf(history, op);
    succeeded.set(node, succeeded.get(node) || history.outcome[op] === OK);
  }
  if (succeeded.size === 0) return `there is no final read, so a missing ${nounOf(history)} may only be late`;
  const silent = [...succeeded.keys()].filter((node) => !succeeded.get(node));
  return silent.length === 0 ? undefined : `no final read of ${silent.join(', ')} succeeded`;
}
