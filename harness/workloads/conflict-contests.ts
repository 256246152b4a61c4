/**
 * Scripts for a store that resolves conflicts. Only the last writes of a key decide its final value, so each key ends
 * soon: with a race between nodes, or with one write after all nodes were read.
 */
import type { Value } from '../../checkers/history/operation.ts';
import { canonical } from '../../checkers/history/tables/values.ts';
import { integer, type Random } from '../support/random.ts';
import { movesOf, type Round } from './generator/contests.ts';
import type { ClientOperation } from './generator/generator.ts';

/** A script waits while one of its nodes hangs. */
const scripts = 6;
const maxRacers = 3;
/** The delay before each attempt to read the same value on all nodes. */
const surveyDelaysMs = [50, 300, 1000];

interface Script {
  readonly prefix: string;
  readonly nodes: readonly string[];
  readonly hasCas: boolean;
  /** The number of its key. */
  readonly number: number;
  /** How many values it has written to that key. */
  readonly written: number;
}

export const conflictContests = (prefix: string, nodes: readonly string[], hasCas: boolean): Round[] =>
  Array.from({ length: scripts }, (_, number) => race({ prefix, nodes, hasCas, number, written: 0 }, null, () => 0));

const keyOf = ({ prefix, number }: Script): string => `${prefix}${number}`;

const at = ({ nodes }: Script, position: number): Pick<ClientOperation, 'node'> => {
  const node = nodes[position % nodes.length];
  return node === undefined ? {} : { node };
};

const nextKey = (script: Script, random: Random): Round =>
  race({ ...script, number: script.number + scripts, written: 0 }, null, random);

/** Writes on consecutive nodes. `from` is the key's value, if that is known. */
function writes(script: Script, count: number, from: Value | undefined, random: Random): ClientOperation[] {
  const first = integer(random, 0, Math.max(1, script.nodes.length));
  const isCas = script.hasCas && from !== undefined && random() < 0.5;
  return Array.from({ length: count }, (_, offset) => {
    const value = script.written + offset + 1;
    const change = isCas ? { f: 'cas', value: [from, value] } : { f: 'write', value };
    return { ...change, key: keyOf(script), ...at(script, first + offset) };
  });
}

const race = (script: Script, from: Value | undefined, random: Random): Round => ({
  moves: movesOf(writes(script, maxRacers, from, random)),
  next: (_, { random }) =>
    random() < 0.4 ? nextKey(script, random) : survey({ ...script, written: script.written + maxRacers }, 0, []),
});

/** Reads one node after the other. `seen` has the results so far, with undefined for a read that did not succeed. */
const survey = (script: Script, attempt: number, seen: readonly (Value | undefined)[]): Round => ({
  moves: movesOf([{ f: 'read', key: keyOf(script), ...at(script, seen.length) }]),
  afterMs: seen.length === 0 ? (surveyDelaysMs[attempt] ?? 0) : 0,
  next([read], { random }) {
    const all = [...seen, read?.type === 'ok' ? (read.value ?? null) : undefined];
    if (all.length < script.nodes.length) return survey(script, attempt, all);
    const values = all.filter((value) => value !== undefined);
    const isDisputed = new Set(values.map(canonical)).size > 1;
    if (isDisputed && attempt + 1 < surveyDelaysMs.length) return survey(script, attempt + 1, []);
    // A `cas` names one value, so only a `write` can replace siblings.
    const from = values.find((value) => !Array.isArray(value));
    if (random() < 0.3) return race(script, from, random);
    return { moves: movesOf(writes(script, 1, from, random)), next: (_, { random }) => nextKey(script, random) };
  },
});
