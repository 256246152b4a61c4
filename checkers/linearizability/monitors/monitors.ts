import { counter } from '../../models/counter.ts';
import { fifoQueue } from '../../models/fifo-queue.ts';
import { kv } from '../../models/kv.ts';
import type { AnyModel } from '../../models/model.ts';
import { mutex } from '../../models/mutex.ts';
import { ownerMutex } from '../../models/owner-mutex.ts';
import { set } from '../../models/set.ts';
import { unorderedQueue } from '../../models/unordered-queue.ts';
import type { Procedure } from '../procedure.ts';
import { appendMonitor } from './append/append.ts';
import { counterMonitor } from './counter/counter.ts';
import { mutexMonitor } from './lock/mutex.ts';
import { ownerMutexMonitor } from './lock/owner-mutex.ts';
import { fifoQueueMonitor, unorderedQueueMonitor } from './queue/queue.ts';
import { setMonitor } from './set/set.ts';

const monitors: ReadonlyMap<unknown, Procedure> = new Map<unknown, Procedure>([
  [fifoQueue, fifoQueueMonitor],
  [unorderedQueue, unorderedQueueMonitor],
  [set, setMonitor],
  [kv, appendMonitor],
  [counter, counterMonitor],
  [mutex, mutexMonitor],
  [ownerMutex, ownerMutexMonitor],
]);

/**
 * The specialized procedure for a data type. Looked up by model identity, because a monitor relies on that model's
 * interpretation of the columns and the initial state. A user's model of the same name has no monitor.
 */
export const monitorFor = (model: AnyModel): Procedure | undefined => monitors.get(model);
