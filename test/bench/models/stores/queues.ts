import type { HistoryEvent } from '../../../../checkers/history/operation.ts';
import type { Call } from '../../../checkers/properties/simulated/execution.ts';
import { type StoreFactory, Table } from '../load.ts';

interface QueueOptions {
  /** An element returns to the queue if its dequeue times out. */
  readonly redelivers?: boolean;
  /** Clients acknowledge each delivery. */
  readonly receipts?: boolean;
}

/** A queue, first in first out, that is emptied at the end. */
export const queue =
  ({ redelivers = false, receipts = false }: QueueOptions = {}): StoreFactory =>
  (load) => {
    const queues = new Table((): number[] => []);
    const acknowledgements: Call[] = [];
    const enqueue = (key: string) => {
      const value = load.unique();
      return [{ f: 'enqueue', key, value }, () => void queues.get(key).push(value)] as const;
    };

    function dequeue(key: string, reliable: boolean): void {
      let element: number | undefined;
      let isOpen = true;
      const effect = () => {
        if (isOpen) element = queues.get(key).shift();
        return { value: receipts && element !== undefined ? { element, receipt: load.unique() } : (element ?? null) };
      };
      const onDone = ({ type, value = null }: HistoryEvent): void => {
        isOpen = false;
        if (element === undefined) return;
        if (type === 'ok' && receipts) acknowledgements.push({ f: 'acknowledge', key, value });
        if (type === 'info' && redelivers) queues.get(key).push(element);
      };
      load.call({ f: 'dequeue', key }, effect, { reliable, onDone });
    }

    function empty(key: string): void {
      for (let left = queues.get(key).length; left >= 0; left--) {
        dequeue(key, true);
        load.settle();
        for (const call of acknowledgements.splice(0)) load.callAndWait(call, () => ({ value: true }));
      }
    }

    return {
      step() {
        const acknowledgement = acknowledgements.shift();
        if (acknowledgement !== undefined) load.call(acknowledgement, () => ({ value: true }));
        else if (load.random.chance(0.5)) load.call(...enqueue(load.key(1)));
        else dequeue(load.key(1), false);
      },
      violate() {
        // Two elements change places, and one that was never enqueued follows them. A dequeue that timed out could
        // explain a change of order in a queue that redelivers, so that happens under a new key.
        const key = receipts ? 'new' : load.key(1);
        empty(key);
        load.callAndWait(...enqueue(key));
        load.callAndWait(...enqueue(key));
        queues.get(key).reverse().push(-1);
        empty(key);
      },
      finish() {
        for (const key of load.keys) empty(key);
      },
    };
  };
