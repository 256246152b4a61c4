import type { History } from '../../../checkers/history/history.ts';
import { hasRequests, requestLabel } from '../../diagnosis/describe-request.ts';
import { nodeSpans } from '../../diagnosis/node-spans.ts';
import type { RunFacts } from '../../diagnosis/run-facts.ts';
import type { Diagnosis } from '../../store/diagnosis.ts';
import { injectionsOf } from '../../store/schedule/notes.ts';

/** An interval on one track of a trace. */
interface Slice {
  readonly track: string;
  readonly name: string;
  readonly category: string;
  readonly fromNs: number;
  readonly toNs: number;
  readonly args: object;
}

interface TraceInput {
  readonly history: History;
  readonly facts: RunFacts;
  readonly diagnosis: Diagnosis | undefined;
}

/**
 * Serializes a run, in chunks, in Chrome's trace event format, which Perfetto opens. The violation, the faults, each
 * node and the clients are separate trace processes.
 */
export function* traceText({ history, facts, diagnosis }: TraceInput): Generator<string, void, undefined> {
  const groups: [string, Iterable<Slice>][] = [
    ['violation', diagnosis === undefined ? [] : storyOf(diagnosis)],
    ['faults', faultsOf(facts)],
    ...facts.nodes.map((node): [string, Iterable<Slice>] => [node, statesOf(node, facts)]),
    ['clients', operationsOf(history, facts)],
  ];
  yield '{"displayTimeUnit":"ms","traceEvents":[\n';
  let separator = '';
  for (const [at, [name, slices]] of groups.entries()) {
    for (const event of eventsOf(at + 1, name, slices)) {
      yield separator + JSON.stringify(event);
      separator = ',\n';
    }
  }
  yield '\n]}\n';
}

/**
 * Slices of one thread must not overlap, so overlapping slices of a track go to additional threads with the same name.
 */
function* eventsOf(pid: number, name: string, slices: Iterable<Slice>): Generator<object, void, undefined> {
  yield { ph: 'M', pid, name: 'process_name', args: { name } };
  yield { ph: 'M', pid, name: 'process_sort_index', args: { sort_index: pid } };
  const threads: { readonly track: string; endNs: number }[] = [];
  for (const { track, fromNs, toNs, name, category, args } of slices) {
    let tid = threads.findIndex((thread) => thread.track === track && thread.endNs <= fromNs) + 1;
    if (tid === 0) {
      tid = threads.push({ track, endNs: 0 });
      yield { ph: 'M', pid, tid, name: 'thread_name', args: { name: track } };
      yield { ph: 'M', pid, tid, name: 'thread_sort_index', args: { sort_index: tid } };
    }
    threads[tid - 1]!.endNs = toNs;
    yield { ph: 'X', pid, tid, ts: microseconds(fromNs), dur: microseconds(toNs - fromNs), name, cat: category, args };
  }
}

const microseconds = (ns: number): number => Math.round(ns) / 1000;

function storyOf({ headline, sentence, story, window }: Diagnosis): Slice[] {
  const { fromNs, toNs } = window;
  const whole = { track: 'violation', name: headline, category: 'violation', fromNs, toNs, args: { sentence } };
  return [
    whole,
    ...story.map(({ atNs, text, ...args }) => ({
      track: 'story',
      name: text,
      category: 'violation',
      fromNs: atNs,
      toNs: atNs,
      args,
    })),
  ];
}

const faultsOf = ({ notes, endNs }: RunFacts): Slice[] =>
  injectionsOf(notes).map(({ fault, fromNs, toNs, target }) => ({
    track: fault,
    name: fault,
    category: 'fault',
    fromNs,
    toNs: toNs ?? endNs,
    args: { target },
  }));

const statesOf = (node: string, facts: RunFacts): Slice[] =>
  nodeSpans(facts)
    .filter((span) => span.node === node)
    .map(({ state, text, fromNs, toNs }) => ({
      track: state,
      name: text,
      category: 'node',
      fromNs,
      toNs,
      args: {},
    }));

/** A client that times out continues as a new process but stays on the same track. */
function* operationsOf(history: History, { concurrency, endNs }: RunFacts): Generator<Slice, void, undefined> {
  const givenUpNs = new Map(Array.from(history.givenUp.op, (op, row) => [op, history.givenUp.ns[row]!]));
  const isHttp = hasRequests(history);
  for (let op = 0; op < history.length; op++) {
    const operation = history.operation(op);
    const { process, processName, f, key, invokedNs, completedNs, outcome, ...rest } = operation;
    const name = key === undefined ? f : `${f} ${typeof key === 'string' ? key : JSON.stringify(key)}`;
    const client = processName ?? (concurrency === undefined ? process : process % concurrency);
    yield {
      track: `client ${client}`,
      name: isHttp ? requestLabel(operation) : name,
      category: outcome,
      fromNs: invokedNs,
      toNs: outcome === 'unknown' ? (givenUpNs.get(op) ?? endNs) : completedNs,
      args: { ...rest, process, outcome },
    };
  }
}
