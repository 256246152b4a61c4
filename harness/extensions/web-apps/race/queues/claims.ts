/**
 * A team's own worker may block on a list only to be woken, and then claim its job from another key with a script or a pop.
 * This finds those claims in the commands to one Redis server, and the keys from which they take jobs.
 */
import { createHash } from 'node:crypto';
import type { Statement } from '../../databases/statements/exchange.ts';
import type { Sender } from '../traffic/step.ts';
import { isScript, keysOf } from './format.ts';

const plainPop = /^([LRS]POP|ZPOPM(IN|AX)|RPOPLPUSH|LMOVE)$/;
const addition = /^([LR]PUSH|[SZ]ADD)$/;

/** A client sends a script by its hash once the server knows it. */
function programOf({ text, parameters }: Statement): string {
  if (text === 'EVAL') return createHash('sha1').update(String(parameters[0])).digest('hex');
  return text === 'EVALSHA' || text === 'FCALL' ? String(parameters[0]) : text;
}

const idOf = (statement: Statement): string => [programOf(statement), ...keysOf(statement)].join('\n');

function commonLength(a: string, b: string): number {
  let length = 0;
  while (length < a.length && a[length] === b[length]) length++;
  return length;
}

export class Claims {
  readonly #claims = new Map<string, { readonly node: string; readonly statement: Statement }>();
  /** By node, the lists on which it blocks. */
  readonly #waits = new Map<string, Set<string>>();
  readonly #unprompted = new Set<string>();
  readonly #previous = new Map<string, Statement>();
  /** By list, the keys that were written together with it. */
  readonly #companions = new Map<string, Set<string>>();
  /** By list, the first script that named it. Later ones, as for a retry, also name the jobs in progress. */
  readonly #enqueueScripts = new Map<string, string>();

  /** A worker has no job before the first request, so what it sends between two blocking pops is its search for one. */
  observeIdle(node: string, statement: Statement, isBetweenPops: boolean): void {
    if (isBetweenPops) this.#add(node, statement);
    // It has a timer of its own, so it polls another queue.
    else if (plainPop.test(statement.text)) this.#claims.delete(idOf(statement));
  }

  /** The command before the first blocking pop on a list is a claim too. */
  observeWait(node: string, lists: readonly string[]): void {
    const known = this.#waits.get(node) ?? new Set<string>();
    const previous = this.#previous.get(node);
    if (previous !== undefined && !lists.some((list) => known.has(list))) this.#add(node, previous);
    this.#waits.set(node, new Set([...known, ...lists]));
  }

  /** For every command, after the other observations. */
  observe(node: string, statement: Statement, sender: Sender): void {
    const previous = this.#previous.get(node);
    this.#previous.set(node, statement);
    if (sender !== 'unknown' && isScript(statement)) this.#unprompted.add(programOf(statement));
    if (this.#claims.size === 0 || this.isUnprompted(statement) || this.listOf(statement) !== undefined) return;
    const keys = keysOf(statement);
    for (const list of keys.filter((key) => [...this.#waits.values()].some((lists) => lists.has(key)))) {
      if (isScript(statement)) {
        if (!this.#enqueueScripts.has(list)) this.#enqueueScripts.set(list, programOf(statement));
        if (this.#enqueueScripts.get(list) === programOf(statement)) this.#addCompanions(list, keys);
      } else if (addition.test(statement.text) && previous !== undefined && addition.test(previous.text))
        this.#addCompanions(list, keysOf(previous));
    }
  }

  /** The list that wakes the worker for this claim. Of several, the one with the most similar name. Undefined if it is no claim. */
  listOf(statement: Statement): string | undefined {
    const claim = this.#claims.size > 0 && isClaimLike(statement) ? this.#claims.get(idOf(statement)) : undefined;
    if (claim === undefined) return undefined;
    const similarity = (list: string): number =>
      Math.max(0, ...keysOf(statement).map((key) => commonLength(key, list)));
    return [...(this.#waits.get(claim.node) ?? [])].sort((a, b) => similarity(b) - similarity(a))[0];
  }

  /** Whether the script also runs without a request, as one that requeues stalled jobs does. */
  isUnprompted(statement: Statement): boolean {
    return isScript(statement) && this.#unprompted.has(programOf(statement));
  }

  companionsOf(list: string): string[] {
    return [...(this.#companions.get(list) ?? [])];
  }

  /** The keys that a claim pops, or that both a claim and an enqueue name. */
  sourcesOf(list: string): string[] {
    return [...this.#claims.values()]
      .filter(({ statement }) => this.listOf(statement) === list)
      .flatMap(({ statement }) =>
        keysOf(statement).filter((key) => !isScript(statement) || this.#companions.get(list)?.has(key)),
      );
  }

  #add(node: string, statement: Statement): void {
    if (isClaimLike(statement)) this.#claims.set(idOf(statement), { node, statement });
  }

  #addCompanions(list: string, keys: readonly string[]): void {
    this.#companions.set(list, new Set([...this.companionsOf(list), ...keys.filter((key) => key !== list)]));
  }
}

const isClaimLike = (statement: Statement): boolean => isScript(statement) || plainPop.test(statement.text);
