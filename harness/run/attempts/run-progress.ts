import { isEvaluation } from '../../../checkers/history/named-events.ts';
import type { HistoryEvent } from '../../../checkers/history/operation.ts';
import { noteOf } from '../../store/schedule/notes.ts';
import { counted } from '../../support/format.ts';
import { monotonicMs } from '../../support/host.ts';
import { StatusLine } from '../../support/status-line.ts';
import { oneLine } from '../../support/terminal.ts';
import { nsPerSecond, type Time } from '../../support/time.ts';
import type { RunPlan } from '../plan.ts';
import { describeWait, type Waits } from './waits.ts';

const refreshMs = 200;
const logWaitEveryMs = 15_000;

/** Shows a run's progress: an updating status line on a terminal, one line per phase otherwise. */
export class RunProgress {
  readonly #plan: RunPlan;
  readonly #directory: string;
  readonly #line: StatusLine;
  readonly #faults = new Set<string>();
  readonly #waits: Waits | undefined;
  readonly #waitTimer: NodeJS.Timeout;
  #time: Time | undefined;
  #phase = '';
  #operations = 0;
  #shownAtMs = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor(plan: RunPlan, directory: string, stream: NodeJS.WriteStream = process.stderr, waits?: Waits) {
    this.#waits = waits;
    this.#waitTimer = setInterval(() => this.#logWait(), logWaitEveryMs).unref();
    this.#plan = plan;
    this.#directory = directory;
    this.#line = new StatusLine(stream);
  }

  /** Silent until the nodes have started, so that a failed start prints only its error. */
  phase(name: string, time: Time): void {
    if (name === 'ready') {
      this.#time = time;
      this.print(`seed ${this.#plan.seed}, ${this.#directory}`);
      if (this.#line.rewrites) this.#timer = setInterval(() => this.#show(), refreshMs).unref();
    } else if (this.#time !== undefined && !this.#line.rewrites) this.print(this.#phaseLine(name));
    this.#phase = name;
    this.#show();
  }

  event(event: HistoryEvent): void {
    if (event.process === 'nemesis') {
      const note = noteOf(event);
      if (note?.begins) this.#faults.add(note.name);
      else if (note !== undefined) this.#faults.delete(note.name);
    } else if (event.type !== 'invoke' && !isEvaluation(event)) this.#operations++;
    // Timers do not fire during a simulation.
    if (this.#line.rewrites && monotonicMs() - this.#shownAtMs > refreshMs) this.#show();
  }

  print(line: string): void {
    this.#line.log(oneLine(line));
  }

  end(): void {
    clearInterval(this.#timer);
    clearInterval(this.#waitTimer);
    this.#line.clear();
  }

  #show(): void {
    if (this.#time === undefined) return;
    this.#shownAtMs = monotonicMs();
    const faults = this.#faults.size === 0 ? '' : `, ${[...this.#faults].join(', ')}`;
    const wait = this.#waits?.current;
    this.#line.show(`${this.#phase.padEnd(8)} ${wait === undefined ? this.#soFar() : describeWait(wait)}${faults}`);
  }

  /** Where there is no status line. */
  #logWait(): void {
    const wait = this.#waits?.current;
    if (wait === undefined || (this.#line.rewrites && this.#time !== undefined)) return;
    this.print(`${this.#phase.padEnd(8)} ${describeWait(wait)}`);
  }

  #phaseLine(phase: string): string {
    const { workload, nemesis, timeLimitMs, concurrency } = this.#plan;
    const load = `${workload.name} with ${nemesis} for ${Math.round(timeLimitMs) / 1000} s, ${counted(concurrency, 'client')}`;
    return `${phase.padEnd(8)} ${phase === 'load' ? load : this.#soFar()}`;
  }

  #soFar(): string {
    return `${((this.#time?.nowNs() ?? 0) / nsPerSecond).toFixed(1)} s, ${counted(this.#operations, 'operation')}`;
  }
}
