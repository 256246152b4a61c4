/** Selects the writes of what differs, the reads that came before them, and the writes that outdated those reads. */
import type { Difference } from '../../checker/compare.ts';
import type { Fields } from '../../checker/outcome.ts';
import {
  type Action,
  actionsOf,
  affects,
  aimsAt,
  cellOf,
  hasEffect,
  incrementOf,
  isRecomputed,
  maySharePlace,
  rowCountOf,
} from './actions.ts';
import type { Move } from './moves.ts';
import type { Scene } from './scene.ts';

export interface Conflict {
  /** The statements of the diagram. */
  readonly shown: readonly Action[];
  readonly reads: readonly Action[];
  /** The main write of each lane. */
  readonly writes: readonly Action[];
  /** The columns that matter, those that differ first. */
  readonly columns: ReadonlySet<string>;
}

const maxShown = 8;
const maxWritesPerLane = 2;
const maxComparedReads = 200;

const byLane = (actions: readonly Action[]): Action[][] => [...Map.groupBy(actions, ({ lane }) => lane).values()];

export const columnOf = ({ sql }: Action, columns: Iterable<string>): string | undefined =>
  sql?.verb === 'update' ? [...columns].find((column) => sql.assigned.has(column)) : undefined;

export const columnsIn = ({ places }: Difference, table: string): string[] =>
  places.flatMap((place) => (place.startsWith(`${table}.`) ? place.slice(table.length + 1) : []));

export function conflictOf(scene: Scene, difference?: Difference): Conflict {
  const actions = actionsOf(scene.moves);
  const items = difference ? [...difference.found, ...difference.expected] : [];
  const columns = items.flatMap(({ subject }) => columnsIn(difference!, subject));
  const writes = difference ? actions.filter((action) => writesDifference(action, difference)) : [];
  if (scene.outcome.faulted !== undefined) return aroundFault(scene, actions, writes, columns);
  const main = byLane(writes).flatMap((own) =>
    own.toSorted((a, b) => rank(a, columns) - rank(b, columns)).slice(0, maxWritesPerLane),
  );
  return around(scene, actions, main, columns);
}

/** The writes of the first column that differs come first, and then those that add or remove rows. */
function rank(write: Action, columns: readonly string[]): number {
  const column = columnOf(write, columns);
  if (!hasEffect(write) || write.end?.isRollback) return columns.length + 2;
  return column === undefined ? columns.length + Number(write.sql?.verb === 'update') : columns.indexOf(column);
}

/** `failed` is the statement that the database refused, if any. */
export function conflictOfError(scene: Scene, lane: number): Conflict & { readonly failed: Move | undefined } {
  const actions = actionsOf(scene.moves);
  // PostgreSQL refuses the rest of a transaction after its first error.
  const failed = scene.moves.findLast(
    ({ lane: own, reply }) => own === lane && reply?.isError && !/25P02|^skipped after|^NOSCRIPT/.test(reply.summary),
  );
  const isDeadlock = /deadlock/i.test(failed?.reply?.summary ?? '');
  const stuck = actions.filter(({ line, repliedAt }) => line === failed?.line || (isDeadlock && repliedAt > line));
  const holders = stuck.flatMap((one) => {
    const earlier = actions.filter(
      (other) => other.lane !== one.lane && other.kind !== 'read' && other.line < one.line,
    );
    return (
      earlier.findLast((other) => maySharePlace(other, one)) ??
      earlier.findLast(({ target }) => target === one.target) ??
      []
    );
  });
  const writes = [...new Set([...stuck, ...holders])];
  if (isDeadlock && writes.length > 2)
    return { shown: writes.slice(0, maxShown), reads: [], writes, columns: new Set(), failed };
  return { ...around(scene, actions, writes, []), failed };
}

function writesDifference(action: Action, difference: Difference): boolean {
  const { sql, role, target, words, protocol } = action;
  if (!action.isWrite) return false;
  return [...difference.found, ...difference.expected].some(({ owner, subject, isKey, value }) => {
    const row = value as Fields;
    if (owner !== role) return false;
    if (protocol === 'http') return action.text.includes(String(row.path));
    if (isKey) return words.has(String(row.key));
    if (sql === undefined || subject.split('.').at(-1)!.toLowerCase() !== target?.toLowerCase()) return false;
    const columns = columnsIn(difference, subject);
    if (sql.verb !== 'update' && columns.length === 0) return true;
    const key = sql.filter.size === 1 ? [...sql.filter.keys()][0]! : 'id';
    const wanted = sql.filter.get(key);
    const isKnown = wanted !== undefined && (key === 'id' || (typeof row[key] === 'string' && !sql.assigned.has(key)));
    const isOtherRow = isKnown && `${wanted}` !== `${row[key]}`;
    return !isOtherRow && (sql.verb !== 'update' || columns.length === 0 || columnOf(action, columns) !== undefined);
  });
}

