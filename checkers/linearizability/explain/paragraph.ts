import { type History, OK } from '../../history/history.ts';
import { isPlaceholder } from '../../history/placeholders.ts';
import { show } from '../../models/value.ts';
import type { Subproblem } from '../procedure.ts';
import { eventPositions } from './cuts.ts';
import type { DeadEnd } from './dead-end.ts';
import { capitalised, describeInvocation, describeWithTimes, listed, mention } from './describe.ts';
import type { Shrunk } from './shrink.ts';
import type { Source } from './sources.ts';
import type { ValueReason } from './value-reason.ts';

/** If a shrunk history has more definite operations than this, only the last ones are described. */
const maxDescribed = 12;

/** The facts about a violation. Every sentence must be true of the whole history, or of the operations shown. */
export interface Findings {
  readonly history: History;
  /** An operation that could have made the history linearizable, had it returned a different result. */
  readonly ruledOutByResult: number | undefined;
  readonly shrunk: Shrunk;
  readonly end: DeadEnd | undefined;
  /** `end` belongs to the whole history, because the shrunk one has states that the whole one rules out. */
  readonly endIsOfWhole: boolean;
  readonly reason: ValueReason | undefined;
  readonly misreported: readonly number[];
  readonly sources: readonly Source[];
}

/** The contradiction in English, for a reader who knows the object and not the checker. */
export function paragraph(findings: Findings): string {
  const { history, reason, shrunk } = findings;
  const main =
    reason === undefined
      ? [...start(shrunk), ...story(shrunk), ...describeSources(findings), ...ending(findings), ...others(findings)]
      : byValue(history, reason);
  const placeholder =
    findings.misreported.length > 0 ? [] : placeholderClause(reason).map((text) => `${capitalised(text)}.`);
  return [...main, ...describeOtherResult(findings), ...describeMisreported(findings), ...placeholder].join(' ');
}

function describeOtherResult({ history, ruledOutByResult }: Findings): string[] {
  if (ruledOutByResult === undefined) return [];
  return [`${capitalised(describeWithTimes(history, ruledOutByResult))} would explain that with a different result.`];
}

function describeMisreported({ history, misreported }: Findings): string[] {
  if (misreported.length === 0) return [];
  return [`${capitalised(misreportedClause(history, misreported))}.`];
}

/** The history cannot show whether the object or the report of a failure is wrong, so this is only an alternative. */
export function misreportedClause(history: History, misreported: readonly number[]): string {
  const names = listed(misreported.map((op) => describeInvocation(history, op)));
  return `alternatively, ${names} ${misreported.length > 1 ? 'were' : 'was'} reported as failed but took effect`;
}

/** For a value that nothing wrote and that is a common way to record "no value". */
export function placeholderClause(reason: ValueReason | undefined): string[] {
  if (reason?.kind !== 'unwritten' || reason.later !== undefined) return [];
  const { value } = reason;
  if (!(value === 0 || value === false || value === '' || (typeof value === 'string' && isPlaceholder(value))))
    return [];
  return [
    `if ${show(value)} means "no value", record null instead, or make it the initial value (faultline check FILE --model NAME --initial VALUE)`,
  ];
}

/** Why a register cannot have held the value that was found. */
function byValue(history: History, reason: ValueReason): string[] {
  const value = show(reason.value);
  const named = new Set<number>();
  const name = (op: number): string => {
    const known = named.has(op);
    named.add(op);
    return known ? mention(history, op) : describeWithTimes(history, op);
  };
  const found = `${capitalised(name(reason.finder))} found ${value}`;
  if (reason.kind === 'unwritten') {
    const { later } = reason;
    const after = later === undefined ? [] : [`${capitalised(name(later))} began only later.`];
    return [`${found}, but nothing had written it by then.`, ...after];
  }
  const { finder, by, writer, initial, seen } = reason;
  const before = (first: string): string =>
    `${first} before ${name(by)} began, and ${name(by)} returned before ${name(finder)} began.`;
  const replaced = `So ${value} had already been replaced.`;
  if (initial) {
    const until = `${capitalised(name(by))} returned before ${name(finder)} began.`;
    return [`${found}, the initial value, which nothing had written since.`, until, replaced];
  }
  if (writer === undefined)
    return [`${found}.`, before(`Every operation that had written ${value} by then had returned`), replaced];
  const only = `${found}, which only ${name(writer)} had written by then.`;
  if (seen === undefined) return [only, before(`${capitalised(name(writer))} returned`), replaced];
  return [only, before(`${capitalised(name(seen))} had also found it, and returned`), replaced];
}

