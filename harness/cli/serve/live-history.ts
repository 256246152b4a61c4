import type { NamedEvent } from '../../../checkers/history/history.ts';
import { isEvaluation } from '../../../checkers/history/named-events.ts';
import type { HistoryEvent } from '../../../checkers/history/operation.ts';
import { nodeSpans } from '../../diagnosis/node-spans.ts';
import type { LiveRun } from '../../report/overview/updates.ts';
import { Tail } from '../../run/follow/tail.ts';
import { faultWindows } from '../../store/schedule/fault-windows.ts';

/** A history that is already long is caught up with over several polls. */
const maxBytesPerPoll = 8 * 2 ** 20;

/** Tails the history of a run in progress. */
export class LiveHistory {
  readonly #tail: Tail;
  readonly #nodes: readonly string[];
  readonly #decoder = new TextDecoder();
  #unfinished = '';
  #phase = 'start';
  #atNs = 0;
  #loadNs: number | undefined;
  readonly #operations = { ok: 0, failed: 0, unknown: 0 };
  readonly #notes: NamedEvent[] = [];

  /** Throws file system errors. */
  constructor(path: string, nodes: readonly string[]) {
    this.#tail = new Tail(path);
    this.#nodes = nodes;
  }

  /** Reads new events and returns the run's current state. @throws FileChanged */
  poll(): Omit<LiveRun, 'id' | 'timeLimitMs'> {
    const from = this.#tail.bytes;
    while (this.#tail.bytes - from < maxBytesPerPoll) {
      const piece = this.#tail.next();
      if (piece === undefined) break;
      const lines = (this.#unfinished + this.#decoder.decode(piece, { stream: true })).split('\n');
      this.#unfinished = lines.pop()!;
      for (const line of lines) this.#take(line);
    }
    return {
      phase: this.#phase,
      atNs: this.#atNs,
      ...(this.#loadNs === undefined ? {} : { loadNs: this.#loadNs }),
      operations: { ...this.#operations },
      faults: this.#faults(),
    };
  }

  /** The active faults, both on nodes and on other targets such as clients. */
  #faults(): LiveRun['faults'] {
    const notes = this.#notes;
    const nodes = this.#nodes;
    const endNs = this.#atNs;
    const facts = { notes, nodes, endNs, beganNs: this.#loadNs ?? 0, concurrency: undefined, schedule: undefined };
    const spans = nodeSpans(facts).filter(({ toNs }) => toNs === endNs);
    const reported = new Set(spans.map(({ fault }) => fault));
    const others = faultWindows(notes, nodes, endNs).filter(
      ({ fault, toNs }) => toNs === endNs && !reported.has(fault),
    );
    return [
      ...spans.map(({ node, text, fromNs }) => ({ text: `${node}: ${text}`, fromNs })),
      ...others.map(({ fault, fromNs }) => ({ text: fault, fromNs })),
    ];
  }

  close(): void {
    this.#tail.close();
  }

  #take(line: string): void {
    const event = eventIn(line);
    if (event === undefined) return;
    this.#atNs = event.time;
    if (event.phase !== undefined) this.#phase = event.phase;
    if (event.phase === 'load') this.#loadNs ??= event.time;
    if (isEvaluation(event)) return;
    if (event.process === 'nemesis') this.#notes.push({ ...event, position: event.index });
    else if (event.type === 'ok') this.#operations.ok++;
    else if (event.type === 'fail') this.#operations.failed++;
    else if (event.type === 'info') this.#operations.unknown++;
  }
}

function eventIn(line: string): HistoryEvent | undefined {
  try {
    return JSON.parse(line) as HistoryEvent;
  } catch {
    return undefined;
  }
}
