import type { HistoryEvent, Value } from '../../../../checkers/history/operation.ts';
import { type InvariantEvaluation, invariantProcess } from '../../../../checkers/properties/applications/invariants.ts';

export const soldTwice = 'no seat is sold twice';
export const soldTwiceSql = 'select show, seat from bookings group by show, seat having count(*) > 1';

/** Writes the history of a run of the workload `requests`, one event per millisecond. */
export class SampleRequests {
  readonly events: HistoryEvent[] = [];
  phase = 'load';
  node = 'app1';

  get text(): string {
    return this.events.map((event) => `${JSON.stringify(event)}\n`).join('');
  }

  /** `line` is `POST /seats/7`. A string as `status` is the error of an unknown outcome. Returns the invocation's index. */
  send(
    line: string,
    status: number | string,
    response: Value = {},
    more: Readonly<Record<string, Value>> = {},
  ): number {
    const [method, path] = line.split(' ') as [string, string];
    const value = { method, path, ...more };
    if (typeof status === 'string') return this.call(value, { type: 'info', error: status });
    if (status < 300) return this.call(value, { type: 'ok', result: { status, body: response } });
    return this.call(value, {
      type: status < 500 ? 'fail' : 'info',
      error: `HTTP ${status} ${JSON.stringify(response)}`,
    });
  }

  call(value: Value, completion: Pick<HistoryEvent, 'type' | 'result' | 'error'>): number {
    const process = this.events.length;
    const f = JSON.stringify(value).includes('"/shows"') ? 'show' : 'book';
    this.add({ process, type: 'invoke', f, value });
    this.add({ process, f, value, node: this.node, ...completion });
    return process;
  }

  evaluate(value: InvariantEvaluation, f = soldTwice): this {
    return this.add({ process: invariantProcess, type: 'info', f, value });
  }

  violate(rows: readonly Value[], source = soldTwiceSql): this {
    return this.evaluate({ outcome: 'violated', source, rows, count: rows.length });
  }

  add(event: Omit<HistoryEvent, 'index' | 'time'>): this {
    const index = this.events.length;
    this.events.push({ index, time: index * 1e6, phase: this.phase, ...event });
    return this;
  }
}
