import type { History } from '../../../../checkers/history/history.ts';
import type { HistoryEvent, Value } from '../../../../checkers/history/operation.ts';
import { historyOf } from '../../../../checkers/history/pairing.ts';
import type { WatchAnomaly } from '../../../../checkers/properties/watches/anomaly.ts';
import type { Finding } from '../../../../harness/store/run-record.ts';
import type { WatcherMessage } from '../../../../system-under-test/contract/watch.ts';

/** Builds a sequential history of a change feed. Each method returns the index of the invocation. */
export class SampleFeed {
  readonly #events: HistoryEvent[] = [];

  add(f: string, fields: { key?: string; value?: Value }, result: Value | 'info' | 'fail', node = 'n1'): number {
    const index = this.#events.length;
    const isOk = result !== 'info' && result !== 'fail';
    const common = { process: isOk ? 0 : index + 1, f, ...fields, node, time: index * 1e6 };
    this.#events.push(
      { ...common, index, type: 'invoke' },
      { ...common, index: index + 1, ...(isOk ? { type: 'ok', result } : { type: result }) },
    );
    return index;
  }

  put(key: string, value: Value, result: Value): number {
    return this.add('put', { key, value }, result);
  }

  subscribe(watcher: number, after: number | null, key = 'w/'): number {
    return this.add('subscribe', { key, value: { watcher, after } }, { after }, `n${watcher + 1}`);
  }

  watch(watcher: number, ...messages: WatcherMessage[]): number {
    return this.add('watch', { value: { watcher } }, messages, `n${watcher + 1}`);
  }

  history(): History {
    return historyOf(this.#events);
  }
}

/** A message with an event for each `[position, key, value]`. */
export const events = (...all: (readonly [number, string, Value])[]): WatcherMessage => ({
  events: all.map(([position, key, value]) => ({ position, key, value })),
});

export const findingOf = (...anomalies: Omit<WatchAnomaly, 'why'>[]): Finding => ({
  checker: 'watch',
  verdict: 'violation',
  why: 'the feed is wrong',
  operations: anomalies.map(({ watch }) => watch),
  details: { anomalies: anomalies.map((anomaly) => ({ ...anomaly, why: `it has a ${anomaly.kind}` })) },
});