function around(
  scene: Scene,
  actions: readonly Action[],
  given: readonly Action[],
  differing: readonly string[],
): Conflict {
  const attempts = actions.filter(({ isWrite }) => isWrite);
  const all = byLane(actions).flatMap((own) => decidingReads(scene, own, attempts, given, differing));
  const isContested = (read: Action): boolean =>
    attempts.some((write) => affects(write, read)) ||
    all.some(({ lane, shape }) => lane !== read.lane && shape === read.shape);
  const reads = all.filter(isContested);
  const conditional = given.filter(
    (write) => isRecomputed(write, columnOf(write, differing)) || rowCountOf(write) === 0,
  );
  const outdating = [...reads, ...conditional].flatMap((read) => outdatingWrites(read, attempts, given));
  const writes = byLane([...given, ...outdating]).map((own) => own.find((write) => rowCountOf(write) !== 0) ?? own[0]!);
  const snapshots = reads.flatMap((read) => snapshotOf(read, actions, outdating) ?? []);
  const related = [...writes, ...reads, ...outdating, ...given, ...snapshots];
  const isOneSided = related.every(({ lane }) => lane === related[0]!.lane) || reads.length + conditional.length === 0;
  const rivals = isOneSided
    ? actions.slice(-maxComparedReads).filter((one) => one.isWrite && attempts.some((other) => affects(other, one)))
    : [];
  const hasWebhook = related.some(({ lane }) => scene.names[lane]!.startsWith('webhook '));
  const notable = actions.filter(
    ({ enqueues, protocol, reply, lane }) =>
      (enqueues || (hasWebhook && protocol === 'http') || reply?.isError) && related.some((one) => one.lane === lane),
  );
  const shown = [...new Set([...related, ...notable, ...rivals.slice(-4)])].slice(0, maxShown);
  const checked = [...reads, ...conditional].flatMap((read) =>
    outdating
      .filter((write) => aimsAt(write, read) && columnOf(write, differing) === undefined)
      .flatMap((write) => columnsBetween(scene, write, read)),
  );
  return { shown, reads, writes, columns: new Set([...differing, ...checked]) };
}

/** A read that follows a commit can still miss it, if its transaction began before. The diagram would look serial. */
function snapshotOf(read: Action, actions: readonly Action[], writes: readonly Action[]): Action | undefined {
  const first = read.end && actions.find(({ end }) => end?.line === read.end!.line);
  const commits = writes.filter((write) => affects(write, read)).map((write) => (write.end ?? write).line);
  return first && commits.some((line) => first.line < line && line < read.line) ? first : undefined;
}

/** One of each other lane. A write that changes nothing shows that its lane came second. */
function outdatingWrites(read: Action, attempts: readonly Action[], given: readonly Action[]): Action[] {
  const isRecount = read.isWrite && hasEffect(read);
  const all = attempts.filter((write) => aimsAt(write, read) && !(isRecount && write.target === read.target));
  // A write that found no row was too early for a later one, or else too late for an earlier one.
  const later = read.isWrite && !isRecount ? all.filter(({ line }) => line > read.line) : [];
  const inserts = rowCountOf(read) === 0 ? all.filter(({ sql }) => sql?.verb === 'insert') : [];
  return byLane([later, inserts].find(({ length }) => length > 0) ?? all).map(
    (own) => own.find((write) => given.includes(write)) ?? own.find(hasEffect) ?? own[0]!,
  );
}

/** An ORM may assign every column. A check most likely tested a state or a flag that has changed. */
function likelihoodOfCheck({ outcome }: Scene, column: string): number {
  const change = outcome.changes.find(
    ({ before, after }) => before && after && JSON.stringify(before[column]) !== JSON.stringify(after[column]),
  );
  if (change === undefined) return 0;
  return /^[a-z_]+$/i.test(String(change.before![column] ?? '')) ? 2 : 1;
}

