import { type History, OK } from '../../history/history.ts';
import { show } from '../../models/value.ts';
import type { Subproblem } from '../procedure.ts';
import { eventPositions } from './cuts.ts';
import type { DeadEnd } from './dead-end.ts';
import { capitalised, describeWithTimes, listed, mention } from './describe.ts';
import type { Shrunk } from './shrink.ts';
import type { Source } from './sources.ts';

/** If a shrunk history has more definite operations than this, only the last ones are described. */
export const maxDescribed = 12;

/** From this length on, operations that do not overlap are listed in one sentence. */
const minSequence = 4;

/** The facts about a violation. Every sentence must be true of the whole history, or of the operations shown. */
export interface Findings {
  readonly history: History;
  /** An operation that could have made the history linearizable, had it returned a different result. */
  readonly ruledOutByResult: number | undefined;
  readonly shrunk: Shrunk;
  readonly end: DeadEnd | undefined;
  /** `end` belongs to the whole history, because the shrunk one has states that the whole one rules out. */
  readonly endIsOfWhole: boolean;
  readonly sources: readonly Source[];
}

/** The sentences that describe the contradiction, for a reader who knows the object and not the checker. */
export function describeContradiction(findings: Findings): string[] {
  return [
    ...start(findings.shrunk),
    ...story(findings.shrunk),
    ...describeSources(findings),
    ...ending(findings),
    ...others(findings),
    ...describeOtherResult(findings),
  ];
}

function describeOtherResult({ history, ruledOutByResult }: Findings): string[] {
  if (ruledOutByResult === undefined) return [];
  return [`${capitalised(describeWithTimes(history, ruledOutByResult))} would explain that with a different result.`];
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
  const isSequence = listedOps.every((op, i) => i === 0 || returned[listedOps[i - 1]!]! < invoked[op]!);
  if (isSequence && definite.length >= minSequence && definite.length === listedOps.length) {
    const names = listedOps.map((op) => mention(history, part.ops[op]!));
    return [`These ran one after another: ${listed(names)}.`];
  }
  const sentences = listedOps.map((op, i) => {
    const name = capitalised(describeWithTimes(history, part.ops[op]!));
    const open = listedOps.slice(0, i).filter((other) => returned[other]! > invoked[op]!);
    if (part.ops[op] === anchor) return '';
    // `ending` describes a lone operation.
    if (definite.length === 1) return '';
    if (i === 0) return `${name} began first.`;
    if (open.length === 0) return `${name} began after ${i === 1 ? 'it' : 'they'} had returned.`;
    const names = listed(open.map((other) => mention(history, part.ops[other]!)));
    const pending = `while ${names} ${open.length === 1 ? 'was' : 'were'} still pending`;
    // Each return is named at the first invocation that follows it.
    const previous = invoked[listedOps[i - 1]!]!;
    const ended = listedOps.filter((other) => previous < returned[other]! && returned[other]! < invoked[op]!);
    if (ended.length === 0) return `${name} began ${pending}.`;
    const endedNames = listed(ended.map((other) => mention(history, part.ops[other]!)));
    return `${name} began after ${endedNames} had returned, ${pending}.`;
  });
  const more = definite.length - listedOps.length;
  return [
    ...(more > 0 ? [`These are the last ${listedOps.length} of ${definite.length} operations.`] : []),
    ...sentences.filter(Boolean),
  ];
}
