import type { History } from '../../../checkers/history/history.ts';
import { HistoryBuilder } from '../../../checkers/history/history-builder.ts';
import type { HistoryEvent, Value } from '../../../checkers/history/operation.ts';
import type { SequentialObject } from '../linearizability/objects.ts';
import type { Random } from '../linearizability/random.ts';
import { type Call, events, inOrder } from '../linearizability/recording.ts';

/** A call, and the process that made it. */
export interface ProcessCall {
  readonly call: Call;
  readonly process: number;
}

/**
 * Assigns the calls to a few processes, each with one pending call at a time. Some continue after an indeterminate
 * call.
 */
export function shared(calls: readonly Call[], random: Random): ProcessCall[] {
  const freeAt: number[] = [];
  const timeout = random.pick([Number.POSITIVE_INFINITY, 1]);
  return inOrder(calls).map((call) => {
    const free = [...freeAt.keys()].filter((process) => freeAt[process]! < call.invokedAt);
    const process = free.length === 0 ? freeAt.length : random.pick(free);
    freeAt[process] = call.outcome === 'unknown' ? call.invokedAt + timeout : call.returnedAt;
    return { call, process };
  });
}

/** The history of these calls; operation number i is the i-th of them. */
export function recordShared(calls: readonly ProcessCall[]): History {
  const builder = new HistoryBuilder();
  const open = new Map<HistoryEvent['process'], number>();
  for (const event of events(calls.map(({ call }) => call))) {
    const own = { ...event, process: calls[event.process as number]!.process };
    if (event.type === 'invoke') open.set(event.process, builder.invoke(own));
    else builder.complete(open.get(event.process)!, own);
  }
  return builder.build(true);
}

interface Piece {
  readonly call: Call;
  readonly key: string;
  readonly asserts: boolean;
}

/**
 * The logical client of each call. A process becomes a new client after an indeterminate call, which may take effect
 * later.
 */
export function clientsOf(calls: readonly ProcessCall[]): string[] {
  const gaveUp = (process: number, before: number): number =>
    calls.slice(0, before).filter((other) => other.process === process && other.call.outcome === 'unknown').length;
  return calls.map(({ process }, at) => `${process}, life ${gaveUp(process, at)}`);
}

/** Sequential consistency by its definition: every interleaving of the clients, on the objects themselves. */
export function sequentiallyExplainable(
  object: SequentialObject,
  calls: readonly ProcessCall[],
  failedCas: 'ignore' | 'assert',
): boolean {
  const programs = new Map<string, Piece[]>();
  const clients = clientsOf(calls);
  for (const [at, { call }] of calls.entries()) {
    const asserts = call.outcome === 'failed' && call.f === 'cas' && failedCas === 'assert';
    if (call.outcome === 'failed' && !asserts) continue;
    const piece = { call, asserts, key: JSON.stringify(call.key ?? null) };
    programs.set(clients[at]!, [...(programs.get(clients[at]!) ?? []), piece]);
  }
  return tryAll([...programs.values()], {});

  function tryAll(left: readonly (readonly Piece[])[], states: Readonly<Record<string, Value>>): boolean {
    if (left.every((program) => program.every(({ call }) => call.outcome === 'unknown'))) return true;
    return left.some((program, at) => {
      const [piece, ...rest] = program;
      if (piece === undefined) return false;
      const after = left.with(at, rest);
      if (piece.call.outcome === 'unknown' && tryAll(after, states)) return true;
      return effects(piece, states[piece.key] ?? object.fresh).some((state) =>
        tryAll(after, { ...states, [piece.key]: state }),
      );
    });
  }

  function effects({ call, asserts }: Piece, state: Value): Value[] {
    const performed = { f: call.f, input: call.input, invokedNs: 0, returnedNs: 0, tokens: [1, 2, 3] };
    const result = asserts ? false : (call.result ?? (call.f === 'cas' ? true : undefined));
    return object
      .outcomes(state, performed)
      .filter((effect) => {
        if (call.outcome === 'unknown') return true;
        if (!asserts && effect.output !== undefined && text(effect.output) !== text(call.output)) return false;
        return effect.result === undefined || result === undefined || effect.result === result;
      })
      .map((effect) => effect.state);
  }
}

const text = (value: Value | undefined) => JSON.stringify(value ?? null);