function columnsBetween(scene: Scene, { sql }: Action, read: Action): string[] {
  if (sql === undefined) return [];
  const condition = new Set(read.sql?.text.replace(/^.*?( where |$)/i, '').match(/\w+/g));
  const tested = [...sql.assigned.keys()].filter((column) => condition.has(column));
  if (sql.verb !== 'update' || read.reply?.row === undefined) return tested;
  return [...sql.assigned.keys()]
    .filter((column) => cellOf(read, column) && !/^(updated|modified)/i.test(column))
    .sort((a, b) => likelihoodOfCheck(scene, b) - likelihoodOfCheck(scene, a))
    .slice(0, 2);
}

/** A lane that writes has one. For any other, two reads can show a state that never existed. */
function decidingReads(
  scene: Scene,
  own: readonly Action[],
  attempts: readonly Action[],
  given: readonly Action[],
  columns: readonly string[],
): Action[] {
  const write = given.find(({ lane }) => lane === own[0]!.lane);
  const column = write && columnOf(write, columns);
  if (write && isRecomputed(write, column)) return [];
  const latest =
    own.find((one) => one === write || !one.isWrite) === write ? own.findLast((one) => given.includes(one)) : write;
  const candidates = own
    .filter((read) => !read.isWrite && read.line < (latest?.line ?? Infinity))
    .slice(-maxComparedReads)
    .filter((read) => (write || given.length === 0 ? attempts : given).some((other) => aimsAt(other, read)));
  // The value of a cache comes from the database, and not from the miss before it.
  const fillsCache = write?.protocol === 'redis' && candidates.some(({ sql }) => sql !== undefined);
  const isOverwrite = write !== undefined && incrementOf(write, column) === undefined;
  function weightOf(read: Action): number {
    const serial = counterpartsOf(scene, read);
    const isSource = fillsCache
      ? read.sql !== undefined
      : isOverwrite && maySharePlace(write, read) && (column === undefined || cellOf(read, column) !== undefined);
    const hasOtherRows = serial.some(({ same }) => same && rowCountOf(same) !== rowCountOf(read));
    const hasOtherValues = serial.some(({ same }) => same && JSON.stringify(same.reply) !== JSON.stringify(read.reply));
    const isBranch = serial.some(({ same, isLastInCommon }) => same && isLastInCommon);
    const isOutdated = attempts.some((other) => aimsAt(other, read) && (other.end ?? other).line > read.line);
    const isPreempted = scene.moves.find(({ line }) => line > read.line)?.lane !== read.lane;
    return (
      (isOutdated ? 4 + 2 * Number(isPreempted) : 0) +
      (isSource ? (isOutdated ? 4 : 1) : 0) +
      3 * Number(hasOtherRows) +
      2 * Number(isBranch) +
      Number(hasOtherValues)
    );
  }
  const weighted = candidates.map((read) => ({ read, weight: weightOf(read) })).sort((a, b) => a.weight - b.weight);
  return weighted.slice(own.some(({ isWrite }) => isWrite) ? -1 : -2).map(({ read }) => read);
}

/** The same statement in each serial order, and whether its lane continues differently there. */
function counterpartsOf({ moves, usual }: Scene, { lane, shape, line }: Move) {
  const here = moves.filter((move) => move.lane === lane);
  const number = here.filter((move) => move.shape === shape && move.line < line).length;
  const next = here.find((move) => move.line > line);
  return usual.map((all) => {
    const there = all.filter((move) => move.lane === lane);
    const same = there.filter((move) => move.shape === shape)[number];
    return { same, isLastInCommon: there[there.indexOf(same!) + 1]?.shape !== next?.shape };
  });
}

function aroundFault(
  { evidence, outcome }: Scene,
  actions: readonly Action[],
  given: readonly Action[],
  columns: readonly string[],
): Conflict {
  const at = evidence.lines.findIndex(({ kind }) => kind === 'fault');
  const before = actions.filter(({ lane, line, isWrite }) => lane === outcome.faulted && line < at && isWrite);
  const writes = given.length > 0 ? given : before.slice(-1);
  return {
    shown: [...new Set([...before.slice(-2), ...writes])].slice(0, maxShown),
    reads: [],
    writes,
    columns: new Set(columns),
  };
}
