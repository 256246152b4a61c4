/**
 * Real processes on one host share its disk, but each simulated node has its own. A node that looks for what another has
 * written would miss it and be accused of stale reads, so it is refused.
 */
import { posix } from 'node:path';
import type { Simulation } from '../../core/simulation.ts';
import type { SimulatedProcess } from '../simulated-process.ts';
import type { Inode } from './inodes.ts';

/** `write` is any other change, including a removal. */
export type ChangeKind = 'append' | 'mkdir' | 'write';
export type Access = 'reads' | 'checks' | 'lists' | 'locks' | 'opens the database';

interface Change {
  readonly kind: ChangeKind;
  readonly inode: Inode | undefined;
  readonly atMs: number;
}

const advice = "keep each node's files in its {{directory}} and shared data in a role, or run one node";
/** The time in which a node that checks for a common directory or log must create it too. A pause uses only one step. */
const grace = { steps: 20, stepMs: 10 };
const nodesOf = new WeakMap<Simulation, SharedPaths[]>();

const isLog = (path: string): boolean => /log[^/]*(\/[^/]*)?$/i.test(path);
/** A miss in a cache of compiled code or the like is harmless. */
const isCache = (path: string): boolean => /\/node_modules\/\.cache(\/|$)/.test(path);
const haveEqualData = (one: Inode | undefined, other: Inode | undefined): boolean =>
  one?.kind === 'file' && other?.kind === 'file' && one.cached.slice().equals(other.cached.slice());

/** What one node has changed and watches, by absolute path. */
export class SharedPaths {
  readonly #name: string;
  readonly #nodes: SharedPaths[];
  readonly #changes = new Map<string, Change>();
  readonly #watches = new Set<(path: string) => boolean>();

  constructor(simulation: Simulation, name: string) {
    this.#name = name;
    this.#nodes = nodesOf.get(simulation) ?? [];
    this.#nodes.push(this);
    nodesOf.set(simulation, this.#nodes);
  }

  get hasChanges(): boolean {
    return this.#changes.size > 0;
  }

  get #others(): SharedPaths[] {
    return this.#nodes.filter((node) => node !== this);
  }

  record(process: SimulatedProcess, path: string, kind: ChangeKind, inode: Inode | undefined): void {
    if (isCache(path)) return;
    this.#changes.set(path, {
      kind: this.#changes.get(path)?.kind === 'write' ? 'write' : kind,
      inode,
      atMs: process.simulation.nowMs(),
    });
    if (kind === 'mkdir') return;
    for (const other of this.#others) {
      const isCommonLog = kind === 'append' && other.#changes.get(path)?.kind === 'append';
      if (!isCommonLog && [...other.#watches].some((covers) => covers(path)))
        process.refuse(`writes ${path}, which ${other.#name} watches, but simulated nodes share no files`, advice);
    }
  }

  /** Returns a function that ends the watch. */
  watch(watched: string, isRecursive: boolean): () => void {
    const covers = (path: string): boolean =>
      path === watched || (isRecursive ? path.startsWith(`${watched}/`) : posix.dirname(path) === watched);
    this.#watches.add(covers);
    return () => void this.#watches.delete(covers);
  }

  /** Refuses an access whose result on a shared disk would depend on another node. */
  check(process: SimulatedProcess, access: Access, path: string): void {
    for (const other of this.#others) {
      this.#compare(process, other, access, path);
      if (access !== 'lists') continue;
      for (const entry of other.#changes.keys())
        if (posix.dirname(entry) === path) this.#compare(process, other, access, entry);
    }
  }

  #compare(process: SimulatedProcess, other: SharedPaths, access: Access, path: string): void {
    const theirs = other.#changes.get(path);
    if (theirs === undefined) return;
    const ours = this.#changes.get(path);
    const refuse = (): never =>
      process.refuse(`${access} ${path}, which ${other.#name} has written, but simulated nodes share no files`, advice);
    if (access === 'locks' || access === 'opens the database') refuse();
    if (theirs.kind === 'write') {
      // Each node may generate the same file, such as a schema, or use a temporary file of the same name.
      const isHarmless =
        theirs.inode === undefined
          ? ours !== undefined && ours.atMs > theirs.atMs
          : haveEqualData(ours?.inode, theirs.inode);
      if (!isHarmless) refuse();
    } else if (theirs.kind === 'append' && (access === 'reads' || (ours === undefined && !isLog(path)))) refuse();
    else if (ours === undefined) {
      const wait = (steps: number): void => {
        if (this.#changes.has(path)) return;
        if (steps === 0) refuse();
        setTimeout(wait, grace.stepMs, steps - 1).unref();
      };
      wait(grace.steps);
    }
  }
}