function start({ subproblem, anchor, anchored, facets }: Shrunk): string[] {
  const sentences: string[] = [];
  if (anchor !== undefined) {
    const name = describeWithTimes(subproblem.history, anchor);
    // A read's description already includes the state.
    const isImplied = anchored === undefined || name.includes(` -> ${anchored} by `);
    sentences.push(`It begins with ${name}${isImplied ? '' : `, which left the state ${anchored}`}.`);
  }
  if (facets !== undefined)
    sentences.push(`Only ${listed(facets)} ${facets.length === 1 ? 'matters' : 'matter'} here.`);
  return sentences;
}

function describeSources({ history, sources }: Findings): string[] {
  return sources.map(({ op, value, replaced, isOnly }) => {
    const what = replaced === undefined ? 'write' : `swap of ${show(replaced)} for ${show(value)}`;
    return `${isOnly ? 'The' : 'One'} source of ${show(value)} is ${describeWithTimes(history, op)}, an acknowledged ${what}.`;
  });
}

function others({ history, shrunk, sources }: Findings): string[] {
  const { part } = shrunk.subproblem;
  const weakened = part.ops.filter((_, own) => part.definite[own] === 0);
  const count = weakened.length - sources.length;
  if (count === 0) return [];
  const [many, they] = count === 1 ? ['operation', 'it'] : [`${count} operations`, 'they'];
  const hasAcknowledged = weakened.filter((op) => history.outcome[op] === OK).length > sources.length;
  const condition = hasAcknowledged ? 'in any order' : `whether ${they} took effect or not`;
  return [`The other ${many} cannot explain it either, ${condition}.`];
}

/** Describes the operation of the shrunk history that cannot be linearized, and why. */
function ending({ shrunk, end, endIsOfWhole }: Findings): string[] {
  const { history, part } = shrunk.subproblem;
  const [first, ...more] = Array.from(part.ops).filter((_, own) => part.definite[own] === 1);
  const alone = more.length === 0 ? capitalised(describeWithTimes(history, first!)) : undefined;
  const impossible = alone === undefined ? 'No order of these explains the results.' : `${alone} is impossible.`;
  if (end === undefined) return [impossible];
  const refused = end.attempts.filter(({ operation, refusal }) => operation === end.operation && refusal !== undefined);
  const reasons = [...Map.groupBy(refused, ({ refusal }) => refusal!)].map(([refusal, same]) => {
    const states = same.map(({ state }) => state);
    const namesState =
      refusal.includes(' while the value was ') ||
      ['was', 'at'].some((word) => refusal.endsWith(` ${word} ${states[0]}`));
    return namesState ? refusal : `in the state ${states.join(' or ')}, ${refusal}`;
  });
  const others = end.stateCount - end.states.length;
  const why = `${reasons.join('; ')}${others > 0 ? `; and likewise in ${others} more states` : ''}.`;
  if (endIsOfWhole) return [impossible, `In ${end.known === 'all' ? '' : 'one order of '}the whole history, ${why}`];
  if (alone !== undefined) return [`${alone} is impossible: ${why}`];
  const name = mention(history, end.operation);
  if (end.known === 'all') return [`No order of these allows ${name}: ${why}`];
  return [impossible, `One of them does not allow ${name}: ${why}`];
}

/** Describes the operations in order of invocation, and which of them overlap. `start` describes the anchor. */
function story({ subproblem, anchor }: Shrunk): string[] {
  const { history, part }: Subproblem = subproblem;
  const definite = [...part.ops.keys()].filter((op) => part.definite[op] === 1);
  const listedOps = definite.slice(-maxDescribed);
  const { invoked, returned } = eventPositions(part);
  const sentences = listedOps.map((op, i) => {
    const name = capitalised(describeWithTimes(history, part.ops[op]!));
    const open = listedOps.slice(0, i).filter((other) => returned[other]! > invoked[op]!);
    if (part.ops[op] === anchor) return '';
    // `ending` describes a lone operation.
    if (definite.length === 1) return '';
    if (i === 0) return `${name} began first.`;
    if (open.length === 0) return `${name} began after ${i === 1 ? 'it' : 'they'} had returned.`;
    const names = listed(open.map((other) => mention(history, part.ops[other]!)));
    return `${name} began while ${names} ${open.length === 1 ? 'was' : 'were'} still pending.`;
  });
  const more = definite.length - listedOps.length;
  return [
    ...(more > 0 ? [`These are the last ${listedOps.length} of ${definite.length} operations.`] : []),
    ...sentences.filter(Boolean),
  ];
}
